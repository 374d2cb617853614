/**
 * The messages for fencing, which keeps two primaries from writing at once. The operator chooses one replica as the primary's
 * successor. The primary then writes only while the operator or that successor has recently confirmed that it is still the
 * primary. So the operator can replace an unreachable primary once the confirmations have expired. See
 * docs/internals/fencing.md.
 */
import Type, { type Static } from "typebox";

/**
 * How long a primary may write after a confirmation that it is still the primary. The time counts from the primary's own
 * message that the confirmation answers, so a delayed answer extends nothing. The operator waits at least this long before it
 * promotes a replica. No later version may raise the value, because an older operator would then promote while the primary
 * still writes.
 */
export const CONFIRMATION_MS = 30_000;

/**
 * Names the replica that may succeed the primary. It is part of the assignment, in which the operator tells the pods which of
 * them is the primary. If the assignment lacks it, the primary writes without being confirmed.
 */
export const FencingSchema = Type.Object({
  /**
   * The number of the operator's choice of this successor. No number is used twice in one term (one primary's time in office).
   */
  choice: Type.Integer({ minimum: 1 }),
  /** The replica that confirms to the primary that it may write, and the only one that may replace it while it is unreachable. */
  successor: Type.Object({
    name: Type.String({ minLength: 1, maxLength: 253 }),
    url: Type.String({ pattern: "^https://[^/?#@]+$", maxLength: 512 }),
  }),
  /** The operator has decided to replace the primary. Nobody confirms that primary any more, so it has to stop writing. */
  isRevoked: Type.Optional(Type.Boolean()),
});
export type Fencing = Static<typeof FencingSchema>;

/**
 * What a primary or replica reports to the operator about fencing, which stops a primary before it is replaced. A release that
 * supports fencing always sends the report, even if it is empty. A pod reports a decision of the operator only after it has
 * stored it on its volume and applied it, so that a restart cannot undo it.
 */
export const FencingReportSchema = Type.Object({
  /**
   * The number of the last choice of a successor that this pod got from the operator. By reporting it, the primary acknowledges
   * that it knows which replica may replace it.
   */
  choice: Type.Optional(Type.Integer({ minimum: 1 })),
  /**
   * By reporting this, the replica that will replace the primary acknowledges that it no longer confirms the primary's right to
   * write.
   */
  isRevoked: Type.Optional(Type.Boolean()),
  /**
   * Reported by the replica that may replace the primary: the primary has not asked it to confirm its right to write for half
   * of {@link CONFIRMATION_MS}.
   */
  isPrimarySilent: Type.Optional(Type.Boolean()),
});
export type FencingReport = Static<typeof FencingReportSchema>;

const Ticket = Type.String({ maxLength: 128 });

/**
 * The request by which the operator confirms that a primary may go on writing. Each response of the primary has a ticket, which
 * the operator returns in its next request. The confirmation counts from the moment at which the primary issued that ticket. So
 * after it has received a ticket, and before it returns it, the operator must check that it is still the elected leader among
 * the operator's pods, and has not decided to replace this primary.
 */
export const ConfirmationRequestSchema = Type.Object({
  term: Type.Integer({ minimum: 0 }),
  ticket: Type.Optional(Ticket),
});
export type ConfirmationRequest = Static<typeof ConfirmationRequestSchema>;

export const ConfirmationResponseSchema = Type.Object({
  ticket: Ticket,
  /**
   * True if the primary's right to write was last confirmed over a quarter of {@link CONFIRMATION_MS} ago. The operator should
   * then renew it at once, by sending `ticket` back.
   */
  isNeeded: Type.Boolean(),
});
export type ConfirmationResponse = Static<typeof ConfirmationResponseSchema>;
