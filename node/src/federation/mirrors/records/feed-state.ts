/** What the blocks of a feed add up to: the listed files, and the latest change of each subject. */
import {
  type CollectionChange,
  changesIn,
  type FeedBlock,
  filesIn,
  isReversal,
  subjectOf,
} from "../../../protocol/collection-feed.ts";
import { RecordError } from "./errors.ts";
import { HashSet } from "./hash-set.ts";

/** Bounds the memory that the tags and withdrawals of one collection take. */
const MAX_CHANGE_CHARS = 256 * 1024 * 1024;
const OVERHEAD_CHARS = 100;

export class FeedState {
  /** Hashes of the blocks, oldest first. */
  readonly #chain: string[] = [];
  readonly #positions = new Map<string, number>();
  readonly #files = new HashSet();
  readonly #latest = new Map<string, { readonly change: CollectionChange; readonly position: number }>();
  #chars = 0;

  get chain(): readonly string[] {
    return this.#chain;
  }

  get head(): string | undefined {
    return this.#chain.at(-1);
  }

  /** @returns `undefined` if the block is not part of the chain */
  positionOf(hash: string): number | undefined {
    return this.#positions.get(hash);
  }

  /** @throws {RecordError} */
  append(hash: string, block: FeedBlock): void {
    const position = this.#chain.length;
    for (const file of filesIn(block)) this.#files.add(file);
    for (const change of changesIn(block)) {
      const subject = subjectOf(change);
      this.#chars += charsOf(change) - charsOf(this.#latest.get(subject)?.change);
      if (this.#chars > MAX_CHANGE_CHARS) throw new RecordError("RECORD_INVALID", { reason: "its feed is too large" });
      this.#latest.set(subject, { change, position });
    }
    this.#chain.push(hash);
    this.#positions.set(hash, position);
  }

  /** Even if it is withdrawn. */
  isListed(file: string): boolean {
    return this.#files.has(file);
  }

  isWithdrawn(file: string): boolean {
    const found = this.#latest.get(subjectOf({ type: "file-withdrawal", file, withdrawn: true }));
    return found !== undefined && !isReversal(found.change);
  }

  hasWithdrawals(): boolean {
    return this.changes().some((change) => "withdrawn" in change && change.withdrawn);
  }

  /** The files that are listed and withdrawn. */
  withdrawnFiles(): readonly string[] {
    return this.changes().flatMap((change) =>
      change.type === "file-withdrawal" && change.withdrawn && this.isListed(change.file) ? change.file : [],
    );
  }

  /** The files that are listed and not withdrawn. */
  countFiles(): number {
    return this.#files.size - this.withdrawnFiles().length;
  }

  /** @param since - only those after this block, if it is part of the chain */
  changes(since?: string): readonly CollectionChange[] {
    const after = this.#positions.get(since ?? "") ?? -1;
    const changes: CollectionChange[] = [];
    for (const { change, position } of this.#latest.values()) if (position > after) changes.push(change);
    return changes;
  }
}

function charsOf(change: CollectionChange | undefined): number {
  return change === undefined ? 0 : JSON.stringify(change).length + OVERHEAD_CHARS;
}
