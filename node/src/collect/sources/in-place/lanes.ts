/** Limits how many files of all sources are read at a time, so that an upload waits for few files. */
import { type Permit, Semaphore } from "../../../platform/limits/semaphore.ts";

/** One for each parser thread, and others whose captures are being committed meanwhile. */
const LANES = 4;

interface Turns extends Disposable {
  /** @throws the signal's reason */
  readonly next: (signal: AbortSignal) => Promise<Permit>;
}

/** While several sources are loading, each reads one file at a time. With more, its files would fill all parser threads. */
export class Lanes {
  readonly #permits = new Semaphore();
  #loading = 0;

  /** The source counts as loading until the result is disposed of. */
  join(source: string): Turns {
    this.#loading += 1;
    return {
      next: (signal) => {
        const own = { key: `source ${source}`, limit: this.#loading > 1 ? 1 : LANES };
        return this.#permits.acquire([{ key: "all", limit: LANES }, own], signal);
      },
      [Symbol.dispose]: () => {
        this.#loading -= 1;
      },
    };
  }
}
