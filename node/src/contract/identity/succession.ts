/**
 * A succession moves a node to a new identity, and is signed by both the old and the new key. It is part of the new
 * peer record, so every node that receives the record also receives the succession.
 */
import { createPublicKey, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { DOMAINS } from "../cryptography/domains.ts";
import { ed25519Key, isSignedBy, signValue } from "../cryptography/signature.ts";
import { NodeIdSchema } from "../documents/documents.ts";
import { nodeIdOf, spkiOf } from "./node-id.ts";

const Key = Type.String({ maxLength: 128 });

export const SignedSuccessionSchema = Type.Object({
  succession: Type.Object({
    old: NodeIdSchema,
    new: NodeIdSchema,
    /** base64url SPKI DER of the identity keys behind `old` and `new`. */
    old_key: Key,
    new_key: Key,
    /** Epoch milliseconds. */
    effective_at: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  }),
  /** base64url Ed25519 signatures of both keys, domain `DOMAINS.succession`. */
  old_sig: Key,
  new_sig: Key,
});
export type SignedSuccession = Static<typeof SignedSuccessionSchema>;

export function signSuccession(oldKey: KeyObject, newKey: KeyObject, nowMs: number): SignedSuccession {
  const oldPublic = createPublicKey(oldKey);
  const newPublic = createPublicKey(newKey);
  const succession = {
    old: nodeIdOf(oldPublic),
    new: nodeIdOf(newPublic),
    effective_at: nowMs,
    old_key: spkiOf(oldPublic).toString("base64url"),
    new_key: spkiOf(newPublic).toString("base64url"),
  };
  const signed = (key: KeyObject) => signValue(DOMAINS.succession, succession, key);
  return { succession, old_sig: signed(oldKey), new_sig: signed(newKey) };
}

/** Returns why a succession is invalid, or `undefined` if both keys have signed it. */
export function flawOfSuccession({ succession, old_sig, new_sig }: SignedSuccession): string | undefined {
  const isOwn = (id: string, spki: string, sig: string) => {
    const key = ed25519Key(Buffer.from(spki, "base64url"));
    return key !== undefined && nodeIdOf(key) === id && isSignedBy(DOMAINS.succession, succession, sig, key);
  };
  if (succession.old === succession.new) return "it leads to itself";
  if (!isOwn(succession.old, succession.old_key, old_sig)) return "the old identity has not signed it";
  if (!isOwn(succession.new, succession.new_key, new_sig)) return "the new identity has not signed it";
  return undefined;
}
