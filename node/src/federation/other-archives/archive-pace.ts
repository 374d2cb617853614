/** Decides when a request may be sent to one archive, and remembers what its responses say about its health. */
import { TokenBucket } from "../../platform/limits/token-buckets.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { ArchiveHealth } from "./other-archive.ts";

export type RequestKind = "index" | "capture";

/** Services serve captures from other machines than their index, with higher limits. */
const CAPTURES_PER_LOOKUP = 10;
/** The part of a minute's requests that may be sent at once. The rate is lower by as much, so no minute has more. */
const BURST_SHARE = 0.2;
/** A single damaged capture also causes a server error. */
const TOLERATED_FAILURES = 2;
const AFTER_FAILURES = { firstMs: 5_000, maxMs: 300_000 };
/** Without `Retry-After`. The Wayback Machine blocks clients that continue for a minute. */
const AFTER_THROTTLING = { firstMs: 60_000, maxMs: 3_600_000 };

export class ArchivePace {
  readonly #nowMs: () => number;
  #perMinute = 0;
  readonly #buckets = new Map<RequestKind, TokenBucket>();
  #failures = 0;
  #throttlings = 0;
  #problem: string | undefined;
  #answeredAtMs: number | undefined;
  #pausedUntilMs = 0;
  #failingUntilMs = 0;

  /** @param nowMs - epoch milliseconds that never go back */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Sets the pace of the index. */
  limitTo(perMinute: number): void {
    if (perMinute !== this.#perMinute) this.#buckets.clear();
    this.#perMinute = perMinute;
  }

  /**
   * Work in the background leaves half of the burst to readers.
   *
   * @returns 0 if the request may be sent, which is counted; otherwise the milliseconds until it may
   */
  take(kind: RequestKind, isForReader: boolean): number {
    const nowMs = this.#nowMs();
    if (nowMs < this.#pausedUntilMs) return this.#pausedUntilMs - nowMs;
    const perMinute = this.#perMinute * (kind === "index" ? 1 : CAPTURES_PER_LOOKUP);
    const burst = Math.max(1, Math.floor(perMinute * BURST_SHARE));
    const bucket =
      this.#buckets.get(kind) ?? new TokenBucket({ burst, perSecond: (perMinute * (1 - BURST_SHARE)) / 60 }, nowMs);
    this.#buckets.set(kind, bucket);
    const waitMs = bucket.waitMs(isForReader ? 1 : 1 + Math.floor(burst / 2), nowMs);
    if (waitMs === 0) bucket.take(1, nowMs);
    return Math.ceil(waitMs);
  }

  /** The last problem, while requests are held back because of failures. */
  get outage(): string | undefined {
    return this.#nowMs() < this.#failingUntilMs ? this.#problem : undefined;
  }

  answered(): void {
    const nowMs = this.#nowMs();
    this.#answeredAtMs = nowMs;
    this.#failures = 0;
    this.#failingUntilMs = 0;
    // A response to an earlier request does not end a pause.
    if (nowMs < this.#pausedUntilMs) return;
    this.#throttlings = 0;
    this.#problem = undefined;
  }

  /** @returns the milliseconds until the pause ends */
  throttled(status: number, requestedMs: number | undefined): number {
    const nowMs = this.#nowMs();
    if (nowMs >= this.#pausedUntilMs) this.#throttlings += 1;
    const untilMs = nowMs + (requestedMs ?? backoffMs(AFTER_THROTTLING, this.#throttlings));
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, untilMs);
    this.#problem = `the archive has asked for a pause with status ${status}`;
    return this.#pausedUntilMs - nowMs;
  }

  failed(problem: string): void {
    // Requests that fail together count once.
    if (this.outage === undefined) this.#failures += 1;
    this.#problem = problem;
    const excess = this.#failures - TOLERATED_FAILURES;
    if (excess > 0) this.#failingUntilMs = this.#nowMs() + backoffMs(AFTER_FAILURES, excess);
  }

  health(): ArchiveHealth {
    const untilMs = Math.ceil(Math.max(this.#pausedUntilMs, this.#failingUntilMs));
    const answeredAtMs = this.#answeredAtMs === undefined ? undefined : Math.floor(this.#answeredAtMs);
    const retryAtMs = untilMs > this.#nowMs() ? untilMs : undefined;
    return { state: this.#state(), problem: this.#problem, answeredAtMs, retryAtMs };
  }

  #state(): ArchiveHealth["state"] {
    if (this.#nowMs() < this.#pausedUntilMs) return "paused";
    if (this.#failures > 0) return "failing";
    if (this.#throttlings > 0) return "paused";
    return this.#answeredAtMs === undefined ? "unknown" : "reachable";
  }
}
