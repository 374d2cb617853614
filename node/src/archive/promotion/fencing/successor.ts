/**
 * Answers a primary that asks whether it still has that role, and so may go on writing. The primary asks its successor: the
 * replica that the operator has chosen to replace it in a failover. Does no I/O. See docs/internals/fencing.md.
 */
import { CONFIRMATION_MS, type FencingReport } from "../../../contract/admin/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/admin/primary-assignment.ts";

export interface SuccessorQuestion {
  readonly term: number;
  /**
   * The name of the replica that the primary means to ask. The primary cannot otherwise tell who answers, because all replicas
   * of an archive have the same identity key, and a network address can pass from one to another.
   */
  readonly successor: string;
}

/**
 * A replica's answer to a primary that asks whether it still has that role. `unknown` means that the question was meant for
 * another replica, or that this one has not yet learnt of the promotion that made the asking process the primary.
 */
export type SuccessorAnswer = "confirmed" | "replaced" | "unknown";

interface SuccessorParts {
  /** The name of this replica, as the operator uses it when it chooses a successor for the primary. */
  readonly self: string;
  /**
   * Returns the operator's decision on who is the primary, as stored on this replica's volume. It must be the stored one, so
   * that even after a restart, the replica never confirms a primary that the operator has decided to replace.
   */
  readonly assignment: () => PrimaryAssignment;
  readonly monotonicMs: () => number;
}

/**
 * Tells a primary whether it still has that role. Every process of the archive has an instance, even the primary itself: a
 * replica that was promoted must still tell the former primary that it was replaced.
 */
export class Successor {
  readonly #parts: SuccessorParts;
  #askedMs: number;

  constructor(parts: SuccessorParts) {
    this.#parts = parts;
    this.#askedMs = parts.monotonicMs();
  }

  /**
   * Tells the asking primary whether it still has that role. A replica answers even if it does not know yet that the operator
   * has chosen it as the primary's successor, because the primary may learn of that choice first.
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
