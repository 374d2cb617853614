/**
 * State that a read replica keeps across restarts: whether it has ever caught up, and which files the primary could not
 * supply. A recovering primary uses it for the files that no replica could supply.
 */

import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { JournalEntry, Withdrawal } from "../catalog/journal.ts";
import { keyOf } from "../catalog/superseded-lines.ts";

interface StoredProgress {
  /** RFC 3339: when the replica first caught up with the primary. */
  readonly caughtUp?: string;
  /** Files whose journal lines were applied without them. */
  readonly missing: readonly JournalEntry[];
}

export class ReplicaProgress {
  readonly #file: string;
  #stored: StoredProgress = { missing: [] };

  constructor(file: string) {
    this.#file = file;
  }

  get hasCaughtUp(): boolean {
    return this.#stored.caughtUp !== undefined;
  }

  get missing(): readonly JournalEntry[] {
    return this.#stored.missing;
  }

  async load(): Promise<void> {
    const text = await readIfExists(this.#file);
    if (text !== undefined) this.#stored = JSON.parse(text) as StoredProgress;
  }

  /** Durable when it returns, like the other methods. */
  async caughtUp(now: Date): Promise<void> {
    if (!this.hasCaughtUp) await this.#save({ ...this.#stored, caughtUp: now.toISOString() });
  }

  /**
   * Call before applying lines. Only the last line about a file counts, so files missing from earlier lines are
   * forgotten.
   *
   * @param leftOut - the lines that are applied without their files
   */
  async follow(lines: readonly (JournalEntry | Withdrawal)[], leftOut: readonly JournalEntry[]): Promise<void> {
    const named = new Set(lines.map(keyOf));
    const others = this.missing.filter((entry) => !named.has(keyOf(entry)));
    if (leftOut.length === 0 && others.length === this.missing.length) return;
    await this.#save({ ...this.#stored, missing: [...others, ...leftOut] });
  }

  async settled(entry: JournalEntry): Promise<void> {
    await this.#save({ ...this.#stored, missing: this.missing.filter((one) => one !== entry) });
  }

  async #save(remembered: StoredProgress): Promise<void> {
    await writeDurably(this.#file, `${JSON.stringify(remembered)}\n`);
    this.#stored = remembered;
  }
}
