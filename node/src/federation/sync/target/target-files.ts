/**
 * The stored state of one collection of one peer. Counts are cached in memory, so reading them needs no call to the
 * store.
 */
import { MISSING_REASONS, type MissingReason } from "../../../contract/reports/federation-reports.ts";
import type { DueItem, NewItem, ReasonCounts, StoredPair, WantedCalls, WantedItem } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";

export interface ItemFailure {
  readonly reason: MissingReason;
  /** Number of consecutive failures. */
  readonly failures: number;
  /** When it is tried again, epoch milliseconds. */
  readonly dueMs: number;
}

const REASONS = Object.keys(MISSING_REASONS) as readonly MissingReason[];

/** Reasons of files that this node is not meant to hold. */
export const LEFT_OUT: readonly MissingReason[] = ["placed-elsewhere", "not-selected", "unsigned"];

/** The number of missing files by reason. */
export class Tally {
  readonly #counts = new Map<MissingReason, number>();

  constructor(counts: ReasonCounts) {
    this.replace(counts);
  }

  replace(counts: ReasonCounts): void {
    this.#counts.clear();
    this.add(counts);
  }

  add(counts: ReasonCounts): void {
    for (const reason of REASONS) this.change(reason, counts[reason] ?? 0);
  }

  remove(counts: ReasonCounts): void {
    for (const reason of REASONS) this.change(reason, -(counts[reason] ?? 0));
  }

  /** Changes the reason of one file; `undefined` once the file is stored. */
  move(from: MissingReason, to: MissingReason | undefined): void {
    this.change(from, -1);
    if (to !== undefined) this.change(to, 1);
  }

  get total(): number {
    return [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
  }

  get counts(): ReadonlyMap<MissingReason, number> {
    return this.#counts;
  }

  /** Adjusts the number of files with a reason. */
  change(reason: MissingReason, change: number): void {
    const left = (this.#counts.get(reason) ?? 0) + change;
    if (left <= 0) this.#counts.delete(reason);
    else this.#counts.set(reason, left);
  }
}

/** Every change is stored before the counts are updated. All methods that use the store throw {@link StorageError}. */
export class TargetFiles {
  readonly #store: Pick<WantedStore, "call">;
  readonly #pair: number;
  readonly #tally: Tally;
  #cursor: string | undefined;
  #held: number;

  constructor(store: Pick<WantedStore, "call">, stored: StoredPair) {
    this.#store = store;
    this.#pair = stored.id;
    this.#tally = new Tally(stored.missing);
    this.#cursor = stored.cursor;
    this.#held = stored.held;
  }

  /** Position in the peer's list; `undefined` for the beginning. */
  get cursor(): string | undefined {
    return this.#cursor;
  }

  /** Number of the peer's files that are stored here. */
  get held(): number {
    return this.#held;
  }

  /** Number of the peer's files that are not stored here. */
  get missing(): number {
    return this.#tally.total;
  }

  /** Like `missing`, but excluding files placed on other nodes and files that a mirror leaves out. */
  get awaited(): number {
    return LEFT_OUT.reduce((left, reason) => left - (this.#tally.counts.get(reason) ?? 0), this.#tally.total);
  }

  get counts(): ReadonlyMap<MissingReason, number> {
    return this.#tally.counts;
  }

  /**
   * Applies the policy's file filters, which may have changed. Always writes, so it fails if the store is not writable.
   */
  async begin(taken: Omit<Parameters<WantedCalls["limit"]>[0], "pair">): Promise<void> {
    this.#tally.replace(await this.#store.call("limit", { pair: this.#pair, ...taken }));
  }

  async startOver(): Promise<void> {
    await this.#store.call("reset", this.#pair);
    this.#tally.replace({});
    this.#cursor = undefined;
    this.#held = 0;
  }

  /** @param held - how many files of the page are here */
  async takePage(cursor: string, held: number, items: readonly NewItem[]): Promise<void> {
    this.#tally.add(await this.#store.call("page", { pair: this.#pair, cursor, held, items }));
    this.#cursor = cursor;
    this.#held += held;
  }

  /**
   * Applies the result of a reconciliation: all files that the peer has and this archive lacks.
   *
   * @param held - how many files both have
   */
  async replace(cursor: string, held: number, items: readonly NewItem[]): Promise<void> {
    this.#tally.replace(await this.#store.call("replace", { pair: this.#pair, cursor, held, items }));
    this.#cursor = cursor;
    this.#held = held;
  }

  /** Moves files from held to missing (`lost`), and back (`regained`). */
  async recount(lost: readonly WantedItem[], regained: readonly string[]): Promise<void> {
    const { held, missing } = await this.#store.call("recount", { pair: this.#pair, lost, regained });
    this.#tally.replace(missing);
    this.#held = held;
  }

  /** Adds files that the peer announced. */
  async add(items: readonly NewItem[]): Promise<void> {
    this.#tally.add(await this.#store.call("page", { pair: this.#pair, cursor: undefined, held: 0, items }));
  }

  /**
   * Removes files that are no longer wanted.
   *
   * @param areGone - whether the peer no longer has them
   */
  async drop(hashes: readonly string[], areGone: boolean): Promise<void> {
    this.#tally.remove(await this.#store.call("drop", { pair: this.#pair, hashes, areGone }));
  }

  /**
   * Marks files as stored.
   *
   * @param copied - those that were newly downloaded
   */
  async done(items: readonly DueItem[], copied: readonly DueItem[]): Promise<void> {
    const named = (some: readonly DueItem[]) => some.map(({ hash }) => hash);
    const spare = named(copied.filter(({ isSpare }) => isSpare === true));
    await this.#store.call("done", { pair: this.#pair, hashes: named(items), copied: named(copied), spare });
    for (const { reason } of items) this.#tally.move(reason, undefined);
    this.#held += items.length;
  }

  async failed(item: DueItem, { reason, failures, dueMs }: ItemFailure): Promise<void> {
    await this.#store.call("failed", { pair: this.#pair, hash: item.hash, reason, failures, dueMs });
    this.#tally.move(item.reason, reason);
  }

  /** Stores placement decisions in one transaction. */
  async place(
    moved: readonly { readonly item: DueItem; readonly reason: MissingReason; readonly dueMs: number }[],
  ): Promise<void> {
    const items = moved.map(({ item: { hash }, reason, dueMs }) => ({ hash, reason, dueMs }));
    await this.#store.call("place", { pair: this.#pair, items });
    for (const { item, reason } of moved) this.#tally.move(item.reason, reason);
  }

  due(which: Omit<Parameters<WantedCalls["due"]>[0], "pair">): Promise<readonly DueItem[]> {
    return this.#store.call("due", { pair: this.#pair, ...which });
  }

  /** The files that stand by, in hash order. */
  standingBy(after: string, limit: number): Promise<readonly DueItem[]> {
    return this.#store.call("standingBy", { pair: this.#pair, after, limit });
  }

  /** When the next file is due, epoch milliseconds; `undefined` when there is none. */
  nextDue(): Promise<number | undefined> {
    return this.#store.call("nextDue", this.#pair);
  }

  /** @param latestMs - a later retry was planned while the clock was ahead, and is due now */
  async limitWaits(latestMs: number): Promise<void> {
    if (this.missing > 0) await this.#store.call("limitWaits", { pair: this.#pair, latestMs });
  }

  /** Makes the files due that are missing for these reasons. */
  async recheck(...reasons: readonly MissingReason[]): Promise<void> {
    for (const reason of reasons) {
      if (this.#tally.counts.has(reason)) await this.#store.call("recheck", { pair: this.#pair, reason });
    }
  }

  missingBytes(): Promise<number> {
    return this.#store.call("missingBytes", this.#pair);
  }

  listMissing(limit: number): Promise<readonly { readonly hash: string; readonly reason: MissingReason }[]> {
    return this.#store.call("missing", { pair: this.#pair, limit });
  }
}
