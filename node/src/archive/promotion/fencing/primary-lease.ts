/** Decides whether a primary may write, from its assignment and its confirmations. Does no I/O. See docs/internals/fencing.md. */
import { randomUUID } from "node:crypto";
import { CONFIRMATION_MS, type ConfirmationRequest, type ConfirmationResponse } from "../../../contract/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/primary-assignment.ts";
import type { SuccessorAnswer } from "./successor.ts";

/**
 * A time on two clocks. Both are needed, because a monotonic clock stands still while its machine is suspended, and a wall
 * clock can be set back.
 */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/**
 * - `unfenced`: the primary has no successor, and needs no confirmation.
 * - `overridden`: an administrator has confirmed it, because nobody else does.
 * - `replaced`: it knows that another member has its role, or will get it.
 */
export type Standing = "unfenced" | "confirmed" | "overridden" | "unconfirmed" | "replaced";

export class PrimaryLease {
  readonly now: () => Moment;
  readonly #term: number;
  #assignment: PrimaryAssignment;
  #confirmedAt: Moment | undefined;
  /**
   * The ticket that the operator must return to confirm this primary. Only the latest is valid, and none survives a
   * restart.
   */
  #ticket: { readonly id: string; readonly issuedAt: Moment } | undefined;
  #isOverridden = false;
  #isRefusedBySuccessor = false;

  /** A primary that starts with a successor is unconfirmed. */
  constructor(started: PrimaryAssignment, now: () => Moment) {
    this.now = now;
    this.#term = started.term;
    this.#assignment = started;
  }

  get assignment(): PrimaryAssignment {
    return this.#assignment;
  }

  get standing(): Standing {
    const { term, fencing } = this.#assignment;
    if (term !== this.#term) return "replaced";
    if (fencing === undefined) return "unfenced";
    if (fencing.isRevoked === true || this.#isRefusedBySuccessor) return "replaced";
    if (this.#ageMs(this.#confirmedAt) < CONFIRMATION_MS) return "confirmed";
    return this.#isOverridden ? "overridden" : "unconfirmed";
  }

  get mayWrite(): boolean {
    const { standing } = this;
    return standing !== "unconfirmed" && standing !== "replaced";
  }

  /** Like `mayWrite`, but a confirmation from before this moment does not count. */
  mayWriteSince({ monotonicMs }: Moment): boolean {
    return this.standing === "confirmed" ? (this.#confirmedAt?.monotonicMs ?? 0) > monotonicMs : this.mayWrite;
  }

  /** Takes a new assignment. Must be called before that assignment is reported to the operator. */
  assign(next: PrimaryAssignment): void {
    // The first choice of a successor counts as a confirmation, so that writes do not pause. This is safe, because the
    // operator cannot begin to replace this primary before it has acknowledged the choice.
    if (this.standing === "unfenced") this.#confirm(this.now());
    if (next.fencing?.choice !== this.#assignment.fencing?.choice) this.#isRefusedBySuccessor = false;
    this.#assignment = next;
  }

  fromOperator({ term, ticket }: ConfirmationRequest): ConfirmationResponse {
    const issued = this.#ticket;
    if (term === this.#term && issued !== undefined && issued.id === ticket) this.#confirm(issued.issuedAt);
    this.#ticket = { id: randomUUID(), issuedAt: this.now() };
    return { ticket: this.#ticket.id, isNeeded: this.#ageMs(this.#confirmedAt) > CONFIRMATION_MS / 4 };
  }

  /** @param askedAt - from {@link now}, before the question was sent */
  fromSuccessor(answer: SuccessorAnswer, askedAt: Moment): void {
    if (answer === "unknown") return;
    this.#isRefusedBySuccessor = answer === "replaced";
    if (answer === "confirmed") this.#confirm(askedAt);
  }

  /** Lets an unconfirmed primary write until its next confirmation. Has no effect in any other standing. */
  override(): void {
    if (this.standing === "unconfirmed") this.#isOverridden = true;
  }

  #confirm(at: Moment): void {
    if (this.#ageMs(at) >= Math.min(CONFIRMATION_MS, this.#ageMs(this.#confirmedAt))) return;
    this.#confirmedAt = at;
    this.#isOverridden = false;
  }

  #ageMs(since: Moment | undefined): number {
    if (since === undefined) return Number.POSITIVE_INFINITY;
    const { monotonicMs, wallMs } = this.now();
    return Math.max(monotonicMs - since.monotonicMs, wallMs - since.wallMs);
  }
}
