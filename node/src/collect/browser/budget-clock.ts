/** The time that counts against the budgets of a page. It stands still while a request waits for its site's delay. */
import { setTimeout as delay } from "node:timers/promises";

/** While the clock stands still, a deadline is checked no more often. */
const POLL_MS = 50;

export const realTimeMs = (): number => performance.now();

export class BudgetClock {
  #stops = 0;
  #stoppedAtMs = 0;
  #earlierStopsMs = 0;

  readonly nowMs = (): number => (this.#stops > 0 ? this.#stoppedAtMs : realTimeMs()) - this.#earlierStopsMs;

  /** For how long it has stood still in all. */
  get stoppedMs(): number {
    return realTimeMs() - this.nowMs();
  }

  /** It runs again when all stops are disposed of. */
  stop(): Disposable {
    if (this.#stops === 0) this.#stoppedAtMs = realTimeMs();
    this.#stops += 1;
    return {
      [Symbol.dispose]: () => {
        this.#stops -= 1;
        if (this.#stops === 0) this.#earlierStopsMs += realTimeMs() - this.#stoppedAtMs;
      },
    };
  }

  /** @throws if the signal aborts */
  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    const endMs = this.nowMs() + ms;
    while (this.nowMs() < endMs) {
      await delay(Math.max(this.#stops > 0 ? POLL_MS : 0, endMs - this.nowMs()), undefined, { signal });
    }
  }

  /** Like `AbortSignal.timeout`. It also aborts with `signal`, which must abort eventually to free the timer. */
  timeout(ms: number, signal: AbortSignal): AbortSignal {
    const limit = new AbortController();
    this.sleep(ms, signal).then(
      () => limit.abort(new DOMException(`no result within ${ms / 1_000} s`, "TimeoutError")),
      () => limit.abort(signal.reason),
    );
    return limit.signal;
  }
}
