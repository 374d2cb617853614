/**
 * Keeps how far the bucket follows the archive, and decides when to compare all files with it again. That is needed because a
 * former primary may have sent a withdrawn file or deleted a held one, and because a restart forgets the waiting deletions.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { sizeOf } from "../../archive/storage/blob-listing.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { type FolderListing, listFolder } from "./folder-listing.ts";
import type { Progress } from "./follow-commits.ts";
import type { OffloadState } from "./own-folder.ts";
import { LATE_MS } from "./running-deletions.ts";
import { NO_MEMBERS, type OtherMembers } from "./take-over-bucket.ts";
import { WaitingDeletions } from "./waiting-deletions.ts";
import { WithdrawnHashes } from "./withdrawn-hashes.ts";

export interface BucketProgressParts {
  readonly config: { readonly dataDir: string };
  readonly services: Pick<ArchiveServices, "holdings" | "offloads" | "history">;
  /** Absent: the archive has one process. */
  readonly members?: OtherMembers;
  /**
   * Called before all files are compared with the bucket again, and once more if it throws.
   *
   * @param former - `merged`: from now on, no former primary can write to the bucket
   */
  readonly beforeComparison?: (former: "unmerged" | "merged" | undefined, signal: AbortSignal) => Promise<void>;
}

/** Interval between comparisons while a former primary is not merged. */
const COMPARISON_MS = 3_600_000;
/** Where nothing tells which withdrawals are recent, as after a promotion, those among this many last changes count as such. */
const RECENT_CHANGES = 1_000;

/**
 * Why the bucket may have objects of withdrawn files.
 *
 * @returns `unmerged`: a former primary may need or send them, or its objects are not listed yet. `deletions`: they wait, or a pass
 * has yet to reach them. `inherited-deletions`: the same, and some may be files that only a former primary had
 */
export async function leftoversOf(
  { services: { offloads }, members = NO_MEMBERS }: BucketProgressParts,
  { epoch, deleted, isUnmerged = false, hasInherited = false, hasWaiting = false }: OffloadState,
  signal: AbortSignal,
): Promise<"unmerged" | "inherited-deletions" | "deletions" | undefined> {
  if (isUnmerged || members.isUnmerged(isUnmerged)) return "unmerged";
  const after = epoch === (await offloads.epoch(signal)) ? deleted : 0;
  const isBehind = (await offloads.withdrawnAfter(after, 1, signal)).length > 0;
  if (!hasWaiting && !isBehind) return undefined;
  return hasInherited ? "inherited-deletions" : "deletions";
}

export class BucketProgress {
  readonly waiting: WaitingDeletions;
  readonly #parts: BucketProgressParts;
  #stored: OffloadState;
  #listing: FolderListing | undefined;
  #comparisonDueMs: number;
  /** The withdrawals that `settle` takes next, and when. */
  #settling: { readonly upTo: number; readonly dueMs: number } | undefined;

  constructor(parts: BucketProgressParts, stored: OffloadState) {
    const { config, services, members = NO_MEMBERS } = parts;
    this.#parts = parts;
    this.#stored = stored;
    this.#comparisonDueMs = stored.hasWaiting === true || stored.isUnmerged === true ? 0 : Number.POSITIVE_INFINITY;
    this.waiting = new WaitingDeletions({
      history: services.history,
      withdrawn: new WithdrawnHashes(services.offloads),
      isUnmerged: () => this.isUnmerged,
      replicas: members,
      journalBytes: async () => (await sizeOf(dataFiles(config.dataDir).journal)) ?? 0,
    });
  }

  get stored(): OffloadState {
    return this.#stored;
  }

  /** Whether deletions wait for nothing but the successor, which usually takes a moment. */
  get isAwaitingSuccessor(): boolean {
    return this.waiting.isAwaitingMembers && !this.isUnmerged;
  }

  get isUnmerged(): boolean {
    return (this.#parts.members ?? NO_MEMBERS).isUnmerged(this.#stored.isUnmerged === true);
  }

  /** Like `isUnmerged`, but true until a pass has noted the merge, from which `RunningDeletions` counts its time. */
  get mayFormerDelete(): boolean {
    return this.isUnmerged || this.#stored.isUnmerged === true;
  }

  /** @returns what the bucket has, while all files are being compared with it */
  async beginPass(bucket: Pick<Bucket, "list">, signal: AbortSignal): Promise<FolderListing | undefined> {
    const { services, beforeComparison } = this.#parts;
    const epoch = await services.offloads.epoch(signal);
    const [wasUnmerged, isUnmerged] = [this.#stored.isUnmerged === true, this.isUnmerged];
    if (isUnmerged !== wasUnmerged || performance.now() >= this.#comparisonDueMs) {
      const merged = wasUnmerged ? "merged" : undefined;
      await beforeComparison?.(isUnmerged ? "unmerged" : merged, signal);
      await this.#store({
        epoch: "",
        sent: 0,
        deleted: 0,
        settled: undefined,
        isUnmerged,
        ...(wasUnmerged && { hasInherited: true }),
      });
      this.#comparisonDueMs = isUnmerged ? performance.now() + COMPARISON_MS : Number.POSITIVE_INFINITY;
    }
    await this.#beginSettling(epoch, signal);
    if (this.#stored.epoch !== epoch) {
      const upTo = await services.holdings.lastSequence(signal);
      this.#listing = upTo === 0 ? undefined : await listFolder(bucket, this.#stored.folder, upTo, signal);
    }
    return this.#listing;
  }

  /** Durable when it returns. */
  readonly remember = ({ epoch, sent, deleted }: Progress): Promise<void> => this.#store({ epoch, sent, deleted });

  /** Passes on each range of withdrawals once more, when no upload from before their deletion can still arrive. */
  async settle(deleteAgain: (after: number, upTo: number) => Promise<void>): Promise<void> {
    const { epoch, deleted, settled } = this.#stored;
    if (settled?.epoch !== epoch || settled.sequence >= deleted) return;
    this.#settling ??= { upTo: deleted, dueMs: performance.now() + LATE_MS };
    const { upTo, dueMs } = this.#settling;
    if (performance.now() < dueMs) return;
    await deleteAgain(settled.sequence, upTo);
    await this.#store({ settled: { epoch, sequence: upTo } });
    this.#settling = undefined;
  }

  /** @param isComplete - the pass has reached the newest file */
  async endPass(isComplete: boolean): Promise<void> {
    if (isComplete) this.#listing = undefined;
    const isSettled = isComplete && this.waiting.size === 0;
    if (isSettled && this.#stored.hasInherited === true) await this.#store({ hasInherited: false });
    if ((this.#stored.hasWaiting === true) !== this.waiting.size > 0) await this.#store({});
  }

  /** The next deletion stores the position. */
  async #beginSettling(epoch: string, signal: AbortSignal): Promise<void> {
    if (this.#stored.settled?.epoch === epoch) return;
    const sequence = Math.max(0, (await this.#parts.services.offloads.lastSequence(signal)) - RECENT_CHANGES);
    this.#stored = { ...this.#stored, settled: { epoch, sequence } };
    this.#settling = undefined;
  }

  async #store(change: Partial<OffloadState>): Promise<void> {
    const next = { ...this.#stored, ...change, hasWaiting: this.waiting.size > 0 };
    await writeDurably(dataFiles(this.#parts.config.dataDir).objectStore, JSON.stringify(next));
    this.#stored = next;
  }
}
