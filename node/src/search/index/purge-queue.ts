/**
 * The withdrawals whose pages are removed, but whose words may still be in the posting lists. The queue is not stored:
 * a new thread repeats the withdrawals that were not completed.
 */
import type { WithdrawnBlob } from "./source.ts";

interface DuePurge extends WithdrawnBlob {
  /** The revision of the index after the pages were removed. */
  readonly rev: number;
}

export class PurgeQueue {
  /** Other work goes first until this monotonic time. */
  restsUntilMs = Number.NEGATIVE_INFINITY;
  readonly #due: DuePurge[] = [];

  get next(): DuePurge | undefined {
    return this.#due[0];
  }

  get last(): DuePurge | undefined {
    return this.#due.at(-1);
  }

  add(purge: DuePurge): void {
    this.#due.push(purge);
  }

  finishNext(): void {
    this.#due.shift();
    if (this.#due.length === 0) this.restsUntilMs = Number.NEGATIVE_INFINITY;
  }
}
