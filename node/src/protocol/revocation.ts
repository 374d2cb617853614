/**
 * Revocations: statements by the owner of an identity, signed with its key, that the identity is no longer valid.
 * Every node passes them on.
 */
import { createPublicKey, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { canonicalSize } from "../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { ed25519Key, isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { nodeIdOf, spkiOf } from "../contract/identity/node-id.ts";
import { ASFP_LIMITS } from "./limits.ts";

export const SignedRevocationSchema = Type.Object({
  revocation: Type.Object({
    node_id: NodeIdSchema,
    /** base64url SPKI DER of the identity key whose hash `node_id` is. */
    identity_key: Type.String({ maxLength: 128 }),
    /** Epoch milliseconds. */
    at: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  }),
  /** base64url Ed25519 signature of the identity key, domain `DOMAINS.revocation`. */
  sig: Type.String({ maxLength: 128 }),
});
export type SignedRevocation = Static<typeof SignedRevocationSchema>;

export function signRevocation(identityKey: KeyObject, nowMs: number): SignedRevocation {
  const publicKey = createPublicKey(identityKey);
  const identity_key = spkiOf(publicKey).toString("base64url");
  const revocation = { node_id: nodeIdOf(publicKey), identity_key, at: nowMs };
  return { revocation, sig: signValue(DOMAINS.revocation, revocation, identityKey) };
}

/** Whether its owner signed it, and it is short enough to be passed on. */
export function isRevocationSigned(signed: SignedRevocation): boolean {
  if ((canonicalSize(signed) ?? Number.POSITIVE_INFINITY) > ASFP_LIMITS.statementBytes) return false;
  const { revocation, sig } = signed;
  const key = ed25519Key(Buffer.from(revocation.identity_key, "base64url"));
  return (
    key !== undefined && nodeIdOf(key) === revocation.node_id && isSignedBy(DOMAINS.revocation, revocation, sig, key)
  );
}
