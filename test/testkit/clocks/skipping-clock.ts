/** The machine's monotonic clock, on which a test can skip idle time. Wall time is not affected. */
import { type Clock, MAX_TIMER_MS, systemClock } from "@archivestream/kube-runtime/client/clock.ts";

export interface SkippingClock extends Clock {
  /** Fires all timers due within `ms` now, in order. */
  skip(ms: number): void;
}

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
  handle: NodeJS.Timeout;
}

/**
 * @param now - wall time; default the machine's
 * @param pace - speed relative to the machine's clock
 */
export function createSkippingClock(now = () => Date.now(), pace = 1): SkippingClock {
  const timers = new Set<Timer>();
  let skippedMs = 0;
  const monotonicMs = () => pace * systemClock.monotonicMs() + skippedMs;
  const fire = (timer: Timer) => {
    clearTimeout(timer.handle);
    if (timers.delete(timer)) timer.callback();
  };
  const wait = (dueMs: number, callback: () => void) =>
    setTimeout(callback, Math.min(Math.max(0, dueMs - monotonicMs()) / pace, MAX_TIMER_MS));
  return {
    now,
    monotonicMs,
    after: (delayMs, callback) => {
      const dueMs = monotonicMs() + delayMs;
      const timer: Timer = { dueMs, callback, handle: wait(dueMs, () => fire(timer)) };
      timers.add(timer);
      return () => {
        clearTimeout(timer.handle);
        timers.delete(timer);
      };
    },
    skip: (ms) => {
      skippedMs += ms;
      for (const timer of [...timers].sort((a, b) => a.dueMs - b.dueMs)) {
        if (timer.dueMs <= monotonicMs()) fire(timer);
        else if (timers.has(timer)) {
          clearTimeout(timer.handle);
          timer.handle = wait(timer.dueMs, () => fire(timer));
        }
      }
    },
  };
}
