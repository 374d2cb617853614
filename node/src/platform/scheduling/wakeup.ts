/** Lets one loop sleep without a timer until it has work. A wake-up that comes before the wait is not lost. */
import { untilAborted } from "../lifecycle/unless-aborted.ts";
import { background } from "./background.ts";

export class Wakeup {
  #woken = Promise.withResolvers<void>();

  readonly wake = (): void => this.#woken.resolve();

  /** Also resolves when the signal aborts, and after `atMostMs`. */
  async wait(signal: AbortSignal, atMostMs?: number): Promise<void> {
    const timer = atMostMs === undefined ? undefined : background.after(atMostMs, this.wake, { ref: false });
    await untilAborted(this.#woken.promise, signal);
    timer?.cancel();
    this.#woken = Promise.withResolvers();
  }
}
