/**
 * Decides when the object of a withdrawn file may be deleted. Another member may have nothing but that object: a former
 * primary that has added the file again, or a successor that lacks the withdrawal. So a deletion waits for both, unless the
 * file was taken down. See docs/internals/fencing.md#files-in-a-bucket. A deletion that the bucket refuses, as under a retention
 * lock, waits here too.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { WithdrawnHashes } from "./withdrawn-hashes.ts";

export interface ReplicaPositions {
  /** How much of the journal the successor has applied. Infinite without a successor. */
  readonly successorBytes: () => number;
  /** How much of it all replicas have applied that can be promoted, also by a person. Infinite without such a replica. */
  readonly promotableBytes: () => number;
}

export interface WaitingParts {
  readonly history: Pick<ArchiveServices["history"], "everywhere">;
  readonly withdrawn: Pick<WithdrawnHashes, "all">;
  readonly isUnmerged: () => boolean;
  /** Length of this primary's journal. */
  readonly journalBytes: () => Promise<number>;
  readonly replicas: ReplicaPositions;
}

/** A refused deletion is tried again after as long as it has waited, within these limits. */
const RETRY = { firstMs: 60_000, maxMs: 3_600_000 } as const;

/** It keeps nothing on the volume: after a restart, the caller goes through all withdrawals again. */
export class WaitingDeletions {
  readonly #parts: WaitingParts;
  /** By hash: a length of the journal that includes the file's withdrawal. */
  readonly #waiting = new Map<string, number>();
  /** A takedown also covers the shorter versions of its file, whose objects may be waiting. */
  #hasNewTakedown = false;
  /** By hash, with the times of `performance.now`. */
  readonly #refused = new Map<string, { readonly sinceMs: number; readonly retryMs: number }>();
  #lastRefusal = "";

  constructor(parts: WaitingParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#waiting.size + this.#refused.size;
  }

  get isAwaitingMembers(): boolean {
    return this.#waiting.size > 0;
  }

  get refusalProblem(): string | undefined {
    if (this.#refused.size === 0) return undefined;
    return `the bucket refuses to delete ${this.#refused.size} withdrawn files, and so still has them (${this.#lastRefusal})`;
  }

  refuse(hash: string, reason: string): void {
    const nowMs = performance.now();
    const sinceMs = this.#refused.get(hash)?.sinceMs ?? nowMs;
    this.#refused.set(hash, {
      sinceMs,
      retryMs: nowMs + Math.min(RETRY.maxMs, Math.max(RETRY.firstMs, nowMs - sinceMs)),
    });
    this.#lastRefusal = reason;
  }

  /** Passes on the refused ones that are due. They are forgotten unless `remove` throws, or they are refused again. */
  async retry(remove: (hashes: readonly string[]) => Promise<void>): Promise<void> {
    const due = [...this.#refused].filter(([, { retryMs }]) => retryMs <= performance.now());
    await remove(due.map(([hash]) => hash));
    for (const [hash, entry] of due) if (this.#refused.get(hash) === entry) this.#refused.delete(hash);
  }

  /**
   * The files that must stay on the volume, because another member may delete their objects for an earlier withdrawal: a former
   * primary that was frozen in the middle of the deletion, or a replica that is promoted before it learns that they are back.
   */
  async filesAtRisk(signal: AbortSignal): Promise<ReadonlySet<string>> {
    const isShared =
      (await this.#parts.journalBytes()) <= Math.min(this.#safeBytes(), this.#parts.replicas.promotableBytes());
    return isShared ? new Set() : this.#parts.withdrawn.all(signal);
  }

  /** @param hashes - of newly withdrawn files that no collection holds @returns those to delete now; the others wait */
  async admit(hashes: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    if (hashes.length === 0) return [];
    const bytes = await this.#parts.journalBytes();
    if (bytes <= this.#safeBytes()) return hashes;
    const takenDown = await this.#takenDown(hashes, signal);
    for (const hash of hashes) if (!takenDown.has(hash)) this.#waiting.set(hash, bytes);
    this.#hasNewTakedown ||= takenDown.size > 0;
    return [...takenDown];
  }

  /** Passes on those that need not wait any longer. If `remove` throws, the next call passes them on again. */
  async release(remove: (hashes: readonly string[]) => Promise<void>, signal: AbortSignal): Promise<void> {
    const safeBytes = this.#safeBytes();
    const takenDown = await this.#takenDown(this.#hasNewTakedown ? [...this.#waiting.keys()] : [], signal);
    const due = [...this.#waiting].flatMap(([hash, bytes]) => (bytes <= safeBytes || takenDown.has(hash) ? hash : []));
    await remove(due);
    for (const hash of due) this.#waiting.delete(hash);
    this.#hasNewTakedown = false;
  }

  #safeBytes(): number {
    return this.#parts.isUnmerged() ? -1 : this.#parts.replicas.successorBytes();
  }

  async #takenDown(hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>> {
    const states = await this.#parts.history.everywhere(hashes, signal);
    return new Set(states.flatMap(({ hash, mayCopyElsewhere }) => (mayCopyElsewhere ? [] : hash)));
  }
}
