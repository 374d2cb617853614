/**
 * Manages the volume of a read replica as a cache of the bucket: evicts the least recently read files, downloads those
 * that are read often, and repairs marks whose objects are gone or were replaced.
 */

import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveServices, OffloadService } from "../../../archive/archive.ts";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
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
import { OffloadError } from "../errors.ts";
import { evictFiles } from "../evict-files.ts";
import { type Identity, possibleFolders } from "../own-folder.ts";
import { type ArchiveFile, VerifiedObjects } from "../verified-objects.ts";
import { volumeSpace } from "../volume-space.ts";
import { WithdrawnHashes } from "../withdrawn-hashes.ts";
import type { BucketJournalParts } from "./bucket-journal.ts";
import type { ReadCounts } from "./read-counts.ts";

export interface FileCacheParts {
  readonly dataDir: string;
  readonly objectStore: ObjectStoreConfig;
  readonly identity: () => Identity;
  readonly services: Pick<ArchiveServices, "stored" | "holdings" | "offloads" | "intake">;
  readonly primary: Pick<Primary, "file">;
  readonly mayRelyOn: BucketJournalParts["mayRelyOn"];
  readonly isPromotable: boolean;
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
/**
 * How long a promotable replica asks for a file of which the primary may have the only copy. It is limited, because a file that
 * the primary has lost too must not keep a new replica from starting.
 */
const RETRIES_MS = 600_000;

export class FileCache extends BackgroundTask implements Component {
  readonly name = "file cache";
  readonly #parts: FileCacheParts;
  /** By hash. */
  readonly #retriesEndMs = new Map<string, number>();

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
      offloads: await this.#offloadsFromNow(signal),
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
    const { stored, offloads } = this.#parts.services;
    const end = AbortSignal.timeout(TURN_MS);
    for (const hash of offloads.lost.waiting) {
      if (end.aborted) break;
      const size = await stored.sizeOf(hash, signal);
      const isSettled = size === undefined || (await this.#repair({ hash, size }, objects, signal));
      if (!isSettled) continue;
      offloads.lost.markChecked(hash);
      this.#retriesEndMs.delete(hash);
    }
    return offloads.lost.waiting.length > 0;
  }

  /** @returns false if it has to be tried again */
  async #repair(file: ArchiveFile, objects: VerifiedObjects, signal: AbortSignal): Promise<boolean> {
    const { primary, mayRelyOn, isPromotable, logger } = this.#parts;
    const { hash } = file;
    const { offload } = await this.#offloadsFromNow(signal);
    const mark = (await mayRelyOn(hash, signal)) ? await objects.markOf(file, undefined, signal) : undefined;
    if (mark !== undefined) {
      await offload(hash, mark);
      return true;
    }
    try {
      await this.#store(file, async function* () {
        const content = await primary.file(hash, signal);
        if (content !== undefined && !("places" in content)) yield* content;
      });
      return true;
    } catch (err) {
      signal.throwIfAborted();
      const endMs = this.#retriesEndMs.getOrInsert(hash, performance.now() + RETRIES_MS);
      // After an `OffloadError`, the primary has answered that it lacks the file, or has sent other bytes.
      if (isPromotable && !(err instanceof OffloadError) && performance.now() < endMs) return false;
      logger.warn({ err, hash }, "neither the bucket nor the primary has a file of this read replica");
      return true;
    }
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

  /** Refuses files that are withdrawn from now on: one that is added again may lose the object that has just been verified. */
  async #offloadsFromNow(signal: AbortSignal): Promise<Pick<OffloadService, "offload">> {
    const { services, exclusively } = this.#parts;
    const { offloads } = services;
    const withdrawn = new WithdrawnHashes(offloads, { after: await offloads.lastSequence(signal) });
    return {
      offload: (hash, mark) =>
        exclusively(async () => !(await withdrawn.all(signal)).has(hash) && offloads.offload(hash, mark)),
    };
  }
}
