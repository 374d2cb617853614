/** Wires what a read replica needs when the files of its archive are in a bucket. Nothing here can write to the bucket. */
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Registry } from "prom-client";
import type { ArchiveServices, JournalService } from "../../../archive/archive.ts";
import type { DeletionSource, Primary, SnapshotSource } from "../../../archive/replica/primary.ts";
import type { ReplicaProgress } from "../../../archive/replica/progress.ts";
import { listBlobs } from "../../../archive/storage/blob-listing.ts";
import type { AdminObjectStore } from "../../../contract/admin/admin-api.ts";
import { blobTree, dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { BucketProbe, SLOW_MS } from "../bucket-probe.ts";
import { createOffloadMetrics } from "../metrics.ts";
import { UNVERIFIED } from "../snapshots/snapshot-marks.ts";
import { volumeSpace } from "../volume-space.ts";
import { WithdrawnHashes } from "../withdrawn-hashes.ts";
import { type BucketJournalParts, bucketJournal } from "./bucket-journal.ts";
import { FileCache, type FileCacheParts } from "./file-cache.ts";
import { restoreSnapshot } from "./restore-snapshot.ts";

interface ReaderParts
  extends Pick<FileCacheParts, "dataDir" | "objectStore" | "identity" | "reads" | "isPromotable" | "logger">,
    Pick<BucketJournalParts, "blobs"> {
  readonly services: ArchiveServices;
  readonly primary: Primary & SnapshotSource & DeletionSource;
  readonly memory: ReplicaProgress;
  readonly state: NodeState;
  readonly registry: Registry;
}

export interface BucketReader {
  /** For the follower. */
  readonly journal: JournalService;
  readonly beforeArchive: readonly Component[];
  readonly beforeFollower: readonly Component[];
  readonly beforeListeners: readonly Component[];
  readonly status: () => AdminObjectStore;
}

export function createBucketReader(parts: ReaderParts): BucketReader {
  const { dataDir, objectStore, services, memory } = parts;
  const metrics = createOffloadMetrics(parts.registry);
  const probe = new BucketProbe({
    ...parts,
    nextChange: () => services.holdings.nextChange(),
    changed: ({ isWell }) => metrics.checked(isWell === true),
  });
  const lock = new Semaphore();
  const exclusively = async <T>(change: () => Promise<T>): Promise<T> => {
    using _turn = await lock.acquire();
    return await change();
  };
  const mayRelyOn = objectTrust(parts);
  const journal = bucketJournal({
    ...parts,
    mayRelyOn,
    journal: {
      page: (...call) => services.journal.page(...call),
      place: (...call) => exclusively(() => services.journal.place(...call)),
      take: (...call) => exclusively(() => services.journal.take(...call)),
      ingestMissing: (...call) => exclusively(() => services.journal.ingestMissing(...call)),
    },
    spareBytes: async () => (await volumeSpace(dataDir, objectStore)).spareBytes,
    isBucketUsable: () => probe.status.isWell !== false,
  });
  const note = parts.state.reporter("replica-incomplete");
  let isNew = false;
  const restore = startStep("index snapshot", async (signal) => {
    await restoreSnapshot({ ...parts, note }, signal);
    await memory.load();
    isNew = !memory.hasCaughtUp;
  });
  const withdrawnText = startStep("removal of withdrawn text", async (signal) => {
    if (isNew) await untilTextIsRemoved(services, signal);
  });
  const ownCopies = startStep("copies of files that the bucket lacks", async (signal) => {
    // A member has this file once it has been the primary, or has copied its progress after this step.
    if (parts.isPromotable && !existsSync(dataFiles(dataDir).bucketFolder)) await untilAllAreSafe(parts, signal);
  });
  return {
    journal,
    beforeArchive: [probe, restore],
    beforeFollower: [new FileCache({ ...parts, mayRelyOn, exclusively, freed: metrics.freed })],
    beforeListeners: [withdrawnText, ownCopies],
    status: () => probe.status,
  };
}

/** A file that was added again during its deletion would otherwise be left only on the primary's volume. */
function objectTrust({ isPromotable, primary, services }: ReaderParts): BucketJournalParts["mayRelyOn"] {
  const withdrawn = new WithdrawnHashes(services.offloads);
  return async (hash, signal) => {
    if (!isPromotable || !(await withdrawn.all(signal)).has(hash)) return true;
    const limit = anySignal([signal, AbortSignal.timeout(SLOW_MS)]);
    return !(await primary.mayBeDeleting(hash, limit).catch(() => true));
  };
}

function startStep(name: string, start: Component["start"]): Component {
  return { name, start, stop: async () => {} };
}

/** A snapshot can list files that only the primary had. The file cache fetches those that are reported as lost. */
async function untilAllAreSafe({ dataDir, services: { offloads } }: ReaderParts, signal: AbortSignal): Promise<void> {
  const unverified = new Set<string>();
  for await (const { hash, lastReadMs } of listBlobs(blobTree(dataFiles(dataDir).blobs))) {
    signal.throwIfAborted();
    if (lastReadMs === undefined && (await offloads.markOf(hash))?.etag === UNVERIFIED) unverified.add(hash);
  }
  for (const hash of unverified) offloads.lost.missed(hash);
  while (offloads.lost.waiting.some((hash) => unverified.has(hash))) await pause(100, undefined, { signal });
}

/** The snapshot may have the text of files that were withdrawn after it was created, and the indexer removes that in the background. */
async function untilTextIsRemoved({ offloads, withdrawals }: ArchiveServices, signal: AbortSignal): Promise<void> {
  while ((await offloads.withdrawnAfter(withdrawals.textRemovedUpTo(), 1, signal)).length > 0) {
    await pause(100, undefined, { signal });
  }
}
