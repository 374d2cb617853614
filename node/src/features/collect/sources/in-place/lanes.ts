/** Limits how many files of all sources are read at a time, so that an upload waits for few files. */
import { type Permit, Semaphore } from "../../../../platform/limits/semaphore.ts";

/** One file that is being parsed, and one whose captures are being committed meanwhile. */
const LANES_PER_THREAD = 2;

interface Turns extends Disposable {
  /** @throws the signal's reason */
  readonly next: (signal: AbortSignal) => Promise<Permit>;
}

/** While several sources are loading, each reads one file at a time. With more, its files would fill all parser threads. */
export class Lanes {
  readonly #permits = new Semaphore();
  readonly #lanes: number;
  #loading = 0;

  constructor(parserThreads: number) {
    this.#lanes = parserThreads * LANES_PER_THREAD;
  }

  /** The source counts as loading until the result is disposed of. */
  join(source: string): Turns {
    this.#loading += 1;
    return {
      next: (signal) => {
        const own = { key: `source ${source}`, limit: this.#loading > 1 ? 1 : this.#lanes };
        return this.#permits.acquire([{ key: "all", limit: this.#lanes }, own], signal);
      },
      [Symbol.dispose]: () => {
        this.#loading -= 1;
      },
    };
  }
}
