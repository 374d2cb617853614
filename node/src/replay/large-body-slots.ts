/** Limits how many large bodies are in memory at once. Further ones wait in a FIFO queue. */
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import { ThreadError } from "../platform/threads/errors.ts";

export class LargeBodySlots {
  readonly #limits: { readonly concurrent: number; readonly waiting: number };
  readonly #waiting = new Set<() => void>();
  #running = 0;

  constructor(limits: { readonly concurrent: number; readonly waiting: number }) {
    this.#limits = limits;
  }

  /** Waits for a slot; dispose to release it. @throws {ThreadError} `OVERLOADED`; the signal's reason */
  async take(signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted();
    if (this.#running < this.#limits.concurrent) this.#running += 1;
    else await this.#waitForSlot(signal);
    return { [Symbol.dispose]: () => this.#release() };
  }

  async #waitForSlot(signal: AbortSignal): Promise<void> {
    const waiting = this.#waiting.size;
    if (waiting >= this.#limits.waiting) throw new ThreadError("OVERLOADED", { worker: "page rewriter", waiting });
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.add(resolve);
    try {
      await unlessAborted(promise, signal);
    } catch (error) {
      // The slot may have been granted just as the wait was aborted.
      if (!this.#waiting.delete(resolve)) this.#release();
      throw error;
    }
  }

  #release(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#running -= 1;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
