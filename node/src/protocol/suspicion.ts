/**
 * Suspicions: a node's signed statement that neither it nor its helpers could reach another node. A suspicion alone
 * never marks a node as dead: each receiver probes it itself. Only the suspected node can refute it, with a record of
 * higher incarnation.
 */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { canonicalSize } from "../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { ASFP_LIMITS } from "./limits.ts";

const Whole = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const SignedSuspicionSchema = Type.Object({
  suspicion: Type.Object({
    about: NodeIdSchema,
    /** Of the suspected node's record; 0 when it has none. */
    incarnation: Whole,
    by: NodeIdSchema,
    /**
     * Epoch milliseconds by the clock of `by`; only distinguishes statements and is never compared with another clock.
     */
    at: Whole,
  }),
  /** base64url Ed25519 signature of the service key of `by`, domain `DOMAINS.suspicion`. */
  sig: Type.String({ maxLength: 128 }),
});
export type SignedSuspicion = Static<typeof SignedSuspicionSchema>;

export function signSuspicion(suspicion: SignedSuspicion["suspicion"], serviceKey: KeyObject): SignedSuspicion {
  return { suspicion, sig: signValue(DOMAINS.suspicion, suspicion, serviceKey) };
}

/**
 * Whether it is signed, and short enough to be passed on.
 *
 * @param serviceKey - of the record of `by`
 */
export function isSuspicionSigned(signed: SignedSuspicion, serviceKey: KeyObject): boolean {
  if ((canonicalSize(signed) ?? Number.POSITIVE_INFINITY) > ASFP_LIMITS.statementBytes) return false;
  return isSignedBy(DOMAINS.suspicion, signed.suspicion, signed.sig, serviceKey);
}
