/**
 * A circuit breaker for calls to one peer. After three failures in a row, or ten in the last twenty calls, the peer is
 * not called for a while, and then by one call at a time. The connection to a peer has a breaker. Services that
 * validate responses have their own breakers, which count only failures that the first one does not.
 */
import { backoffMs } from "../../platform/scheduling/backoff.ts";

const FAILURES = 3;
const WINDOW_CALLS = 20;
const HALF = WINDOW_CALLS / 2;
const PAUSE = { firstMs: 5_000, maxMs: 600_000 } as const;

export type BreakerState = "closed" | "open" | "half_open";

export class Breaker {
  #failures = 0;
  /** Newest last; true = failed. */
  readonly #calls: boolean[] = [];
  #failedProbes = 0;
  #openUntilMs: number | undefined;
  #isProbing = false;
  /** Since the trial call began. Its failure then says nothing about the present. */
  #wasReset = false;
  #last = "";

  state(nowMs: number): BreakerState {
    if (this.#openUntilMs === undefined) return "closed";
    return this.#isProbing || this.#waitMs(nowMs) <= 0 ? "half_open" : "open";
  }

  /** Whether a call would be refused now. */
  refusesCalls(nowMs: number): boolean {
    return this.#openUntilMs !== undefined && (this.#isProbing || this.#waitMs(nowMs) > 0);
  }

  /** Whether a call may be made now; when it may not, for how long and why. In half-open state the first caller is the probe. */
  enter(nowMs: number): { readonly waitMs: number; readonly last: string } | undefined {
    if (this.#openUntilMs === undefined) return undefined;
    const waitMs = this.#waitMs(nowMs);
    if (waitMs > 0 || this.#isProbing) return { waitMs: Math.max(1, waitMs), last: this.#last };
    this.#isProbing = true;
    this.#wasReset = false;
    return undefined;
  }

  succeeded(): void {
    this.#note(false);
    // The peer works again, so earlier failures are forgotten.
    if (this.#openUntilMs !== undefined) this.#calls.length = 0;
    this.#failures = 0;
    this.#failedProbes = 0;
    this.#openUntilMs = undefined;
    this.#isProbing = false;
  }

  failed(nowMs: number, message: string): void {
    this.#last = message;
    this.#failures += 1;
    this.#note(true);
    if (this.#openUntilMs !== undefined) {
      // Failures of calls that had started before the breaker opened are not counted again.
      if (!this.#isProbing) return;
      this.#isProbing = false;
      this.#failedProbes += 1;
      this.#openUntilMs = this.#wasReset ? nowMs : nowMs + backoffMs(PAUSE, this.#failedProbes + 1);
    } else if (this.#failures >= FAILURES || this.#calls.filter(Boolean).length >= HALF) {
      this.#openUntilMs = nowMs + backoffMs(PAUSE, this.#failedProbes + 1);
    }
  }

  /** The trial call ended without showing whether the peer works. */
  left(): void {
    this.#isProbing = false;
  }

  /** The peer has called this node, so it may be called again at once. */
  resetBackoff(nowMs: number): void {
    this.#wasReset = true;
    this.#failures = Math.min(this.#failures, FAILURES - 1);
    if (this.#openUntilMs !== undefined && !this.#isProbing) this.#openUntilMs = nowMs;
  }

  /** A longer wait than any pause means that the clock was set back. */
  #waitMs(nowMs: number): number {
    const waitMs = (this.#openUntilMs ?? nowMs) - nowMs;
    return waitMs > PAUSE.maxMs ? 0 : waitMs;
  }

  #note(isFailure: boolean): void {
    this.#calls.push(isFailure);
    if (this.#calls.length > WINDOW_CALLS) this.#calls.shift();
  }
}
