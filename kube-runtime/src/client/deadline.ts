/**
 * The signal of one request or reconcile: it aborts after a time, or with other signals.
 *
 * `AbortSignal.timeout` would keep every signal until its time is over. `AbortSignal.any` uses weak references, which keep
 * them until the next full collection.
 */
import type { Clock } from "./clock.ts";

export class Deadline {
  readonly #controller = new AbortController();
  readonly #others: readonly AbortSignal[];
  readonly #cancelTimer: () => void;
  #hasPassed = false;

  constructor(clock: Clock, timeoutMs: number, others: readonly AbortSignal[]) {
    this.#others = others;
    this.#cancelTimer = clock.after(timeoutMs, () => {
      this.#hasPassed = true;
      this.#controller.abort();
    });
    for (const other of others) other.addEventListener("abort", this.#follow);
    this.#follow();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get hasPassed(): boolean {
    return this.#hasPassed;
  }

  /** Must be called when the work has ended. The signal does not abort afterwards. */
  end(): void {
    this.#cancelTimer();
    for (const other of this.#others) other.removeEventListener("abort", this.#follow);
  }

  readonly #follow = (): void => {
    const aborted = this.#others.find((other) => other.aborted);
    if (aborted !== undefined) this.#controller.abort(aborted.reason);
  };
}
