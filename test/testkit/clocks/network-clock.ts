/**
 * The clock of a test network. It runs like the machine's, and can skip ahead. While it exists, `Date` and
 * `performance.now` of this thread include the skipped time, because background work reads them to find what is due.
 */
import { setTimeout as delay } from "node:timers/promises";
import { untilAborted } from "../../../node/src/platform/lifecycle/unless-aborted.ts";
import type { BackgroundClock, PauseOptions, Timer } from "../../../node/src/platform/scheduling/background.ts";

interface Waiting {
  readonly dueMs: number;
  readonly run: () => void;
  timeout: NodeJS.Timeout;
}

export class NetworkClock implements BackgroundClock, Disposable {
  readonly #waiting = new Set<Waiting>();
  readonly #real = { Date, now: performance.now.bind(performance) };
  #skippedMs = 0;

  constructor() {
    const now = (): number => this.#real.Date.now() + this.#skippedMs;
    performance.now = () => this.#real.now() + this.#skippedMs;
    globalThis.Date = new Proxy(Date, {
      construct: (real, given, target) => Reflect.construct(real, given.length === 0 ? [now()] : given, target) as Date,
      get: (real, name): unknown => (name === "now" ? now : Reflect.get(real, name)),
    });
  }

  after(delayMs: number, task: () => void): Timer {
    const cancel = (): void => {
      clearTimeout(waiting.timeout);
      this.#waiting.delete(waiting);
    };
    const run = (): void => {
      cancel();
      task();
    };
    const waiting = { dueMs: performance.now() + Math.max(1, delayMs), run, timeout: setTimeout(run, delayMs) };
    this.#waiting.add(waiting);
    return { cancel };
  }

  async pause(delayMs: number, { signal }: PauseOptions): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.after(delayMs, resolve);
    await (signal === undefined ? promise : untilAborted(promise, signal));
    timer.cancel();
    // Throws the same error as in production.
    if (signal?.aborted === true) await delay(0, undefined, { signal });
  }

  /** Skips at once, and runs each timer that is due by then once. */
  skip(durationMs: number): void {
    this.#skippedMs += durationMs;
    this.skipToNext(performance.now());
  }

  /** Skips to the next timer, but not beyond `limitMs` of `performance.now`, and runs the timers that are due. */
  skipToNext(limitMs: number): void {
    const inOrder = [...this.#waiting].sort((a, b) => a.dueMs - b.dueMs);
    this.#skippedMs += Math.max(0, Math.ceil(Math.min(limitMs, inOrder[0]?.dueMs ?? limitMs) - performance.now()));
    for (const waiting of inOrder) {
      if (!this.#waiting.has(waiting)) continue;
      clearTimeout(waiting.timeout);
      const leftMs = waiting.dueMs - performance.now();
      if (leftMs > 0) waiting.timeout = setTimeout(waiting.run, leftMs);
      else waiting.run();
    }
  }

  [Symbol.dispose](): void {
    for (const { timeout } of this.#waiting) clearTimeout(timeout);
    this.#waiting.clear();
    globalThis.Date = this.#real.Date;
    performance.now = this.#real.now;
  }
}
