/**
 * Keeps one index snapshot in the bucket, for restores and for new read replicas. A snapshot exists once `snapshot.json`
 * on the volume names it; all other objects below `snapshots/` are left over and are deleted, also after a crash.
 */

import { existsSync } from "node:fs";
import packageJson from "../../../../package.json" with { type: "json" };
import type { ArchiveServices } from "../../../archive/archive.ts";
import { openBucket, openBucketOfSecret } from "../../../archive/bucket/open-bucket.ts";
import type { SnapshotSource } from "../../../archive/replica/primary.ts";
import type { AdminObjectStore } from "../../../contract/admin/admin-api.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../../contract/config/config-schema.ts";
import type { IndexSnapshot, SnapshotResponse } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../../platform/scheduling/background-task.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { reasonOf } from "../errors.ts";
import { readOffloadState } from "../offload-state.ts";
import type { Identity } from "../own-folder.ts";
import type { RunningDeletions } from "../running-deletions.ts";
import { RemovedContent } from "./removed-content.ts";
import { type GrowthLimit, SnapshotGrowth } from "./snapshot-growth.ts";
import { snapshotsIn, writeSnapshot } from "./write-snapshot.ts";

export interface IndexSnapshotsParts {
  readonly config: NodeConfig;
  readonly objectStore: ObjectStoreConfig;
  readonly services: Pick<
    ArchiveServices,
    "stored" | "inPlace" | "offloads" | "intake" | "holdings" | "withdrawals" | "history"
  >;
  readonly deletions: Pick<RunningDeletions, "hashes">;
  readonly identity: () => Identity;
  readonly logger: Logger;
}

interface Current {
  readonly snapshot: IndexSnapshot;
  /** Program version, catalog epoch and bucket folder. A snapshot of another origin is obsolete. */
  readonly origin: string;
  /** It contains nothing of the files that were withdrawn up to this sequence. */
  readonly withdrawnUpTo: number;
  /** It contains at least the files up to this sequence. */
  readonly filesUpTo: number;
  /** Its full-text index, if it has one, contains at least the files up to this sequence. */
  readonly textUpTo?: number | undefined;
  /** Earlier releases read it. */
  readonly createdAtMs: number;
  /** Until then neither withdrawals nor new files replace it. */
  readonly keptUntilMs: number;
}

/** In `snapshot.json`. */
interface Stored {
  /** No read replica has asked for one. */
  readonly isOnlyForBackups?: boolean;
  readonly current?: Current;
}

/** When new files make a snapshot due. A restore is more urgent than the start of a further replica. */
const GROWTH = {
  forReaders: { share: 0.05, minBytes: 256 * 1024 ** 2 },
  afterBackup: { share: 0.01, minBytes: 0 },
} as const satisfies Record<string, GrowthLimit>;
/** A snapshot is kept for a multiple of the time that it took, so that replicas can download it while withdrawals keep coming. */
const KEPT = { factor: 10, longestMs: 3_600_000 } as const;
const PAUSE = { shortestMs: 500, idleMs: 60_000 } as const;
const RETRY = { firstMs: 15_000, maxMs: 240_000 } as const;
/** How long to wait for the upload of files that arrived while the indexes were copied. */
const SENDING_MS = 600_000;
/** How long a backup waits for its snapshot, and a snapshot for the bucket of the backups. */
const BACKUP_WAIT_MS = 30_000;

export class IndexSnapshots extends BackgroundTask implements Component, SnapshotSource {
  readonly name = "index snapshots";
  readonly #parts: IndexSnapshotsParts;
  readonly #file: string;
  readonly #removed: RemovedContent;
  readonly #growth: SnapshotGrowth;
  #requested = Promise.withResolvers<void>();
  #hasReaders = false;
  /** Set from the end of a backup until the snapshot is good enough for it. */
  #backup: PromiseWithResolvers<void> | undefined;
  /** The node id and the snapshot that the bucket of the backups has on record. */
  #recorded: string | undefined;
  #stored: Stored = {};
  #unusable: string | undefined;
  #hasLeftovers = true;
  /** The next snapshot waits until the files up to this sequence are in the bucket. */
  #awaited: number | undefined;
  #failure: string | undefined;
  #failures = 0;
  #cleanUpTo = 0;

  constructor(parts: IndexSnapshotsParts) {
    super();
    this.#parts = parts;
    this.#removed = new RemovedContent(parts.services);
    this.#growth = new SnapshotGrowth(parts.services);
    this.#file = dataFiles(parts.config.dataDir).snapshot;
  }

  get #current(): Current | undefined {
    return this.#stored.current;
  }

  get #isWanted(): boolean {
    return this.#hasReaders || this.#parts.config.backup !== undefined;
  }

  /** Brings the snapshot up to date. A backup is complete without it, so this waits only for a short time. */
  readonly afterBackup = async (signal: AbortSignal): Promise<void> => {
    this.#backup = Promise.withResolvers();
    this.#recorded = undefined;
    this.#requested.resolve();
    if (this.#failure !== undefined) return;
    const limit = anySignal([signal, this.lifetime, AbortSignal.timeout(BACKUP_WAIT_MS)]);
    await untilAborted(this.#backup.promise, limit);
  };

  /** A former primary may have completed a snapshot after it was replaced. */
  lookForLeftovers(): void {
    this.#hasLeftovers = true;
    this.#cleanUpTo = 0;
    this.#requested.resolve();
  }

  /** No snapshot in the bucket has content that was removed up to this sequence. */
  get cleanUpTo(): number {
    return this.#cleanUpTo;
  }

  /** For the node's status; `undefined` while nothing fails. */
  get failure(): AdminObjectStore | undefined {
    if (this.#failure === undefined || !this.#isWanted) return undefined;
    return { isWell: false, reason: "SnapshotFailed", message: `the index snapshot failed: ${this.#failure}` };
  }

  async snapshot(unusable: string | undefined, signal: AbortSignal): Promise<SnapshotResponse> {
    const snapshot = this.#current?.snapshot;
    this.#hasReaders ||= snapshot !== undefined;
    if (snapshot !== undefined && snapshot.id === unusable) this.#unusable = unusable;
    if (snapshot !== undefined && snapshot.id !== this.#unusable) return { state: "available", snapshot };
    if ((await this.#parts.services.holdings.lastSequence(signal)) === 0) return { state: "unneeded" };
    this.#hasReaders = true;
    this.#requested.resolve();
    const doing = this.#awaited === undefined ? "it is being created" : "files are still being sent to the bucket";
    return { state: "pending", message: this.failure?.message ?? doing };
  }

  override async start(): Promise<void> {
    const text = await readIfExists(this.#file);
    this.#stored = text === undefined ? { isOnlyForBackups: true } : (JSON.parse(text) as Stored);
    this.#hasReaders ||= this.#stored.isOnlyForBackups !== true;
    await super.start();
  }

  protected async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#requested = Promise.withResolvers();
      const changed = Promise.race([this.#requested.promise, this.#parts.services.holdings.nextChange()]);
      const backup = this.#backup;
      const isWaiting = await this.#step(signal).then(
        (waits) => this.#succeeded(waits, backup),
        (error: unknown) => this.#failed(error, signal),
      );
      await background.pause(PAUSE.shortestMs, { signal }).catch(() => undefined);
      if (!isWaiting) await untilAborted(changed, anySignal([signal, AbortSignal.timeout(PAUSE.idleMs)]));
    }
  }

  #succeeded(isWaiting: boolean, backup: PromiseWithResolvers<void> | undefined): boolean {
    if (!isWaiting) backup?.resolve();
    if (!isWaiting && backup === this.#backup) this.#backup = undefined;
    this.#failure = undefined;
    this.#failures = 0;
    return isWaiting;
  }

  /** Each attempt copies the indexes, so the pause grows. */
  async #failed(error: unknown, signal: AbortSignal): Promise<true> {
    if (signal.aborted) return true;
    this.#failure = reasonOf(error);
    this.#parts.logger.warn({ err: error }, "index snapshots in the bucket could not be updated");
    this.#backup?.resolve();
    this.#failures += 1;
    await background.pause(backoffMs(RETRY, this.#failures), { signal }).catch(() => undefined);
    return true;
  }

  /** @returns whether it waits for something that no event announces */
  async #step(signal: AbortSignal): Promise<boolean> {
    const { offloads, holdings, withdrawals } = this.#parts.services;
    if (await this.#mayBeNeededByRestore(signal)) return false;
    const { folder } = await readOffloadState(this.#parts);
    const origin = [packageJson.version, await offloads.epoch(signal), folder].join(" ");
    const lastSequence = await offloads.lastSequence(signal);
    if (await this.#retire(origin, signal)) return true;
    if (this.#hasReaders && this.#stored.isOnlyForBackups) await this.#store(this.#stored);
    await this.#deleteLeftovers(folder, signal);
    if (!this.#hasLeftovers) this.#cleanUpTo = lastSequence;
    await this.#record(folder, signal);
    if (this.#awaited === undefined && !(await this.#isDue(signal))) return false;
    this.#awaited ??= await holdings.lastSequence(signal);
    if (!(await this.#isSent(this.#awaited, signal))) return true;
    // While the full-text index still has withdrawn text, the snapshot would be obsolete at once.
    if (await this.#hasWithdrawalAfter(withdrawals.textRemovedUpTo(), signal)) return true;
    this.#awaited = undefined;
    await this.#create(folder, origin, signal);
    await this.#record(folder, signal);
    await this.#deleteLeftovers(folder, signal);
    // Looks at once whether a file was withdrawn meanwhile.
    this.#requested.resolve();
    return false;
  }

  /** The snapshot of a lost volume stays while the new one is empty, or is still downloading it. */
  async #mayBeNeededByRestore(signal: AbortSignal): Promise<boolean> {
    const { config, services } = this.#parts;
    if (this.#current !== undefined) return false;
    if (services.offloads.textUpTo() === 0 && existsSync(dataFiles(config.dataDir).restoringText)) return true;
    return (await services.holdings.lastSequence(signal)) === 0 && !(await this.#hasWithdrawalAfter(0, signal));
  }

  /** Gives up a snapshot that is obsolete or has a withdrawn file. @returns whether that has to wait */
  async #retire(origin: string, signal: AbortSignal): Promise<boolean> {
    const current = this.#current;
    if (current === undefined) return false;
    const { offloads } = this.#parts.services;
    const hasEngineChanged = (current.snapshot.fullText === undefined) !== (offloads.textUpTo() === undefined);
    const isObsolete = current.origin !== origin || hasEngineChanged || current.snapshot.id === this.#unusable;
    // Restores and replicas drop the files that their journal has withdrawn, so a file that only grows costs no snapshot.
    const hasWithdrawn = !isObsolete && (await this.#removed.existsAfter(current.withdrawnUpTo, signal));
    if (hasWithdrawn && Date.now() < current.keptUntilMs) return true;
    if (isObsolete || hasWithdrawn) await this.#store({});
    return false;
  }

  /** The next step retries after a failure, which must delay neither read replicas nor takedowns. */
  async #record(folder: string, signal: AbortSignal): Promise<void> {
    const { config, identity, logger } = this.#parts;
    const [{ nodeId }, snapshot] = [identity(), this.#current?.snapshot];
    if (config.backup === undefined || snapshot === undefined || this.#recorded === nodeId + snapshot.id) return;
    try {
      const { writeSnapshotRecord } = await import("./snapshot-record.ts");
      await using backups = await openBucketOfSecret(config.backup.destination, this.#parts.services.offloads.access);
      const limit = anySignal([signal, AbortSignal.timeout(BACKUP_WAIT_MS)]);
      await writeSnapshotRecord(backups, { nodeId, folder }, snapshot, limit);
      this.#recorded = nodeId + snapshot.id;
    } catch (error) {
      signal.throwIfAborted();
      logger.warn({ err: error }, "could not record the index snapshot beside the backups; will retry");
    }
  }

  async #isDue(signal: AbortSignal): Promise<boolean> {
    const current = this.#current;
    if (current === undefined) return this.#isWanted;
    const isAfterBackup = this.#backup !== undefined;
    if (!isAfterBackup && (!this.#hasReaders || Date.now() < current.keptUntilMs)) return false;
    const { offloads } = this.#parts.services;
    const { filesUpTo, textUpTo = filesUpTo } = current;
    // A replica also reads the files whose text the snapshot lacks. A new one helps once the index has caught up.
    const hasCaughtUp = (offloads.textUpTo() ?? 0) >= filesUpTo;
    const from = hasCaughtUp ? Math.min(filesUpTo, textUpTo) : filesUpTo;
    return this.#growth.reaches(from, isAfterBackup ? GROWTH.afterBackup : GROWTH.forReaders, signal);
  }

  async #create(folder: string, origin: string, signal: AbortSignal): Promise<void> {
    const { config, objectStore, services, logger } = this.#parts;
    const startedMs = Date.now();
    const withdrawnUpTo = services.withdrawals.textRemovedUpTo();
    const filesUpTo = await services.holdings.lastSequence(signal);
    const textUpTo = services.offloads.textUpTo();
    await using bucket = await openBucket(objectStore, services.offloads.access);
    this.#hasLeftovers = true;
    const untilSent = async (sequence: number): Promise<void> => {
      const limit = AbortSignal.timeout(SENDING_MS);
      while (!limit.aborted && !(await this.#isSent(sequence, signal))) {
        await background.pause(PAUSE.shortestMs, { signal });
      }
    };
    const deps = { dataDir: config.dataDir, bucket, folder, services, deletions: this.#parts.deletions, untilSent };
    const snapshot = await writeSnapshot(deps, signal);
    const createdAtMs = Date.now();
    const keptUntilMs = createdAtMs + Math.min(KEPT.longestMs, KEPT.factor * (createdAtMs - startedMs));
    await this.#store({ current: { snapshot, origin, withdrawnUpTo, filesUpTo, textUpTo, createdAtMs, keptUntilMs } });
    logger.info({ snapshot: snapshot.id }, "index snapshot written to the bucket");
  }

  async #store(changed: Stored): Promise<void> {
    const stored = { ...changed, isOnlyForBackups: !this.#hasReaders };
    await writeDurably(this.#file, JSON.stringify(stored));
    this.#stored = stored;
    this.#hasLeftovers = true;
  }

  async #deleteLeftovers(folder: string, signal: AbortSignal): Promise<void> {
    if (!this.#hasLeftovers) return;
    // First, so that `lookForLeftovers` during the listing causes another.
    this.#hasLeftovers = false;
    try {
      await using bucket = await openBucket(this.#parts.objectStore, this.#parts.services.offloads.access);
      const kept = this.#current && `${snapshotsIn(folder)}${this.#current.snapshot.id}/`;
      for await (const { key } of bucket.list(snapshotsIn(folder), signal)) {
        if (kept === undefined || !key.startsWith(kept)) await bucket.delete(key, signal);
      }
    } catch (error) {
      this.#hasLeftovers = true;
      throw error;
    }
  }

  async #hasWithdrawalAfter(sequence: number, signal: AbortSignal): Promise<boolean> {
    return (await this.#parts.services.offloads.withdrawnAfter(sequence, 1, signal)).length > 0;
  }

  async #isSent(sequence: number, signal: AbortSignal): Promise<boolean> {
    const { offloads } = this.#parts.services;
    const { epoch, sent } = await readOffloadState(this.#parts);
    const [next] = await offloads.filesAfter(epoch === (await offloads.epoch(signal)) ? sent : 0, 1, signal);
    return next === undefined || next.sequence > sequence;
  }
}
