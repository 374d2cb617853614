/**
 * Makes full garbage collections of the indexing thread rare during a backlog. V8 starts one when the heap's limit, which
 * is proportional to the live objects, leaves less room than the young generation takes. Buffers count as growth, but not
 * as live objects. With the thread's small heap, that was 15 times a second, and a sixth of all processor time.
 */

const BALLAST_BYTES = 24 * 1024 ** 2;

export class HeapBallast {
  /** An array of fractions has no references, so it costs a collection nothing. */
  readonly #fractions = [0.5];

  hold(): void {
    if (this.#fractions.length <= 1) this.#fractions.length = BALLAST_BYTES / Float64Array.BYTES_PER_ELEMENT;
  }

  release(): void {
    this.#fractions.length = 0;
  }
}
