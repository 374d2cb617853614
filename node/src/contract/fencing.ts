/**
 * A primary with a successor writes only while the operator or that successor has recently confirmed it. The operator can
 * therefore replace a primary that it cannot reach. See docs/internals/fencing.md.
 */
import Type, { type Static } from "typebox";

/**
 * How long a confirmation lasts, from a moment that the primary measured before it. Operators wait at least this long
 * before they promote the successor, so no later version may raise it.
 */
export const CONFIRMATION_MS = 30_000;

/** Part of the assignment of the primary. Without it, the primary needs no confirmation. */
export const FencingSchema = Type.Object({
  /** Identifies this choice of a successor. The operator never uses a number twice in one term. */
  choice: Type.Integer({ minimum: 1 }),
  /** The member that confirms the primary, and the only one that may replace it while it is unreachable. */
  successor: Type.Object({
    name: Type.String({ minLength: 1, maxLength: 253 }),
    url: Type.String({ pattern: "^https://[^/?#@]+$", maxLength: 512 }),
  }),
  /** The operator has decided to replace the primary, so nobody confirms this term again. */
  isRevoked: Type.Optional(Type.Boolean()),
});
export type Fencing = Static<typeof FencingSchema>;

/**
 * A member's report on fencing. Every member that supports fencing sends one, even an empty one. It reports only what is
 * stored on its volume and in effect.
 */
export const FencingReportSchema = Type.Object({
  /** The `choice` in the member's assignment. By reporting it, the primary acknowledges that successor. */
  choice: Type.Optional(Type.Integer({ minimum: 1 })),
  /** By reporting this, the successor acknowledges that it no longer confirms this term. */
  isRevoked: Type.Optional(Type.Boolean()),
  /** From the successor: the primary has not asked for a confirmation for half of {@link CONFIRMATION_MS}. */
  isPrimarySilent: Type.Optional(Type.Boolean()),
});
export type FencingReport = Static<typeof FencingReportSchema>;

const Ticket = Type.String({ maxLength: 128 });

/**
 * The operator confirms a primary by returning the ticket of its previous response. The confirmation counts from the
 * moment at which the primary issued that ticket. So the operator must have checked, after it received the ticket, that
 * it still leads and has not revoked the term.
 */
export const ConfirmationRequestSchema = Type.Object({
  term: Type.Integer({ minimum: 0 }),
  ticket: Type.Optional(Ticket),
});
export type ConfirmationRequest = Static<typeof ConfirmationRequestSchema>;

export const ConfirmationResponseSchema = Type.Object({
  ticket: Ticket,
  /** The latest confirmation is over a quarter of {@link CONFIRMATION_MS} old, so the ticket should be returned at once. */
  isNeeded: Type.Boolean(),
});
export type ConfirmationResponse = Static<typeof ConfirmationResponseSchema>;
