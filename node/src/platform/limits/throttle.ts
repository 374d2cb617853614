/** Limits the combined byte rate of all transfers that share it. The limit may change while they run. */
import { setTimeout as delay } from "node:timers/promises";
import { TokenBucket } from "./token-buckets.ts";

/** Bandwidth that was not used within this time can be used later, so that late timers do not reduce the rate. */
const CREDIT_MS = 250;
const MIN_PORTION_BYTES = 1_024;
/** During long waits, the limit is checked for changes at this interval. */
const POLL_MS = 1_000;

export class Throttle {
  readonly #bytesPerSecond: () => number | undefined;
  readonly #monotonicMs: () => number;
  readonly #sleep: (ms: number, signal: AbortSignal) => Promise<unknown>;
  /** The limit applied to the most recent bytes. */
  #speed: number | undefined;
  #bucket: TokenBucket | undefined;

  /** @param bytesPerSecond - called for each chunk; `undefined` means unlimited */
  constructor(
    bytesPerSecond: () => number | undefined,
    monotonicMs: () => number,
    sleep = (ms: number, signal: AbortSignal): Promise<unknown> => delay(ms, undefined, { signal }),
  ) {
    this.#bytesPerSecond = bytesPerSecond;
    this.#monotonicMs = monotonicMs;
    this.#sleep = sleep;
  }

  /** Waits until more bytes may be transferred. @throws when the signal aborts */
  async pass(bytes: number, signal: AbortSignal): Promise<void> {
    const speed = this.#bytesPerSecond();
    const nowMs = this.#monotonicMs();
    if (speed !== this.#speed) {
      this.#speed = speed;
      this.#bucket = undefined;
    }
    if (speed === undefined) return;
    this.#bucket ??= new TokenBucket({ perSecond: speed, burst: (speed * CREDIT_MS) / 1_000 }, nowMs, 0);
    const untilMs = nowMs + this.#bucket.waitMs(bytes, nowMs);
    this.#bucket.take(bytes, nowMs);
    for (let waitMs = untilMs - nowMs; waitMs > 0; waitMs = untilMs - this.#monotonicMs()) {
      await this.#sleep(Math.min(waitMs, POLL_MS), signal);
      if (this.#bytesPerSecond() !== speed) return;
    }
  }

  /**
   * Yields bytes at the limited rate, in portions of a quarter of a second, so that each of many readers receives data
   * before it times out.
   */
  async *slowed(bytes: AsyncIterable<Uint8Array>, signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of bytes) {
      for (let at = 0; at < chunk.length;) {
        const speed = this.#bytesPerSecond() ?? Number.POSITIVE_INFINITY;
        const portion = chunk.subarray(at, at + Math.max(MIN_PORTION_BYTES, speed / 4));
        await this.pass(portion.length, signal);
        yield portion;
        at += portion.length;
      }
    }
  }
}

/** Combines throttles: bytes pass when all of them allow it. */
export function allOf(throttles: readonly Pick<Throttle, "pass">[]): Pick<Throttle, "pass"> {
  return {
    pass: async (bytes, signal) => {
      await Promise.all(throttles.map((throttle) => throttle.pass(bytes, signal)));
    },
  };
}
