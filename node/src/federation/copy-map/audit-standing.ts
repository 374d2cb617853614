/** What the recent audits of one holder of one collection show, and when the next one is due. Times are monotonic. */
import { DAY_MS } from "../../contract/time-units.ts";

/** The audits of one sample. Those that are neither passed nor failed were inconclusive. */
export interface AuditRound {
  readonly files: number;
  readonly passed: number;
  readonly failed: number;
}

/** Since the last round that passed. They are stored, so that a restart does not clear a holder. */
export interface AuditDoubts {
  readonly failures: number;
  readonly inconclusiveRounds: number;
}

const NO_DOUBTS: AuditDoubts = { failures: 0, inconclusiveRounds: 0 };
const FIRST_MS = 10 * 60_000;
const AFTER_DOUBT_MS = 3_600_000;
/** One damaged file says little about the others. */
const MAX_FAILURES = 3;
const MAX_INCONCLUSIVE_ROUNDS = 5;

export class AuditStanding {
  #dueMs: number;
  #doubts: AuditDoubts;

  constructor(nowMs: number, doubts = NO_DOUBTS) {
    this.#dueMs = nowMs + FIRST_MS;
    this.#doubts = doubts;
  }

  get doubts(): AuditDoubts {
    return this.#doubts;
  }

  /** Its claims do not count, whatever it lists, until it passes a round. */
  get isUnproven(): boolean {
    return this.#doubts.failures >= MAX_FAILURES || this.#doubts.inconclusiveRounds >= MAX_INCONCLUSIVE_ROUNDS;
  }

  /** A holder that verifies is about to report its damaged files itself, but cannot avoid audits by never finishing. */
  isDue(nowMs: number, isVerifying: boolean): boolean {
    return nowMs >= this.#dueMs + (isVerifying ? DAY_MS : 0);
  }

  request(nowMs: number): void {
    this.#dueMs = Math.min(this.#dueMs, nowMs);
  }

  begin(nowMs: number): void {
    this.#dueMs = nowMs + DAY_MS;
  }

  end({ files, passed, failed }: AuditRound, nowMs: number): void {
    if (files === 0) return;
    if (passed > 0 && failed === 0) {
      this.#doubts = NO_DOUBTS;
      return;
    }
    const { failures, inconclusiveRounds } = this.#doubts;
    this.#doubts = { failures: failures + failed, inconclusiveRounds: inconclusiveRounds + Number(failed === 0) };
    this.#dueMs = Math.min(this.#dueMs, nowMs + AFTER_DOUBT_MS);
  }
}
