/** When pods are polled: soon while something lags, otherwise rarely, and never faster than a rate limit. */
import { type Clock, pause } from "@archivestream/kube-runtime/client/clock.ts";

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

export interface PaceOptions {
  readonly perSecond: number;
  /** Calls allowed at once after an idle period. */
  readonly burst: number;
}

/** Polls per second across all pods. The requests of one poll share a connection, and count once. */
export const ADMIN_PACE: PaceOptions = { perSecond: 50, burst: 16 };

/**
 * Rate-limits polls in FIFO order. After a restart the operator has to poll every pod at once, which must not overload the
 * pods and the network.
 */
export class Pace {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #burstMs: number;
  /** When the next call is due at the steady rate. Unused capacity counts for at most one burst. */
  #dueMs = -Infinity;

  constructor(clock: Clock, { perSecond, burst }: PaceOptions) {
    this.#clock = clock;
    this.#intervalMs = 1_000 / perSecond;
    this.#burstMs = (burst - 1) * this.#intervalMs;
  }

  /** Resolves when the caller may proceed, or immediately when `signal` aborts. The slot is used in both cases. */
  async turn(signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const dueMs = Math.max(this.#dueMs, nowMs - this.#burstMs);
    this.#dueMs = dueMs + this.#intervalMs;
    await pause(this.#clock, dueMs - nowMs, signal);
  }
}
