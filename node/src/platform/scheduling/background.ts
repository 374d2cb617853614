/**
 * Times all background work of a node: polls, retries, batches and schedules. The simulation makes them due when it
 * skips time. Deadlines of I/O use Node's timers directly, because skipped time must not fail a request that is in progress.
 */
import { setTimeout as delay } from "node:timers/promises";

export interface Timer {
  readonly cancel: () => void;
}

export interface TimerOptions {
  /** Whether the timer keeps the process running, as it does by default. */
  readonly ref?: boolean;
}

export interface PauseOptions extends TimerOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface BackgroundClock {
  readonly after: (delayMs: number, task: () => void, options: TimerOptions) => Timer;
  readonly pause: (delayMs: number, options: PauseOptions) => Promise<void>;
}

let clock: BackgroundClock = {
  after: (delayMs, task, { ref = true }) => {
    const timer = setTimeout(task, delayMs);
    if (!ref) timer.unref();
    return { cancel: () => clearTimeout(timer) };
  },
  pause: (delayMs, options) => delay(delayMs, undefined, options),
};

export const background = {
  after: (delayMs: number, task: () => void, options: TimerOptions = {}): Timer => clock.after(delayMs, task, options),

  every(intervalMs: number, task: () => void, options: TimerOptions = {}): Timer {
    const run = (): void => {
      next = clock.after(intervalMs, run, options);
      task();
    };
    let next = clock.after(intervalMs, run, options);
    return { cancel: () => next.cancel() };
  },

  /** @throws {Error} named `AbortError` when the signal aborts */
  pause: (delayMs: number, options: PauseOptions = {}): Promise<void> => clock.pause(delayMs, options),
};

/** For the simulation. */
export function useBackgroundClock(replacement: BackgroundClock): void {
  clock = replacement;
}
