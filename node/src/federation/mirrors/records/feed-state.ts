/** What the blocks of a feed add up to: the listed files, and the latest change of each subject. */
import { sumWith } from "../../../archive/collections/file-sum.ts";
import type { Replacements } from "../../../archive/withdrawals/replacements.ts";
import {
  type CollectionChange,
  causeOf,
  changesIn,
  type FeedBlock,
  type FeedCause,
  filesIn,
  subjectOf,
  WITHHELD_BY_SOURCE,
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
  readonly #replacements = new Map<string, string>();
  readonly #everReplaced = new Map<string, string>();
  #chars = 0;
  #fileSum = 0;
  #fileCount = 0;

  get replacements(): Replacements {
    return this.#replacements;
  }

  /** Also the replacements that have ended, as when a rebuilt owner got the shorter file back. */
  get everReplaced(): Replacements {
    return this.#everReplaced;
  }

  /** Of the current files. See `sumWith`. */
  get fileSum(): number {
    return this.#fileSum;
  }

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
    for (const file of filesIn(block)) {
      const before = this.#files.size;
      this.#files.add(file);
      if (this.#files.size > before && !this.isGone(file)) this.#count(file, 1);
    }
    for (const change of changesIn(block)) {
      const subject = subjectOf(change);
      this.#chars += charsOf(change) - charsOf(this.#latest.get(subject)?.change);
      if (this.#chars > MAX_CHANGE_CHARS) throw new RecordError("RECORD_INVALID", { reason: "its feed is too large" });
      const isOfFile = change.type === "file-withdrawal" || change.type === "file-replacement";
      if (isOfFile) this.#changeFile(change, position);
      else this.#latest.set(subject, { change, position });
    }
    this.#chain.push(hash);
    this.#positions.set(hash, position);
  }

  #changeFile(change: Extract<CollectionChange, { file: string }>, position: number): void {
    const { file } = change;
    if (this.isCurrent(file)) this.#count(file, -1);
    this.#latest.set(subjectOf(change), { change, position });
    if (change.type === "file-replacement") this.#replacements.set(file, change.by);
    else this.#replacements.delete(file);
    if (change.type === "file-replacement") this.#everReplaced.set(file, change.by);
    if (this.isCurrent(file)) this.#count(file, 1);
  }

  #latestOf(file: string) {
    return this.#latest.get(subjectOf({ type: "file-withdrawal", file, withdrawn: true }));
  }

  #count(file: string, sign: 1 | -1): void {
    this.#fileSum = sumWith(this.#fileSum, file, sign);
    this.#fileCount += sign;
  }

  /** Even if it is withdrawn. */
  isListed(file: string): boolean {
    return this.#files.has(file);
  }

  isWithdrawn(file: string): boolean {
    return this.causeOf(file) !== undefined;
  }

  /** @returns `undefined` unless the file is withdrawn */
  causeOf(file: string): FeedCause | undefined {
    const found = this.#latestOf(file);
    return found?.change.type === "file-withdrawal" && found.change.withdrawn ? causeOf(found.change) : undefined;
  }

  isWithheldBySource(file: string): boolean {
    const found = this.#latestOf(file);
    return found?.change.type === "file-withdrawal" && found.change.cause === WITHHELD_BY_SOURCE;
  }

  /** Whether the owner no longer has the bytes of a withdrawn file. */
  isErased(file: string): boolean {
    return this.isWithdrawn(file) && this.causeOf(file) !== "trashed" && !this.isInReview(file);
  }

  isRewritten(file: string): boolean {
    const found = this.#latestOf(file);
    return found?.change.type === "file-withdrawal" && found.change.rewritten !== undefined;
  }

  isInReview(file: string): boolean {
    const found = this.#latestOf(file);
    return found?.change.type === "file-withdrawal" && found.change.in_review === true;
  }

  /** Whether the latest change of the file is in one of the first blocks. */
  isChangedWithin(file: string, blocks: number): boolean {
    const found = this.#latestOf(file);
    return found !== undefined && found.position < blocks;
  }

  /** Whether it is withdrawn or replaced. */
  isGone(file: string): boolean {
    return this.#replacements.has(file) || this.isWithdrawn(file);
  }

  isCurrent(file: string): boolean {
    return this.isListed(file) && !this.isGone(file);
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

  /** The current files. */
  countFiles(): number {
    return this.#fileCount;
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
