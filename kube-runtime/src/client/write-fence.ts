/**
 * Stops a former leader from writing. It is the single authority on how long writes are allowed.
 *
 * The transport checks it just as a request is written to the socket, so a process that was paused between deciding and
 * sending does not send. The leader election moves the limit; without an election, writes are always allowed.
 */
import type { Dispatcher } from "undici";
import type { Clock } from "./clock.ts";

export interface WriteFence {
  /**
   * False when the lease may have expired, or may do so before the write has ended.
   *
   * @param writeMs - how long the API server may take for the write
   */
  isOpen(writeMs?: number): boolean;
  /** How long the API server may take for a write that is about to start, milliseconds. */
  writeMs(): number;
  /** Aborts when leadership is lost permanently; in-flight writes end with it. */
  readonly signal: AbortSignal;
}

/** For programs that run alone: never closes. */
export const OPEN_FENCE: WriteFence = {
  isOpen: () => true,
  writeMs: () => LONGEST_WEBHOOK_MS,
  signal: new AbortController().signal,
};

/** The longest `timeoutSeconds` of an admission webhook. */
const LONGEST_WEBHOOK_MS = 30_000;
/** The default webhook timeout is 10 s. */
const LONGEST_WRITE_MS = 10_500;
/** How long a write may wait for a free connection. */
const QUEUE_MS = 2_000;
/** Safety margin for clock drift and network delay. */
const MARGIN_MS = 1_000;

export interface FenceTimings {
  /** How long other candidates wait before taking over a lease that is not renewed. */
  readonly leaseDurationMs: number;
  /** How long after the start of a successful renewal writes may start. */
  readonly renewDeadlineMs: number;
}

export class LeaseFence implements WriteFence {
  readonly #clock: Clock;
  readonly #timings: FenceTimings;
  readonly #lost = new AbortController();
  #renewedAtMs: number | undefined;

  constructor(clock: Clock, timings: FenceTimings) {
    this.#clock = clock;
    this.#timings = timings;
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  isOpen(writeMs = 0): boolean {
    const sinceMs = this.#sinceRenewalMs();
    return !this.#lost.signal.aborted && sinceMs <= this.#timings.renewDeadlineMs && writeMs <= this.#leftMs(sinceMs);
  }

  writeMs(): number {
    const { renewDeadlineMs } = this.#timings;
    const fromQueueMs = this.#leftMs(this.#sinceRenewalMs()) - QUEUE_MS;
    return Math.max(this.#leftMs(renewDeadlineMs), Math.min(LONGEST_WRITE_MS, fromQueueMs));
  }

  #sinceRenewalMs(): number {
    return this.#clock.monotonicMs() - (this.#renewedAtMs ?? -Infinity);
  }

  /** Time until another process may write. */
  #leftMs(sinceRenewalMs: number): number {
    return this.#timings.leaseDurationMs - MARGIN_MS - sinceRenewalMs;
  }

  /** @param startedAtMs - monotonic time at which the successful renewal was started, not when its response arrived */
  renewed(startedAtMs: number): void {
    this.#renewedAtMs = startedAtMs;
  }

  /** Leadership is gone and does not come back in this process. */
  lost(reason: Error): void {
    this.#lost.abort(reason);
  }

  /** Closes without aborting: the lease is being handed over and no write is running. */
  released(): void {
    this.#renewedAtMs = undefined;
  }
}

/**
 * Checks the fence when a request is written to its socket, that is, after any wait for a free connection. Composed
 * over the Agent for mutating requests.
 *
 * @param writeMs - how long the API server may take
 * @param refusal - creates the error for the caller
 */
export function fencedDispatch(
  fence: WriteFence,
  writeMs: number,
  refusal: () => Error,
): (dispatch: Dispatcher["dispatch"]) => Dispatcher["dispatch"] {
  return (dispatch) => (options, handler) =>
    dispatch(options, {
      onRequestStart: (controller, context) => {
        handler.onRequestStart?.(controller, context);
        if (!fence.isOpen(writeMs)) controller.abort(refusal());
      },
      onResponseStart: (...args) => handler.onResponseStart?.(...args),
      onResponseData: (...args) => handler.onResponseData?.(...args),
      onResponseEnd: (...args) => handler.onResponseEnd?.(...args),
      onResponseError: (...args) => handler.onResponseError?.(...args),
    });
}
