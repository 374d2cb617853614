/** Answers a primary that asks this member for a confirmation. Does no I/O. See docs/internals/fencing.md. */
import { CONFIRMATION_MS, type FencingReport } from "../../../contract/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/primary-assignment.ts";

export interface SuccessorQuestion {
  readonly term: number;
  /**
   * The name of the member that the primary means to ask. It is needed because all members have the same key, and an
   * address can pass from one to another.
   */
  readonly successor: string;
}

/** `unknown`: this member is not the one that was meant, or has not learnt of the primary's term yet. */
export type SuccessorAnswer = "confirmed" | "replaced" | "unknown";

interface SuccessorParts {
  /** Name of this member. */
  readonly self: string;
  /** The assignment on this member's volume, so that a revocation survives a restart. */
  readonly assignment: () => PrimaryAssignment;
  readonly monotonicMs: () => number;
}

/**
 * Every member has an instance, whatever its role: a promoted successor must still tell the former primary that it was
 * replaced.
 */
export class Successor {
  readonly #parts: SuccessorParts;
  #askedMs: number;

  constructor(parts: SuccessorParts) {
    this.#parts = parts;
    this.#askedMs = parts.monotonicMs();
  }

  /**
   * A member confirms the primary even if it does not know yet that it is the successor, because the primary may learn of
   * the operator's choice first.
   */
  answer(question: SuccessorQuestion): SuccessorAnswer {
    const { self, assignment, monotonicMs } = this.#parts;
    const { term, fencing } = assignment();
    if (question.successor !== self || question.term > term) return "unknown";
    if (question.term < term) return "replaced";
    this.#askedMs = monotonicMs();
    return fencing?.isRevoked === true ? "replaced" : "confirmed";
  }

  report(): FencingReport {
    const { self, assignment, monotonicMs } = this.#parts;
    const { fencing } = assignment();
    if (fencing === undefined) return {};
    const isPrimarySilent = fencing.successor.name === self && monotonicMs() - this.#askedMs > CONFIRMATION_MS / 2;
    return {
      choice: fencing.choice,
      ...(fencing.isRevoked === true && { isRevoked: true }),
      ...(isPrimarySilent && { isPrimarySilent }),
    };
  }
}
