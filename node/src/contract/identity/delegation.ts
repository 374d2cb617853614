/** Delegations: statements signed by the identity key that a service key may act for the node until a given time. */
import { createHash, createPublicKey, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../cryptography/domains.ts";
import { Sha256Digest } from "../cryptography/sha256.ts";
import { ed25519Key, isSignedBy, signValue } from "../cryptography/signature.ts";
import { NodeIdSchema } from "../documents/documents.ts";
import { nodeIdOf, spkiOf } from "./node-id.ts";

/** Maximum lifetime of a delegation in the protocol, in milliseconds. */
export const DELEGATION_LIFETIME_MS = 90 * 24 * 3_600_000;

export const DelegationSchema = Type.Object({
  delegation: Type.Object({
    node_id: NodeIdSchema,
    /** base64url SPKI DER of the Ed25519 service key. */
    spki: Type.String({ maxLength: 128 }),
    /** Epoch milliseconds. */
    not_before: Type.Integer({ minimum: 0 }),
    not_after: Type.Integer({ minimum: 0 }),
    /** base64url SPKI DER of the Ed25519 identity key whose SHA-256 is `node_id`. */
    identity_key: Type.String({ maxLength: 128 }),
    /** SHA-256 of the public key that can move the identity when its own key is stolen or lost. */
    recovery_key_hash: Type.Optional(Sha256Digest),
  }),
  /** base64url Ed25519 signature of the identity key, domain `DOMAINS.delegation`. */
  sig: Type.String({ maxLength: 128 }),
});
export type Delegation = Static<typeof DelegationSchema>;

export interface DelegationPeriod {
  /** Both in epoch milliseconds. */
  readonly notBefore: number;
  readonly notAfter: number;
}

/** The hash by which delegations identify a recovery key. The key itself is not disclosed until it is used. */
export function recoveryKeyHash(recoveryPublicKey: KeyObject): string {
  return `sha256:${createHash("sha256").update(spkiOf(recoveryPublicKey)).digest("hex")}`;
}

/**
 * Authorizes `servicePublicKey` to act for the identity during `period`.
 *
 * @param recovery - the public half of the key that can move the identity, or its hash
 */
export function signDelegation(
  identityKey: KeyObject,
  servicePublicKey: KeyObject,
  period: DelegationPeriod,
  recovery?: KeyObject | string,
): Delegation {
  const hash = typeof recovery === "object" ? recoveryKeyHash(recovery) : recovery;
  const identityPublicKey = createPublicKey(identityKey);
  const delegation = {
    node_id: nodeIdOf(identityPublicKey),
    spki: spkiOf(servicePublicKey).toString("base64url"),
    not_before: period.notBefore,
    not_after: period.notAfter,
    identity_key: spkiOf(identityPublicKey).toString("base64url"),
    ...(hash === undefined ? {} : { recovery_key_hash: hash }),
  };
  return { delegation, sig: signValue(DOMAINS.delegation, delegation, identityKey) };
}

export type CheckedDelegation =
  { readonly delegation: Delegation["delegation"]; readonly serviceKey: KeyObject } | { readonly refused: string };

/**
 * Checks everything about a delegation except its validity period: its shape, that the node id belongs to the identity
 * key, that both keys are Ed25519, and the signature.
 */
export function checkDelegation(value: unknown): CheckedDelegation {
  if (!Value.Check(DelegationSchema, value)) return { refused: "it does not have the shape of a delegation" };
  const { delegation, sig } = value;
  const spki = Buffer.from(delegation.identity_key, "base64url");
  if (createHash("sha256").update(spki).digest("hex") !== delegation.node_id) {
    return { refused: "its node_id is not the hash of its identity_key" };
  }
  const identityKey = ed25519Key(spki);
  if (identityKey === undefined) return { refused: "its identity_key is not Ed25519" };
  if (!isSignedBy(DOMAINS.delegation, delegation, sig, identityKey))
    return { refused: "its signature does not verify" };
  const serviceKey = ed25519Key(Buffer.from(delegation.spki, "base64url"));
  if (serviceKey === undefined) return { refused: "its service key is not Ed25519" };
  return { delegation, serviceKey };
}
