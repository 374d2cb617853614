/**
 * The keys, record and handshake of the plain peer. It is written from the protocol's pages, and imports nothing of the
 * product, so that it notices a change that both ends of our own code would share.
 */
import { createHash, createPublicKey, generateKeyPairSync, type KeyObject, sign, verify } from "node:crypto";
import type { TLSSocket } from "node:tls";

export interface SignedRecord {
  readonly record: {
    readonly node_id: string;
    readonly endpoint: string;
    readonly delegation: { readonly delegation: { readonly spki: string } };
  };
  readonly sig: string;
}

/** What each side of a handshake says about itself. */
export interface Introduction {
  readonly node_id: string;
  readonly version: string;
  readonly versions: readonly string[];
  readonly features: readonly string[];
  readonly record: SignedRecord;
}

const DAY_MS = 86_400_000;

export const sha256 = (bytes: Uint8Array | string): string => createHash("sha256").update(bytes).digest("hex");

const spkiOf = (key: KeyObject): Buffer => key.export({ type: "spki", format: "der" });

/** RFC 8785, for values whose member names are not numbers. */
function canonical(value: object): string {
  return JSON.stringify(value, (_name, member: unknown) =>
    member === null || typeof member !== "object" || Array.isArray(member)
      ? member
      : Object.fromEntries(Object.entries(member).sort(([one], [other]) => (one < other ? -1 : 1))),
  );
}

const bytesToSign = (domain: string, value: object): Buffer => Buffer.from(`asfp-v1/${domain}\n${canonical(value)}`);

const signature = (domain: string, value: object, key: KeyObject): string =>
  sign(null, bytesToSign(domain, value), key).toString("base64url");

const withRecordOf = ({ record }: Introduction, transcript: object): object => ({
  ...transcript,
  record: `sha256:${sha256(canonical(record))}`,
});

/** A new identity that announces no features. @param certificate - PEM */
export function plainIdentity(endpoint: string, certificate: string) {
  const [identity, service] = [generateKeyPairSync("ed25519"), generateKeyPairSync("ed25519")];
  const [node_id, nowMs] = [sha256(spkiOf(identity.publicKey)), Date.now()];
  const delegation = {
    node_id,
    spki: spkiOf(service.publicKey).toString("base64url"),
    not_before: nowMs,
    not_after: nowMs + DAY_MS,
    identity_key: spkiOf(identity.publicKey).toString("base64url"),
  };
  const offer = { node_id, versions: ["1.0"], features: [] };
  const record = {
    ...offer,
    seq: 1,
    endpoint,
    capabilities: ["store", "search"],
    delegation: { delegation, sig: signature("delegation", delegation, identity.privateKey) },
    tls_spki: [`sha256:${sha256(spkiOf(createPublicKey(certificate)))}`],
    issued_at: nowMs,
    expires_at: nowMs + DAY_MS,
  };
  const signed = { record, sig: signature("peer-record", record, service.privateKey) };
  return identityOf({ ...offer, version: "1.0", record: signed }, service.privateKey);
}

/** What a caller needs for a handshake. */
export function identityOf(introduction: Introduction, serviceKey: KeyObject) {
  const prove = (domain: string, transcript: object): string =>
    signature(domain, withRecordOf(introduction, transcript), serviceKey);
  return { introduction, prove };
}

/** The part of a handshake that both sides sign. */
export function transcriptOf(caller: Introduction, server: Introduction, authority: string, socket: TLSSocket): object {
  return {
    from: caller.node_id,
    to: server.node_id,
    authority,
    versions: { from: caller.versions, to: server.versions },
    features: { from: caller.features, to: server.features },
    channel: socket.exportKeyingMaterial(32, "EXPORTER-Channel-Binding", Buffer.alloc(0)).toString("base64url"),
  };
}

export function isProven(
  signer: Introduction & { readonly proof: string },
  domain: string,
  transcript: object,
): boolean {
  const key = Buffer.from(signer.record.record.delegation.delegation.spki, "base64url");
  const signed = bytesToSign(domain, withRecordOf(signer, transcript));
  return verify(null, signed, { key, format: "der", type: "spki" }, Buffer.from(signer.proof, "base64url"));
}
