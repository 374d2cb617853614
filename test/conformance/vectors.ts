/**
 * Golden vectors: for everything that ASFP signs or hashes, an example with its bytes. Keys come from fixed seeds and
 * Ed25519 is deterministic, so every implementation must produce the same signatures.
 */

import { createHash, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { Readable } from "node:stream";
import { canonicalJson } from "../../node/src/contract/cryptography/canonical-json.ts";
import { DOMAINS, type Domain } from "../../node/src/contract/cryptography/domains.ts";
import { signValue } from "../../node/src/contract/cryptography/signature.ts";
import { recoveryKeyHash, signDelegation } from "../../node/src/contract/identity/delegation.ts";
import { nodeIdOf, spkiOf } from "../../node/src/contract/identity/node-id.ts";
import { signRecovery } from "../../node/src/contract/identity/recovery.ts";
import { signSuccession } from "../../node/src/contract/identity/succession.ts";
import { SiteIndex } from "../../node/src/features/collect/campaigns/definitions/site-index.ts";
import { BatchLog, packBatch } from "../../node/src/features/collect/campaigns/reports/batch-log.ts";
import { PackedEntries } from "../../node/src/features/collect/campaigns/reports/packed-entries.ts";
import { AdoptionInquiry } from "../../node/src/protocol/adoption-inquiry.ts";
import { AUDIT_DOMAIN, auditDigest } from "../../node/src/protocol/audit.ts";
import { keyed, signBatch } from "../../node/src/protocol/campaign-report-signatures.ts";
import type { ListResponse, MembershipsResponse } from "../../node/src/protocol/group-messages.ts";
import {
  type FirstRound,
  firstRoundHash,
  type HandshakeContext,
  initiatorTranscript,
  responderTranscript,
} from "../../node/src/protocol/handshake.ts";
import { type Headers, signRequest, signResponse } from "../../node/src/protocol/message-signature.ts";
import { type PeerRecord, recordHash, signPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { peersDigest } from "../../node/src/protocol/peers-page.ts";
import { signPieceList } from "../../node/src/protocol/piece-list.ts";
import { pieceBytesOf } from "../../node/src/protocol/pieces.ts";
import { signReceipt } from "../../node/src/protocol/receipt.ts";
import { type ControlMessage, decodeControlMessage } from "../../node/src/protocol/reverse.ts";
import { signRevocation } from "../../node/src/protocol/revocation.ts";
import { innerBaseUrl, tunnelUrl } from "../../node/src/protocol/tunnel.ts";
import { sampleCampaign, sampleReports } from "./campaign-vectors.ts";
import { sampleCollection, unconfirmedVector } from "./collection-vectors.ts";
import { type CopyListVector, copyListVectors } from "./copy-list-vectors.ts";
import { type EvidenceVector, evidenceVectors } from "./evidence-vectors.ts";
import { memberStatusVectors, sampleGroup } from "./group-vectors.ts";
import { type InvitationVector, invitationVectors } from "./invitation-vectors.ts";
import { type LookupVector, lookupVectors } from "./read-vectors.ts";
import { copyNameVectors, type DateOrderVector, dateOrderVector, wordFormsOrderVector } from "./search-vectors.ts";

/** PKCS #8 of an Ed25519 key up to its 32 bytes (RFC 8410). */
const PKCS8_HEAD = "302e020100300506032b657004220420";
const DAY_MS = 86_400_000;
const BEGIN_MS = 1_764_000_000_000;
const FILE_HASH = createHash("sha256").update("a file").digest("hex");

export interface SignedVector {
  readonly name: string;
  /** Prepended to the canonical bytes. */
  readonly domain: Domain;
  /** Which of the keys signs. */
  readonly key: string;
  readonly value: unknown;
  /** RFC 8785 form of `value`. */
  readonly canonical: string;
  /** base64url. */
  readonly sig: string;
}

export interface HashedVector {
  readonly name: string;
  /** A description of the hash input. */
  readonly of: string;
  readonly value: unknown;
  /** UTF-8 text, or base64url bytes for keys, that goes into SHA-256. */
  readonly bytes: string;
  readonly hash: string;
}

/** RFC 9421 signatures of profile `sig`. */
export interface MessageVector {
  readonly name: string;
  readonly key: string;
  readonly request: { readonly method: string; readonly url: string; readonly headers: Headers; readonly body: string };
  /** Set if the signed message is the response to the request. */
  readonly answer?: { readonly status: number; readonly body: string };
  /** Those that the signature adds. */
  readonly headers: Headers;
}

export interface Vectors {
  readonly keys: Readonly<Record<string, { readonly seed: string; readonly spki: string; readonly node_id: string }>>;
  readonly signed: readonly SignedVector[];
  readonly hashed: readonly HashedVector[];
  readonly messages: readonly MessageVector[];
  readonly invitations: readonly InvitationVector[];
  readonly copy_lists: readonly CopyListVector[];
  /** For an address of a peer: where its tunnel is opened, and the base URL of the requests inside. */
  readonly tunnels: readonly { readonly address: string; readonly url: string; readonly inner: string }[];
  readonly lookups: readonly LookupVector[];
  readonly unconfirmed: ReturnType<typeof unconfirmedVector>;
  /** The response of A to B, which are both in the first list of their group. */
  readonly memberships: MembershipsResponse;
  /** The response of A to B, which has lost its data and asks for the list by name. */
  readonly returning: ListResponse;
  readonly date_order: DateOrderVector;
  readonly word_forms_order: DateOrderVector;
  readonly statuses: ReturnType<typeof memberStatusVectors>;
  readonly copy_names: ReturnType<typeof copyNameVectors>;
  readonly evidence: readonly EvidenceVector[];
  /** For a line of a control connection: its message, or why it has none. */
  readonly control: readonly { readonly line: string; readonly result: ControlMessage | "unknown" | "invalid" }[];
}

const seedOf = (name: string) => createHash("sha256").update(`asfp-v1 vectors: ${name}`).digest("hex");

export function keyOf(name: string): KeyObject {
  return createPrivateKey({ key: Buffer.from(PKCS8_HEAD + seedOf(name), "hex"), format: "der", type: "pkcs8" });
}

const KEY_NAMES = ["identity A", "service A", "identity B", "service B", "recovery A"] as const;

function signed(name: string, domain: Domain, key: string, value: unknown): SignedVector {
  return { name, domain, key, value, canonical: canonicalJson(value), sig: signValue(domain, value, keyOf(key)) };
}

function recordOf(node: "A" | "B", change: Partial<PeerRecord> = {}) {
  const service = keyOf(`service ${node}`);
  const period = { notBefore: BEGIN_MS, notAfter: BEGIN_MS + 90 * DAY_MS };
  const delegation = signDelegation(keyOf(`identity ${node}`), createPublicKey(service), period);
  const record: PeerRecord = {
    node_id: delegation.delegation.node_id,
    seq: BEGIN_MS + 123,
    delegation,
    endpoint: `https://${node.toLowerCase()}.example.org/api/v1/federation`,
    capabilities: ["store", "search"],
    versions: ["1.0"],
    features: ["token", "feed"],
    tls_spki: [`sha256:${"5a".repeat(32)}`],
    issued_at: BEGIN_MS,
    expires_at: BEGIN_MS + 30 * DAY_MS,
    ...change,
  };
  return signPeerRecord(record, service);
}

/** A handshake from A to B. */
function meeting() {
  const a = recordOf("A");
  const b = recordOf("B");
  const first: FirstRound = {
    node_id: a.record.node_id,
    version: "1.0",
    endpoint: a.record.endpoint,
    versions: ["1.0"],
    features: ["token", "feed"],
    nonce: "A".repeat(32),
    to: b.record.node_id,
    record: a,
  };
  const of: HandshakeContext = {
    from: a.record.node_id,
    to: b.record.node_id,
    authority: "b.example.org",
    offered: first,
    answered: { versions: ["1.0"], features: ["token"] },
    channel: Buffer.alloc(32, 7),
  };
  return { a, b, first, of };
}

/** Of a file of 17 MiB of zeros, without the digests, which the root stands for. */
function pieceList(nodeId: string) {
  const file = Buffer.alloc(17 * 1024 ** 2);
  const pieceBytes = pieceBytesOf(file.length);
  const digests: Buffer[] = [];
  for (let at = 0; at < file.length; at += pieceBytes) {
    const piece = file.subarray(at, at + pieceBytes);
    digests.push(createHash("sha256").update(piece).digest());
  }
  const about = { hash: createHash("sha256").update(file).digest("hex"), size: file.length };
  const by = { nodeId, serviceKey: keyOf("service A") };
  const { pieces: _pieces, sig: _sig, ...rest } = signPieceList({ ...about, digests: Buffer.concat(digests) }, by);
  return rest;
}

function collectionOfA() {
  const { a, b } = meeting();
  return sampleCollection(a.record.delegation, keyOf("service A"), b.record.node_id, FILE_HASH);
}

function campaignOfA() {
  const { a, b } = meeting();
  const campaign = sampleCampaign(a.record.delegation, keyOf("service A"), b.record.node_id);
  return { ...campaign, ...sampleReports(campaign.definition, b.record.delegation, FILE_HASH) };
}

function groupOfA() {
  const { a, b } = meeting();
  return sampleGroup(a.record.delegation, keyOf("service A"), b.record.node_id);
}

/** The private keys for the shared secret are 32 bytes of 1 and of 2. */
export function inquiryOfA() {
  const { a, b } = meeting();
  const both = { id: groupOfA().first.list.id, nowMs: BEGIN_MS };
  const ofA = { ...both, delegation: a.record.delegation, serviceKey: keyOf("service A") };
  const ofB = { ...both, delegation: b.record.delegation, serviceKey: keyOf("service B") };
  const inquiry = new AdoptionInquiry(ofA, Buffer.alloc(32, 1)).ask(b.record.node_id);
  return {
    ofA,
    ofB,
    inquiry,
    response: new AdoptionInquiry(ofB, Buffer.alloc(32, 2)).respond(inquiry, () => ["news"]),
  };
}

function signedVectors(): readonly SignedVector[] {
  const { a, b, first, of } = meeting();
  const { delegation } = a.record.delegation;
  const suspicion = { about: b.record.node_id, incarnation: 0, by: a.record.node_id, at: BEGIN_MS + 5_000 };
  const kept = { hash: FILE_HASH, at: BEGIN_MS, until: BEGIN_MS + 30 * DAY_MS };
  const { receipt } = signReceipt({ ...kept, holder: a.record.node_id, for: b.record.node_id }, keyOf("service A"));
  const { revocation } = signRevocation(keyOf("identity A"), BEGIN_MS);
  const { succession } = signSuccession(keyOf("identity A"), keyOf("identity B"), BEGIN_MS);
  const { recovery } = signRecovery(a.record.node_id, keyOf("recovery A"), keyOf("identity B"), BEGIN_MS);
  return [
    signed("list of the pieces of a file, by A", DOMAINS.pieceList, "service A", pieceList(a.record.node_id)),
    signed("promise of A to keep a file for B", DOMAINS.receipt, "service A", receipt),
    signed("request of A that B withdraws a page", DOMAINS.withdrawalRequest, "service A", {
      ...{ id: "00112233445566778899aabbccddeeff", from: a.record.node_id, to: b.record.node_id, at: BEGIN_MS },
      ...{ reason: "asked for by its author", address: "https://example.org/people/ann", until: "2015" },
    }),
    signed("report of A about copies", DOMAINS.copyReport, "service A", {
      collection: "news",
      created: new Date(BEGIN_MS).toISOString(),
      sha256: "ab".repeat(32),
    }),
    signed("attestation of a capture, by A", DOMAINS.attestation, "service A", {
      ...{ node_id: a.record.node_id, url: "https://example.org/bücher", timestamp: "20240506070809", status: 200 },
      ...{ content_type: "text/html", content_encoding: "", location: "", sha256: "cd".repeat(32) },
      ...{ held_since: BEGIN_MS - DAY_MS, signed_at: BEGIN_MS },
    }),
    signed("key with which A signs WACZ files", DOMAINS.packageKey, "service A", { public_key: "MHYwEAYHKoZIzj0C" }),
    signed("delegation of A's service key", DOMAINS.delegation, "identity A", delegation),
    signed("peer record of A", DOMAINS.peerRecord, "service A", a.record),
    signed("peer record with members nobody knows", DOMAINS.peerRecord, "service A", {
      ...a.record,
      operator: "Bücherei Ä€𝄞",
      "\u20ac": 1e21,
      nested: [{ b: 1, a: null }],
    }),
    signed("peer record with a tunnel", DOMAINS.peerRecord, "service A", {
      ...a.record,
      features: [...a.record.features, "tunnel"],
      tunnel_endpoint: "https://example.org/wayback/api/v1/federation",
    }),
    signed("handshake: B answers A", DOMAINS.handshakeAnswer, "service B", responderTranscript(of, first.nonce, b)),
    signed("handshake: A proves itself to B", DOMAINS.handshakeProof, "service A", initiatorTranscript(of, "abc", a)),
    signed("suspicion of B by A", DOMAINS.suspicion, "service A", suspicion),
    signed("revocation of A", DOMAINS.revocation, "identity A", revocation),
    // Placeholder for the key of a certificate, which may be of another type.
    signed("certificate's key speaks for A", DOMAINS.certificate, "service B", { node_id: a.record.node_id }),
    signed("succession from A to B, by the old key", DOMAINS.succession, "identity A", succession),
    signed("succession from A to B, by the new key", DOMAINS.succession, "identity B", succession),
    signed("recovery of A as B, by the recovery key", DOMAINS.recovery, "recovery A", recovery),
    signed("recovery of A as B, by the new key", DOMAINS.recovery, "identity B", recovery),
    signed("excerpt of A's record, for a contributor", DOMAINS.collectionExcerpt, "service A", collectionOfA().excerpt),
    signed(
      "record of a collection of A, with custodian B",
      DOMAINS.collectionRecord,
      "service A",
      collectionOfA().record,
    ),
    signed("notice of that record", DOMAINS.collectionNotice, "service A", collectionOfA().notice?.notice),
    signed(
      "later record, with an enforcer and a closed holder",
      DOMAINS.collectionRecord,
      "service A",
      collectionOfA().later.record,
    ),
    signed(
      "notice that admits the enforcer",
      DOMAINS.collectionNotice,
      "service A",
      collectionOfA().later.notice?.notice,
    ),
    signed("closure of that record", DOMAINS.collectionNotice, "service A", collectionOfA().later.closure?.notice),
    signed("definition of a campaign", DOMAINS.campaign, "service A", campaignOfA().definition),
    signed("notice of that definition", DOMAINS.campaignNotice, "service A", campaignOfA().notice.notice),
    signed("status of B in that campaign", DOMAINS.campaignStatus, "service B", campaignOfA().status),
    signed("batch of B in that campaign", DOMAINS.campaignBatch, "service B", campaignOfA().batch),
    signed("first list of a group of A and B", DOMAINS.groupList, "service A", groupOfA().first.list),
    signed("notice of that list", DOMAINS.groupNotice, "service A", groupOfA().first.notice.notice),
    signed("handover of that group to B", DOMAINS.groupTerm, "service A", groupOfA().handedOver.list.terms[0]?.term),
    signed("list with that handover", DOMAINS.groupList, "service A", groupOfA().handedOver.list),
    signed("handover of a collection of A to B", DOMAINS.collectionHandover, "service A", {
      ...{ owner: a.record.node_id, collection: "news", version: BEGIN_MS + 10_000, delegation: a.record.delegation },
      to: { owner: b.record.node_id, collection: "town-news" },
    }),
    signed("record of B, which has adopted the collection of A", DOMAINS.collectionRecord, "service B", {
      ...collectionOfA().record,
      ...{ owner: b.record.node_id, collection: "town-news", delegation: b.record.delegation },
      ...{ version: BEGIN_MS + 20_000, custodians: [], mirrors: [] },
      adoptions: [{ owner: a.record.node_id, collection: "news", version: BEGIN_MS + 10_000 }],
      gathered: collectionOfA().record.version,
    }),
    signed(
      "inquiry of A, with a private key of 32 bytes 0x01",
      DOMAINS.adoptionInquiry,
      "service A",
      inquiryOfA().inquiry.message,
    ),
    signed(
      "response of B, which has adopted news",
      DOMAINS.adoptionInquiry,
      "service B",
      inquiryOfA().response?.message,
    ),
  ];
}

function hashed(name: string, of: string, value: unknown, text: string, hash: string): HashedVector {
  return { name, of, value, bytes: text, hash };
}

function hashedVectors(): readonly HashedVector[] {
  const recoveryKey = createPublicKey(keyOf("recovery A"));
  const { a, b, first } = meeting();
  const spki = spkiOf(createPublicKey(keyOf("identity A")));
  const { block, hash } = collectionOfA().feed;
  const { proof, trashed } = collectionOfA();
  const campaign = campaignOfA();
  const batch = keyed(signBatch(campaign.batch, keyOf("service B")));
  const packed = new PackedEntries(() => SiteIndex.of([]));
  const log = new BatchLog(packed);
  log.add([packBatch(batch, packed)]);
  const firstLink = "0".repeat(32) + batch.hash;
  const lines = [a, b].map(({ record }) => `${record.node_id} ${record.seq} 0\n`).toSorted();
  return [
    hashed("node id of A", "the identity key's SPKI DER", null, spki.toString("base64url"), a.record.node_id),
    hashed(
      "recovery key of A",
      "its SPKI DER; delegations name it as `recovery_key_hash`, with `sha256:` before it",
      null,
      spkiOf(recoveryKey).toString("base64url"),
      recoveryKeyHash(recoveryKey).replace("sha256:", ""),
    ),
    hashed("peer record", "the RFC 8785 form of {record, sig}", a, canonicalJson(a), recordHash(a)),
    hashed(
      "first round",
      "the RFC 8785 form of the first round; a second round is hashed without `challenge` and `proof`",
      first,
      canonicalJson(first),
      firstRoundHash({ ...first, challenge: "abc", proof: "def" }).toString("hex"),
    ),
    hashed(
      "digest of a peer list",
      "a line `node_id seq incarnation` for each record, sorted",
      [a.record.node_id, b.record.node_id],
      lines.join(""),
      peersDigest([b.record, a.record]),
    ),
    hashed("block of the feed of a collection", "its RFC 8785 form", block, canonicalJson(block), hash),
    hashed(
      "block with the cause of a withdrawal",
      "its RFC 8785 form",
      trashed.block,
      canonicalJson(trashed.block),
      trashed.hash,
    ),
    hashed("proof of a holder", "the record's `id`, a space and its node id", proof.input, proof.input, proof.hash),
    hashed("block of seeds", "its text", campaign.block, campaign.block, campaign.hash),
    hashed(
      "batch of a campaign",
      "the RFC 8785 form of `report`",
      batch.signed.report,
      canonicalJson(batch.signed.report),
      batch.hash,
    ),
    hashed(
      "log with that batch",
      "32 zeros and the hash of the batch; its mark is `1-` and the first 32 digits",
      log.mark,
      firstLink,
      createHash("sha256").update(firstLink).digest("hex"),
    ),
    hashed(
      "id of a group",
      "`founder`, `nonce` and `name` with spaces between them; the id is the first 32 digits",
      groupOfA().first.list.id,
      groupOfA().idInput,
      createHash("sha256").update(groupOfA().idInput).digest("hex"),
    ),
  ];
}

function messageVectors(): readonly MessageVector[] {
  const { a, b } = meeting();
  const request = {
    method: "POST",
    url: "https://b.example.org/api/v1/federation/peers?limit=2",
    body: '{"peers":[]}',
    headers: { "content-type": "application/json" },
  };
  const by = { nodeId: a.record.node_id, serviceKey: keyOf("service A") };
  const headers = signRequest(request, b.record.node_id, by, BEGIN_MS, "bm9uY2Utbm9uY2Utbm9u");
  const signed = { ...request, headers };
  const answer = { status: 200, body: '{"peers":[],"cursor":"e:1","more":false}' };
  const answering = { nodeId: b.record.node_id, serviceKey: keyOf("service B") };
  const answered = signResponse({ ...answer, headers: {} }, signed, answering, BEGIN_MS);
  return [
    { name: "a push from A to B", key: "service A", request, headers },
    { name: "B's answer to it", key: "service B", request: signed, answer, headers: answered },
  ];
}

/** Of a file of 100 bytes, all of which are requested in two ranges. */
async function auditVector(): Promise<HashedVector> {
  const file = Buffer.from("0123456789".repeat(10));
  const hash = createHash("sha256").update(file).digest("hex");
  const ranges = [
    { offset: 0, length: 60 },
    { offset: 60, length: 40 },
  ];
  const question = { hash, nonce: "bm9uY2Utbm9uY2Utbm9uY2U", ranges };
  const digest = await auditDigest(question, async ({ start, end }) => Readable.from([file.subarray(start, end + 1)]));
  const text = `${AUDIT_DOMAIN}${question.nonce}${hash}${file.toString()}`;
  return hashed("answer to an audit", "domain, nonce, hash, and the bytes of all ranges", question, text, digest ?? "");
}

const WEB_ADDRESSES = [
  "https://archive.example.org",
  "https://archive.example.org:8443/api/v1/federation",
  "https://example.org/wayback/",
  "https://example.org/wayback/api/v1/federation",
];

const CONTROL_LINES = [
  '{"type":"ping"}',
  '{"type":"call","id":"q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQ"}',
  `{"type":"present","node_id":"${"ab".repeat(32)}"}`,
  `{"type":"absent","node_id":"${"ab".repeat(32)}"}`,
  '{"type":"release"}',
  '{"type":"ping","added":"later"}',
  '{"type":"added-later"}',
  '{"type":"call","id":"../peers"}',
  '{"type":"present"}',
  '["ping"]',
  "",
];

export async function makeVectors(): Promise<Vectors> {
  const keys = KEY_NAMES.map((name) => {
    const publicKey = createPublicKey(keyOf(name));
    const spki = spkiOf(publicKey).toString("base64url");
    return [name, { seed: seedOf(name), spki, node_id: nodeIdOf(publicKey) }] as const;
  });
  return {
    keys: Object.fromEntries(keys),
    signed: signedVectors(),
    hashed: [...hashedVectors(), await auditVector()],
    messages: messageVectors(),
    invitations: invitationVectors(nodeIdOf(createPublicKey(keyOf("identity B")))),
    copy_lists: copyListVectors(),
    tunnels: WEB_ADDRESSES.map((address) => ({ address, url: tunnelUrl(address), inner: innerBaseUrl(address) })),
    lookups: await lookupVectors(),
    unconfirmed: unconfirmedVector(),
    memberships: { ids: [groupOfA().first.list.id] },
    returning: { tag: "1", signed: groupOfA().first, returning: true },
    date_order: dateOrderVector(),
    word_forms_order: wordFormsOrderVector(),
    statuses: memberStatusVectors(),
    copy_names: copyNameVectors(),
    evidence: evidenceVectors(keyOf),
    control: CONTROL_LINES.map((line) => ({ line, result: decodeControlMessage(line) })),
  };
}
