/**
 * The queue of withdrawn files whose pages are removed from the full-text index, but whose words may still be in the posting
 * lists, which say where each word occurs. The queue is only in memory: a new indexing thread repeats the withdrawals that
 * were not completed.
 */
import type { WithdrawnBlob } from "./source.ts";

interface DuePurge extends WithdrawnBlob {
  /**
   * The index's change counter after the file's pages were removed. The words of all pages removed up to then must be
   * deleted.
   */
  readonly rev: number;
}

export class PurgeQueue {
  /**
   * Deleting the words of withdrawn files pauses until this time of the monotonic clock, so that indexing can go on
   * meanwhile.
   */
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
