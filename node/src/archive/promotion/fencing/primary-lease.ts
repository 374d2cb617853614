/**
 * Decides whether a primary may write. Once the operator has chosen a successor (the replica that would replace it), the
 * primary may write only for 30 seconds after the operator or that successor has confirmed its role. So a primary that is cut
 * off stops writing before it is replaced. Does no I/O. See docs/internals/fencing.md.
 */
import { randomUUID } from "node:crypto";
import {
  CONFIRMATION_MS,
  type ConfirmationRequest,
  type ConfirmationResponse,
} from "../../../contract/admin/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/admin/primary-assignment.ts";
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
 * Whether the primary may write, and why. It may in the first three cases.
 *
 * - `unfenced`: no replica is chosen to replace it, so nobody has to confirm its role.
 * - `confirmed`: the operator or the chosen replica has recently confirmed that it is still the primary.
 * - `overridden`: neither of them has, but an administrator has allowed it to write.
 * - `unconfirmed`: it has no recent confirmation.
 * - `replaced`: it knows that a replica has become the primary, or will.
 */
export type Standing = "unfenced" | "confirmed" | "overridden" | "unconfirmed" | "replaced";

export class PrimaryLease {
  readonly now: () => Moment;
  readonly #term: number;
  #assignment: PrimaryAssignment;
  #confirmedAt: Moment | undefined;
  /**
   * The random id that this primary put into its last response to the operator. By sending the id back, the operator confirms
   * that this process is still the primary, and the confirmation counts from `issuedAt`. Only the latest id is valid, and none
   * survives a restart.
   */
  #ticket: { readonly id: string; readonly issuedAt: Moment } | undefined;
  #isOverridden = false;
  #isRefusedBySuccessor = false;

  /**
   * Confirmations do not survive a restart. So if a replica is already chosen to replace this primary in a failover, the
   * primary may not write until that replica or the operator has confirmed its role.
   */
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

  /** Whether the primary may write, if only those confirmations of its role count that date from after this moment. */
  mayWriteSince({ monotonicMs }: Moment): boolean {
    return this.standing === "confirmed" ? (this.#confirmedAt?.monotonicMs ?? 0) > monotonicMs : this.mayWrite;
  }

  /**
   * Applies the operator's latest decision on who is the primary, and which replica would replace it. Call this before telling
   * the operator that the decision has arrived, because the operator then relies on it being in effect.
   */
  assign(next: PrimaryAssignment): void {
    // When the operator first chooses a successor (the replica that would replace this primary), the primary begins to need
    // confirmations of its role. The choice itself counts as the first one, so that writes do not pause. This is safe, because
    // the operator cannot begin a replacement before the primary has acknowledged the choice.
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

  /**
   * Applies the answer of the successor (the replica that would replace this primary) on whether this is still the primary.
   *
   * @param askedAt - the result of {@link now} before the question was sent. A confirmation counts from then, so a delayed
   *   answer does not extend the time in which the primary may write.
   */
  fromSuccessor(answer: SuccessorAnswer, askedAt: Moment): void {
    if (answer === "unknown") return;
    this.#isRefusedBySuccessor = answer === "replaced";
    if (answer === "confirmed") this.#confirm(askedAt);
  }

  /**
   * An administrator's override: lets a primary write although neither the operator nor a replica has recently confirmed its
   * role. The override ends with the next real confirmation. It has no effect if the primary may write anyway, or was replaced.
   */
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
