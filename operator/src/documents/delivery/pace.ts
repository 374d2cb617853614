/**
 * Rate-limits polls of pods in FIFO order.
 *
 * After a restart the operator has to poll every pod at once. The limit keeps that from overloading the pods and the
 * network.
 */
import { type Clock, pause } from "@archivestream/kube-runtime/client/clock.ts";

export interface PaceOptions {
  readonly perSecond: number;
  /** Calls allowed at once after an idle period. */
  readonly burst: number;
}

/** Polls per second across all pods. The requests of one poll share a connection, and count once. */
export const ADMIN_PACE: PaceOptions = { perSecond: 50, burst: 16 };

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
