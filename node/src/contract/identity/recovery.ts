/**
 * A recovery moves an identity whose key was stolen or lost to a new one. Two keys sign it: the recovery key, which was
 * stored elsewhere, and the key of the new identity. Delegations of the old identity contain the hash of the recovery
 * key.
 */
import { createPublicKey, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { DOMAINS } from "../cryptography/domains.ts";
import { ed25519Key, isSignedBy, signValue } from "../cryptography/signature.ts";
import { NodeIdSchema } from "../documents/documents.ts";
import { recoveryKeyHash } from "./delegation.ts";
import { nodeIdOf, spkiOf } from "./node-id.ts";

const Key = Type.String({ maxLength: 128 });

export const SignedRecoverySchema = Type.Object({
  recovery: Type.Object({
    old: NodeIdSchema,
    new: NodeIdSchema,
    /** base64url SPKI DER of the recovery key and of the new identity's key. */
    recovery_key: Key,
    new_key: Key,
    /** Epoch milliseconds. */
    effective_at: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  }),
  /** base64url Ed25519 signatures of both keys, domain `DOMAINS.recovery`. */
  recovery_sig: Key,
  new_sig: Key,
});
export type SignedRecovery = Static<typeof SignedRecoverySchema>;

/** @param old - node id of the identity that is replaced */
export function signRecovery(old: string, recoveryKey: KeyObject, newKey: KeyObject, nowMs: number): SignedRecovery {
  const recoveryPublic = createPublicKey(recoveryKey);
  const newPublic = createPublicKey(newKey);
  const recovery = {
    old,
    new: nodeIdOf(newPublic),
    effective_at: nowMs,
    recovery_key: spkiOf(recoveryPublic).toString("base64url"),
    new_key: spkiOf(newPublic).toString("base64url"),
  };
  const signed = (key: KeyObject) => signValue(DOMAINS.recovery, recovery, key);
  return { recovery, recovery_sig: signed(recoveryKey), new_sig: signed(newKey) };
}

/** @param hash - hash of the recovery key, as declared by the old identity */
export function isRecoverySigned({ recovery, recovery_sig, new_sig }: SignedRecovery, hash: string): boolean {
  const recoveryKey = ed25519Key(Buffer.from(recovery.recovery_key, "base64url"));
  const newKey = ed25519Key(Buffer.from(recovery.new_key, "base64url"));
  if (recoveryKey === undefined || newKey === undefined || recovery.old === recovery.new) return false;
  return (
    recoveryKeyHash(recoveryKey) === hash &&
    nodeIdOf(newKey) === recovery.new &&
    isSignedBy(DOMAINS.recovery, recovery, recovery_sig, recoveryKey) &&
    isSignedBy(DOMAINS.recovery, recovery, new_sig, newKey)
  );
}
