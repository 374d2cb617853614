/** When to poll a pod next: soon while something lags, otherwise rarely. */

const LAGGING_MS = 5_000;
const LONGEST_FAILURE_MS = 60_000;
const SPREAD = 0.2;

/**
 * For a pod that lags or has failed.
 *
 * @param failures - failed polls in a row
 * @param random - draws from [0, 1)
 */
export function retryPollMs(failures: number, random: () => number): number {
  const delayMs = Math.min(LONGEST_FAILURE_MS, LAGGING_MS * 2 ** Math.max(0, failures - 3));
  return Math.round(delayMs * (1 - SPREAD + 2 * SPREAD * random()));
}

/** Assigns evenly spaced times to routine polls. With many pods the period grows, and the rate stays constant. */
export class PollSlots {
  readonly #periodMs: number;
  readonly #spacingMs: number;
  #lastMs = Number.NEGATIVE_INFINITY;

  /**
   * @param periodMs - the shortest time between two routine polls of one pod
   * @param polls - the maximum number of polls in that time
   */
  constructor(periodMs: number, polls: number) {
    this.#periodMs = periodMs;
    this.#spacingMs = periodMs / polls;
  }

  /** @returns the time of the next free slot */
  reserve(nowMs: number): number {
    this.#lastMs = Math.max(nowMs + this.#periodMs, this.#lastMs + this.#spacingMs);
    return this.#lastMs;
  }
}
