/**
 * Manages the volume of a read replica as a cache of the bucket: evicts the least recently read files, downloads those
 * that are read often, and repairs marks whose objects are gone or were replaced.
 */

import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import type { OffloadMark } from "../../../archive/locations/offload-mark.ts";
import type { Primary } from "../../../archive/replica/primary.ts";
import type { ObjectStoreConfig } from "../../../contract/config/config-schema.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../../platform/scheduling/background-task.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { downloadVerified } from "../download-verified.ts";
import { evictFiles } from "../evict-files.ts";
import { type Identity, possibleFolders } from "../own-folder.ts";
import { type ArchiveFile, VerifiedObjects } from "../verified-objects.ts";
import { volumeSpace } from "../volume-space.ts";
import type { BucketJournalParts } from "./bucket-journal.ts";
import type { ReadCounts } from "./read-counts.ts";

export interface FileCacheParts {
  readonly dataDir: string;
  readonly objectStore: ObjectStoreConfig;
  readonly identity: () => Identity;
  readonly services: Pick<ArchiveServices, "stored" | "holdings" | "offloads" | "intake">;
  readonly primary: Pick<Primary, "file">;
  readonly mayRelyOn: BucketJournalParts["mayRelyOn"];
  readonly reads: ReadCounts;
  /** Runs a change of a stored file while no journal lines are being applied: one of them may withdraw it. */
  readonly exclusively: <T>(change: () => Promise<T>) => Promise<T>;
  readonly freed: (bytes: number) => void;
  readonly logger: Logger;
}

/** Pause between rounds. It doubles while files wait to be indexed or to be sent to the bucket, and after failures. */
const PAUSE = { firstMs: 500, maxMs: 60_000 } as const;
/** Time limit for each kind of work in a round. */
const TURN_MS = 30_000;

export class FileCache extends BackgroundTask implements Component {
  readonly name = "file cache";
  readonly #parts: FileCacheParts;

  constructor(parts: FileCacheParts) {
    super();
    this.#parts = parts;
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { objectStore, services, reads, logger } = this.#parts;
    await using bucket = await openBucket(objectStore, READ_ONLY);
    let retries = 1;
    while (!signal.aborted) {
      const changed = Promise.race([services.holdings.nextChange(), reads.next]).then(() => true);
      const isUnfinished = await this.#round(bucket, signal).catch((error: unknown) => {
        if (!signal.aborted) logger.warn({ err: error }, "the file cache could not be updated");
        return true;
      });
      await background.pause(PAUSE.firstMs, { signal }).catch(() => undefined);
      const due = AbortSignal.timeout(isUnfinished ? backoffMs(PAUSE, retries) : PAUSE.maxMs);
      const hasChanged = await untilAborted(changed, anySignal([signal, due]));
      retries = hasChanged === true ? 1 : retries + 1;
    }
  }

  /** @returns whether something is left to do */
  async #round(bucket: Bucket, signal: AbortSignal): Promise<boolean> {
    const objects = new VerifiedObjects(bucket, possibleFolders(this.#parts.identity()));
    const isLacking = await this.#evict(objects, signal);
    const isMoreLost = await this.#repairLost(objects, signal);
    const hasCached = await this.#cacheOftenRead(bucket, signal);
    return isLacking || isMoreLost || hasCached;
  }

  async #evict(objects: VerifiedObjects, signal: AbortSignal): Promise<boolean> {
    const { dataDir, objectStore, services, mayRelyOn, freed } = this.#parts;
    const { bytesToEvict } = await volumeSpace(dataDir, objectStore);
    if (bytesToEvict === 0) return false;
    const end = AbortSignal.timeout(TURN_MS);
    const deps = {
      ...services,
      offloads: { offload: (hash: string, mark: OffloadMark) => this.#offload(hash, mark) },
      copies: {
        checked: async (file: ArchiveFile) =>
          (await mayRelyOn(file.hash, signal)) ? objects.markOf(file, services.stored, signal) : undefined,
      },
      freed,
      isTimeUp: () => end.aborted,
    };
    await evictFiles(deps, bytesToEvict, signal);
    return true;
  }

  async #repairLost(objects: VerifiedObjects, signal: AbortSignal): Promise<boolean> {
    const { services, mayRelyOn, logger } = this.#parts;
    const { lost } = services.offloads;
    const end = AbortSignal.timeout(TURN_MS);
    for (const hash of lost.waiting) {
      if (end.aborted) return true;
      const size = await services.stored.sizeOf(hash, signal);
      const mayLink = size !== undefined && (await mayRelyOn(hash, signal));
      const mark = mayLink ? await objects.markOf({ hash, size }, undefined, signal) : undefined;
      if (mark !== undefined) await this.#offload(hash, mark);
      else if (size !== undefined) {
        await this.#fetchFromPrimary({ hash, size }, signal).catch((error: unknown) => {
          signal.throwIfAborted();
          logger.warn({ err: error, hash }, "neither the bucket nor the primary has a file of this read replica");
        });
      }
      lost.markChecked(hash);
    }
    return false;
  }

  async #fetchFromPrimary(file: ArchiveFile, signal: AbortSignal): Promise<void> {
    const { primary } = this.#parts;
    await this.#store(file, async function* () {
      const content = await primary.file(file.hash, signal);
      if (content !== undefined && !("places" in content)) yield* content;
    });
  }

  async #cacheOftenRead(bucket: Bucket, signal: AbortSignal): Promise<boolean> {
    const { dataDir, objectStore, services, reads } = this.#parts;
    const end = AbortSignal.timeout(TURN_MS);
    let hasCached = false;
    for (const { hash, mostBytes } of reads.takeCandidates()) {
      const { spareBytes, keptFreeBytes } = await volumeSpace(dataDir, objectStore);
      if (spareBytes < 0 || end.aborted) break;
      const mark = await services.offloads.markOf(hash);
      // It may use half of the share that is kept free, until the next round evicts others.
      if (mark === undefined || mark.size > Math.min(mostBytes, spareBytes + keptFreeBytes / 2)) continue;
      reads.forget(hash);
      await this.#store({ hash, size: mark.size }, async function* () {
        yield* bucket.read({ ...mark, sizeBytes: mark.size }, signal);
      });
      hasCached = true;
    }
    return hasCached;
  }

  async #store({ hash, size }: ArchiveFile, content: () => AsyncIterable<Uint8Array>): Promise<void> {
    const { dataDir, services, exclusively } = this.#parts;
    const path = join(dataFiles(dataDir).incoming, `${randomUUID()}.part`);
    try {
      await services.intake.checkRoom(size);
      await downloadVerified(path, content(), { bytes: size, sha256: hash });
      await exclusively(() => services.stored.repair({ path, hash }));
    } finally {
      await rm(path, { force: true });
    }
  }

  #offload(hash: string, mark: OffloadMark): Promise<boolean> {
    return this.#parts.exclusively(() => this.#parts.services.offloads.offload(hash, mark));
  }
}
