/**
 * The messages of a handshake, and what each side signs. The original protocol's short form, `{node_id, version,
 * endpoint}` answered by `{status, challenge}`, needs no key.
 */
import { createHash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { canonicalJson } from "../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { recordHash, type SignedPeerRecord, SignedPeerRecordSchema } from "./peer-record.ts";

export const HANDSHAKE_PATH = "/handshake";
/** RFC 9266: both ends of one TLS connection compute the same 32 bytes, and no third party can. */
export const CHANNEL = { label: "EXPORTER-Channel-Binding", bytes: 32 } as const;

const Version = Type.String({ minLength: 1, maxLength: 16 });
const Versions = Type.Array(Version, { minItems: 1, maxItems: 8 });
const Features = Type.Array(Type.String({ maxLength: 16 }), { maxItems: 32 });
const Proof = Type.String({ minLength: 1, maxLength: 128, pattern: "^[A-Za-z0-9_-]+$" });
const Challenge = Type.String({ minLength: 1, maxLength: ASFP_LIMITS.challengeChars });

const Bytes = Type.String({ minLength: 1, maxLength: 6_000, pattern: "^[A-Za-z0-9_-]+$" });

/** Proof that the caller owns a certificate. The TLS connection authenticates only the server. */
export const PresentedCertificateSchema = Type.Object({
  /** DER in base64url: the node's own certificate, followed by its intermediates. */
  chain: Type.Array(Bytes, { minItems: 1, maxItems: 4 }),
  /** Signature over the node id, by the key of the first certificate. */
  sig: Bytes,
});
export type PresentedCertificate = Static<typeof PresentedCertificateSchema>;

/** The fields that the original protocol requires. */
const DOCUMENT_MEMBERS = {
  node_id: NodeIdSchema,
  version: Version,
  endpoint: Type.String({ maxLength: ASFP_LIMITS.urlChars }),
};
const FULL_MEMBERS = {
  versions: Versions,
  features: Features,
  /** 24 random bytes, base64url. */
  nonce: Type.String({ pattern: "^[A-Za-z0-9_-]{32}$" }),
  /** The expected node id of the server; null if unknown. */
  to: Type.Union([NodeIdSchema, Type.Null()]),
  record: SignedPeerRecordSchema,
  /** Absent if the certificate is self-signed. */
  certificate: Type.Optional(PresentedCertificateSchema),
};

/** The short form, without a proof. */
export const DocumentHandshakeSchema = Type.Object(DOCUMENT_MEMBERS);
export const FirstRoundSchema = Type.Object({ ...DOCUMENT_MEMBERS, ...FULL_MEMBERS });
export const SecondRoundSchema = Type.Object({
  ...DOCUMENT_MEMBERS,
  ...FULL_MEMBERS,
  challenge: Challenge,
  /** The caller's signature over `initiatorTranscript`. */
  proof: Proof,
});
export type FirstRound = Static<typeof FirstRoundSchema>;
export type SecondRound = Static<typeof SecondRoundSchema>;

export const FirstResponseSchema = Type.Object({
  status: Type.Literal("accepted"),
  challenge: Challenge,
  node_id: NodeIdSchema,
  record: SignedPeerRecordSchema,
  version: Version,
  versions: Versions,
  features: Features,
  /** The server's signature over `responderTranscript`. */
  proof: Proof,
  /** The same with `keyChannel` as channel binding, if a proxy terminates the server's TLS. */
  proxy_proof: Type.Optional(Proof),
  /** Epoch milliseconds. */
  server_time: Type.Integer({ minimum: 0 }),
});
export type FirstResponse = Static<typeof FirstResponseSchema>;

export const SessionSchema = Type.Object({
  token: Type.String({ minLength: 1, maxLength: 1024, pattern: "^[A-Za-z0-9_.-]+$" }),
  expires_in_ms: Type.Integer({ minimum: 1, maximum: 24 * 3_600_000 }),
  scope: Type.Array(Type.String({ maxLength: 16 }), { maxItems: 16 }),
});
export type Session = Static<typeof SessionSchema>;

export const AcceptedSchema = Type.Object({
  status: Type.Literal("accepted"),
  challenge: Challenge,
  trust: Type.String({ maxLength: 16 }),
  session: SessionSchema,
});
export type Accepted = Static<typeof AcceptedSchema>;

/** What both sides know before either has proven anything. */
export interface HandshakeContext {
  /** Node ids of the caller and the server. */
  readonly from: string;
  readonly to: string;
  /** `host:port` as the caller dialled it. */
  readonly authority: string;
  readonly offered: Pick<FirstRound, "versions" | "features">;
  readonly answered: Pick<FirstResponse, "versions" | "features">;
  /** TLS exporter of the connection, or `keyChannel`. */
  readonly channel: Uint8Array;
}

/**
 * The channel binding when a proxy terminates the server's TLS, so that the two sides see different connections: the
 * key of the certificate presented to the caller. Compare `tls-server-end-point` of RFC 5929.
 *
 * @param spki - `sha256:<hex>`
 */
export function keyChannel(spki: string): Uint8Array {
  return Buffer.from(spki, "utf8");
}

function contextFields({ from, to, authority, offered, answered, channel }: HandshakeContext) {
  return {
    from,
    to,
    authority,
    versions: { from: offered.versions, to: answered.versions },
    features: { from: offered.features, to: answered.features },
    channel: Buffer.from(channel).toString("base64url"),
  };
}

/** What the server signs. The channel binding makes a proof obtained over another connection useless. */
export function responderTranscript(context: HandshakeContext, nonce: string, record: SignedPeerRecord) {
  return { ...contextFields(context), nonce, record: recordHash(record) };
}

/** What the caller signs. */
export function initiatorTranscript(context: HandshakeContext, challenge: string, record: SignedPeerRecord) {
  return { ...contextFields(context), challenge, record: recordHash(record) };
}

export function signResponderProof(transcript: ReturnType<typeof responderTranscript>, serviceKey: KeyObject): string {
  return signValue(DOMAINS.handshakeAnswer, transcript, serviceKey);
}

export function verifyResponderProof(
  transcript: ReturnType<typeof responderTranscript>,
  proof: string,
  serviceKey: KeyObject,
): boolean {
  return isSignedBy(DOMAINS.handshakeAnswer, transcript, proof, serviceKey);
}

export function signInitiatorProof(transcript: ReturnType<typeof initiatorTranscript>, serviceKey: KeyObject): string {
  return signValue(DOMAINS.handshakeProof, transcript, serviceKey);
}

export function verifyInitiatorProof(
  transcript: ReturnType<typeof initiatorTranscript>,
  proof: string,
  serviceKey: KeyObject,
): boolean {
  return isSignedBy(DOMAINS.handshakeProof, transcript, proof, serviceKey);
}

/**
 * SHA-256 of a first round, including unknown fields. A second round yields the hash of the first round that it
 * repeats. @throws {TypeError}
 */
export function firstRoundHash(round: object): Buffer {
  const { challenge: _challenge, proof: _proof, ...first } = round as Record<string, unknown>;
  return createHash("sha256").update(canonicalJson(first), "utf8").digest();
}
