/**
 * Calls back when a peer's trust period ends. The trust document does not change then, so nothing else would notice.
 */
import type { TrustDocument } from "../../contract/documents/documents.ts";
import { background } from "../../platform/scheduling/background.ts";
import { nextExpiryMs } from "./trust.ts";

/**
 * Maximum wait before checking the clock again, in case it was adjusted or the machine slept. Timers are limited to 24
 * days anyway.
 */
const LONGEST_WAIT_MS = 60_000;

export interface ExpiryClock {
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  /** @returns a function that cancels the timer */
  readonly after: (delayMs: number, callback: () => void) => () => void;
}

export const SYSTEM_EXPIRY_CLOCK: ExpiryClock = {
  nowMs: () => Date.now(),
  after: (delayMs, callback) => {
    const timer = background.after(delayMs, callback, { ref: false });
    return () => timer.cancel();
  },
};

export class TrustExpiry {
  readonly #document: () => TrustDocument | undefined;
  readonly #expired: () => void;
  readonly #clock: ExpiryClock;
  #cancel: (() => void) | undefined;

  constructor(document: () => TrustDocument | undefined, expired: () => void, clock: ExpiryClock) {
    this.#document = document;
    this.#expired = expired;
    this.#clock = clock;
  }

  /** Waits for the next expiry in the current document. Call it again whenever the document changes. */
  watch(): void {
    this.stop();
    const nowMs = this.#clock.nowMs();
    const dueMs = nextExpiryMs(this.#document(), nowMs);
    if (dueMs === undefined) return;
    this.#cancel = this.#clock.after(Math.min(LONGEST_WAIT_MS, dueMs - nowMs), () => {
      this.#cancel = undefined;
      if (this.#clock.nowMs() >= dueMs) this.#expired();
      this.watch();
    });
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
