/**
 * Peer records: a node's description of itself, signed with its service key and relayed unchanged by other nodes.
 * Fields that the schema does not define are kept, because the signature covers them too.
 */

import { createHash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { canonicalJson, canonicalSize } from "../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Digest } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { checkDelegation, DELEGATION_LIFETIME_MS, DelegationSchema } from "../contract/identity/delegation.ts";
import { flawOfSuccession, type SignedSuccession, SignedSuccessionSchema } from "../contract/identity/succession.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { type Skew, skewed } from "./record-refusals.ts";

const Time = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const Word = Type.String({ maxLength: 16 });

export const PeerRecordSchema = Type.Object({
  node_id: NodeIdSchema,
  /** Increases with every record of the node. Others only compare it, and never interpret it as a time. */
  seq: Time,
  /** Raised by the node to refute a suspicion. */
  incarnation: Type.Optional(Time),
  endpoint: Type.String({ maxLength: ASFP_LIMITS.urlChars, pattern: "^https://" }),
  /** Base URL at which peers authenticate by client certificate instead of a session, if any. */
  mtls_endpoint: Type.Optional(Type.String({ maxLength: ASFP_LIMITS.urlChars, pattern: "^https://" })),
  /** Base URL below the web address, at which the node accepts tunnels, if any. */
  tunnel_endpoint: Type.Optional(Type.String({ maxLength: ASFP_LIMITS.urlChars, pattern: "^https://" })),
  capabilities: Type.Array(Word, { maxItems: 8 }),
  versions: Type.Array(Word, { minItems: 1, maxItems: 8 }),
  features: Type.Array(Word, { maxItems: 32 }),
  /** The archive's name. A value that is not usable text is ignored, and does not invalidate the record: see `cleanName`. */
  name: Type.Optional(Type.Unknown()),
  /** Version of the program. */
  program: Type.Optional(Type.String({ maxLength: 64 })),
  /** Names the service key that signs this record. */
  delegation: DelegationSchema,
  /** SHA-256 digests of the public keys of the certificates it serves. */
  tls_spki: Type.Array(Sha256Digest, { minItems: 1, maxItems: 8 }),
  /** Free space, rounded coarsely; absent if not advertised. */
  capacity: Type.Optional(Type.Object({ free_bytes: Time })),
  /** Epoch milliseconds, both. */
  issued_at: Time,
  expires_at: Time,
  /** The identity that this node had before. */
  succession: Type.Optional(SignedSuccessionSchema),
  /** Moves before that one, and moves by recovery key; see `moves.ts`. They are verified when they are followed. */
  moves: Type.Optional(Type.Array(Type.Unknown(), { maxItems: 8 })),
  /** It is shutting down. */
  leaving: Type.Optional(Type.Boolean()),
});
export type PeerRecord = Static<typeof PeerRecordSchema>;

export const SignedPeerRecordSchema = Type.Object({
  record: PeerRecordSchema,
  /** base64url Ed25519 signature of the service key, domain `DOMAINS.peerRecord`. */
  sig: Type.String({ maxLength: 128 }),
});
export type SignedPeerRecord = Static<typeof SignedPeerRecordSchema>;

export function signPeerRecord(record: PeerRecord, serviceKey: KeyObject): SignedPeerRecord {
  return { record, sig: signValue(DOMAINS.peerRecord, record, serviceKey) };
}

/** `sha256:<hex>` of the record with its signature, as used in handshake transcripts. */
export function recordHash(signed: SignedPeerRecord): string {
  const bytes = canonicalJson({ record: signed.record, sig: signed.sig });
  return `sha256:${createHash("sha256").update(bytes, "utf8").digest("hex")}`;
}

export type CheckedRecord =
  { readonly signed: SignedPeerRecord; readonly record: PeerRecord; readonly serviceKey: KeyObject } | RefusedRecord;

interface RefusedRecord {
  readonly refused: string;
  readonly skew?: Skew;
}

/**
 * Checks everything about a record: size, shape, delegation, signature and times, with two days of slack.
 *
 * @param nowMs - epoch milliseconds
 */
export function checkPeerRecord(value: unknown, nowMs: number): CheckedRecord {
  if (!Value.Check(SignedPeerRecordSchema, value)) return { refused: "it does not have the shape of a peer record" };
  const signed = value;
  const size = canonicalSize({ record: signed.record, sig: signed.sig });
  if (size === undefined) return { refused: "it has no canonical form" };
  if (size > ASFP_LIMITS.recordBytes) {
    return { refused: `it has ${size} bytes, at most ${ASFP_LIMITS.recordBytes} are allowed` };
  }
  const { record, sig } = signed;
  const late = outOfTime(record, nowMs);
  if (late !== undefined) return late;
  const checked = checkDelegation(record.delegation);
  if ("refused" in checked) return { refused: `its delegation: ${checked.refused}` };
  if (checked.delegation.node_id !== record.node_id) return { refused: "its delegation is of another node" };
  if (!isSignedBy(DOMAINS.peerRecord, record, sig, checked.serviceKey)) {
    return { refused: "its signature does not verify" };
  }
  const flaw = record.succession === undefined ? undefined : problemOf(record.succession, record.node_id);
  if (flaw !== undefined) return { refused: `its succession: ${flaw}` };
  return { signed, record, serviceKey: checked.serviceKey };
}

function problemOf(succession: SignedSuccession, nodeId: string): string | undefined {
  return succession.succession.new === nodeId ? flawOfSuccession(succession) : "it leads to another node";
}

function outOfTime(record: PeerRecord, nowMs: number): RefusedRecord | undefined {
  const slack = ASFP_LIMITS.clockSlackMs;
  const { not_before, not_after } = record.delegation.delegation;
  if (record.expires_at <= record.issued_at) return { refused: "it ends before it begins" };
  if (record.expires_at - record.issued_at > ASFP_LIMITS.recordLifetimeMs)
    return { refused: "it is valid for more than 30 days" };
  if (record.issued_at > nowMs + slack) return skewed("it was issued", "future");
  if (record.expires_at < nowMs - slack) return skewed("it ended", "past");
  // Limits how long a stolen service key stays usable.
  if (not_after - not_before > DELEGATION_LIFETIME_MS + slack)
    return { refused: "its delegation is valid for more than 90 days" };
  if (not_before > nowMs + slack) return skewed("its delegation begins", "future");
  if (not_after < nowMs - slack) return skewed("its delegation ended", "past");
  return undefined;
}
