/** The clock that gossip uses, so that tests can replace it. */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { background } from "../../platform/scheduling/background.ts";

export interface GossipClock {
  /** Monotonic, for measuring durations. */
  readonly nowMs: () => number;
  /** Epoch milliseconds. */
  readonly epochMs: () => number;
  /** @throws when `signal` aborts */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Aborts after `ms`, or when `stop` does. */
  readonly within: (ms: number, stop?: AbortSignal) => AbortSignal;
}

export const SYSTEM_CLOCK: GossipClock = {
  nowMs: () => performance.now(),
  epochMs: () => Date.now(),
  sleep: (ms, signal) => background.pause(ms, { signal, ref: false }),
  within: (ms, stop) => {
    // Measured times can be fractional, and timers accept only integers.
    const late = AbortSignal.timeout(Math.ceil(ms));
    return stop === undefined ? late : anySignal([stop, late]);
  },
};
