/** When the next audits of one holder of one collection are due. Times are monotonic. */
import { DAY_MS } from "../../contract/time-units.ts";

const FIRST_MS = 10 * 60_000;
const HOUR_MS = 3_600_000;
/** Most holders repair a file within seconds. But each wrong response makes this archive read its whole copy. */
const AFTER_FAILURE = { firstMs: 5_000, factor: 4 } as const;
/** A holder that restarts is back by then. Further attempts wait an hour, because a few unanswered ones fail a copy. */
const AFTER_NO_ANSWER_MS = 30_000;

export class AuditSchedule {
  #dueMs: number;
  /** Rounds that began with a failure. They are forgotten after a day without one. */
  #retries = 0;
  #failedMs: number | undefined;
  #hasFailedSinceRound = false;
  /** Whether an audit got no answer in the latest round, and in the one before it. */
  #unanswered = { latest: false, previous: false };

  constructor(nowMs: number) {
    this.#dueMs = nowMs + FIRST_MS;
  }

  /** A holder that verifies is about to report its damaged files itself, but cannot avoid audits by never finishing. */
  dueMs(isVerifying: boolean): number {
    return this.#dueMs + (isVerifying ? DAY_MS : 0);
  }

  /** A person has asked for a verification. */
  request(nowMs: number): void {
    this.#unanswered.latest = false;
    this.#dueBy(nowMs);
  }

  begin(nowMs: number): void {
    this.#dueMs = nowMs + DAY_MS;
    if (this.#failedMs === undefined || nowMs - this.#failedMs >= DAY_MS) this.#retries = 0;
    else if (this.#hasFailedSinceRound) this.#retries += 1;
    this.#hasFailedSinceRound = false;
    this.#unanswered = { latest: false, previous: this.#unanswered.latest };
  }

  /** A file has failed an audit, here or at another holder. */
  failed(nowMs: number): void {
    this.#failedMs = nowMs;
    this.#hasFailedSinceRound = true;
    this.#dueBy(nowMs + Math.min(HOUR_MS, AFTER_FAILURE.firstMs * AFTER_FAILURE.factor ** this.#retries));
  }

  unanswered(nowMs: number): void {
    this.#unanswered.latest = true;
    this.#dueBy(nowMs + (this.#unanswered.previous ? HOUR_MS : AFTER_NO_ANSWER_MS));
  }

  #dueBy(timeMs: number): void {
    this.#dueMs = Math.min(this.#dueMs, timeMs);
  }
}
