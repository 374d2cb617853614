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
  /** When the next call is due if calls came evenly; may lie in the past by as much as the burst is worth. */
  #dueMs = -Infinity;

  constructor(clock: Clock, { perSecond, burst }: PaceOptions) {
    this.#clock = clock;
    this.#intervalMs = 1_000 / perSecond;
    this.#burstMs = (burst - 1) * this.#intervalMs;
  }

  /** Resolves when it is the caller's turn, or at once when `signal` aborts: the turn is spent either way. */
  async turn(signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const dueMs = Math.max(this.#dueMs, nowMs - this.#burstMs);
    this.#dueMs = dueMs + this.#intervalMs;
    await pause(this.#clock, dueMs - nowMs, signal);
  }
}
