/**
 * The messages and signatures of the protocol feature `attest`: a holder signs what one of its captures contains, and since
 * when it has had these bytes. A reader ignores the fields of an attestation that it does not know, but the signature covers
 * them too.
 */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { checkDelegation, type Delegation, DelegationSchema } from "../contract/identity/delegation.ts";

export const ATTEST = {
  feature: "attest",
  path: "/attestations",
  /** The most characters that the URL, and each header value such as `content_type`, may have in an attestation. */
  textChars: 8_192,
  /** The most attestations in one response. An archive can have several captures of one URL with the same timestamp. */
  captures: 8,
  requestBytes: 64 * 1024,
  responseBytes: 2 * 1024 ** 2,
} as const;

const Text = Type.String({ maxLength: ATTEST.textChars });
const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const CAPTURE = {
  url: Type.String({ minLength: 1, maxLength: ATTEST.textChars }),
  timestamp: Type.String({ pattern: "^[0-9]{14}$" }),
};

export const AttestationRequestSchema = Type.Object({
  owner: NodeIdSchema,
  collection: Type.String({ minLength: 1, maxLength: 63 }),
  ...CAPTURE,
});
export type AttestationRequest = Static<typeof AttestationRequestSchema>;

const ContentSchema = Type.Object({
  ...CAPTURE,
  status: Type.Integer({ minimum: 0, maximum: 999 }),
  content_type: Text,
  content_encoding: Text,
  location: Text,
  sha256: Sha256Hex,
});
/**
 * What an attestation says about a capture: its URL, time, status, three headers and the hash of its content. Two attestations
 * describe the same capture if they agree in all of these fields.
 */
export type AttestedContent = Static<typeof ContentSchema>;
const CONTENT_FIELDS = Object.keys(ContentSchema.properties) as readonly (keyof AttestedContent)[];

export const SignedAttestationSchema = Type.Object({
  attestation: Type.Object({
    node_id: NodeIdSchema,
    ...ContentSchema.properties,
    held_since: Time,
    signed_at: Time,
    /**
     * The hash of `summary.html` in evidence, the downloadable set of files with a capture and its attestations. Only the
     * archive that wrote this summary sets the field, so that its signature covers the summary too.
     */
    summary_sha256: Type.Optional(Sha256Hex),
  }),
  sig: Type.String({ maxLength: 128 }),
  delegation: DelegationSchema,
});
export type SignedAttestation = Static<typeof SignedAttestationSchema>;
export type Attestation = SignedAttestation["attestation"];

export const AttestationResponseSchema = Type.Object({
  attestations: Type.Array(SignedAttestationSchema, { maxItems: ATTEST.captures }),
  incomplete: Type.Optional(Type.Boolean({ description: "The node may have further captures of that URL and time" })),
});
export type AttestationResponse = Static<typeof AttestationResponseSchema>;

export interface AttestationSigner {
  readonly serviceKey: KeyObject;
  readonly delegation: Delegation;
}

/** False for a capture whose URL or headers are too long for the protocol. */
export const isAttestable = (content: AttestedContent): boolean => Value.Check(ContentSchema, content);

export const isSameContent = (one: AttestedContent, other: AttestedContent): boolean =>
  CONTENT_FIELDS.every((field) => one[field] === other[field]);

export function signAttestation(
  statement: Omit<Attestation, "node_id">,
  { serviceKey, delegation }: AttestationSigner,
): SignedAttestation {
  const attestation = { node_id: delegation.delegation.node_id, ...statement };
  return { attestation, sig: signValue(DOMAINS.attestation, attestation, serviceKey), delegation };
}

/**
 * A 64-byte signature in base64url. Its last character has four unused bits, so several texts decode to the same signature.
 * Only the text in which these bits are zero is accepted, so that changing any character makes the attestation invalid.
 */
const SIGNATURE = /^[\w-]{85}[AQgw]$/;
const KEY = /^[\w-]{59}$/;

/**
 * Checks a signed attestation, and says why it is invalid. The signing key must have been authorised (by its delegation) at the
 * time of signing. The present time plays no part, so a saved attestation stays valid after that authorisation has expired.
 *
 * @returns `undefined` if the attestation is valid
 */
export function attestationFlaw({ attestation, sig, delegation: signed }: SignedAttestation): string | undefined {
  if (!SIGNATURE.test(sig) || !SIGNATURE.test(signed.sig)) return "a signature is malformed";
  if (!KEY.test(signed.delegation.spki) || !KEY.test(signed.delegation.identity_key)) return "a key is malformed";
  const checked = checkDelegation(signed);
  if ("refused" in checked) return `the delegation of its key is invalid: ${checked.refused}`;
  const { delegation, serviceKey } = checked;
  const { node_id: nodeId, held_since: heldMs, signed_at: signedMs } = attestation;
  if (nodeId !== delegation.node_id) return "its key belongs to another archive";
  if (!isSignedBy(DOMAINS.attestation, attestation, sig, serviceKey)) return "its signature does not verify";
  if (signedMs < delegation.not_before || signedMs > delegation.not_after)
    return "its key was not valid when it was signed";
  return heldMs > signedMs ? "it was signed before the date that it attests" : undefined;
}
