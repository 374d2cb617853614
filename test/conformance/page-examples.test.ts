/** This program accepts the example messages in the protocol reference, and their signatures and digests are correct. */
import { createPublicKey, hash } from "node:crypto";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { expect, test } from "vitest";
import { recoveryKeyHash } from "../../node/src/contract/identity/delegation.ts";
import { isRecoverySigned, type SignedRecovery } from "../../node/src/contract/identity/recovery.ts";
import { flawOfSuccession, type SignedSuccession } from "../../node/src/contract/identity/succession.ts";
import {
  AuditFindingsSchema,
  AuditRequestSchema,
  AuditResponseSchema,
  auditDigest,
} from "../../node/src/protocol/audit.ts";
import { readAvailability } from "../../node/src/protocol/availability.ts";
import { type BatchedFile, BlobBatchRequestSchema, readFrames } from "../../node/src/protocol/blob-batch.ts";
import { CaptureListSchema } from "../../node/src/protocol/capture-messages.ts";
import {
  AcceptedSchema,
  DocumentHandshakeSchema,
  FirstResponseSchema,
  FirstRoundSchema,
  SecondRoundSchema,
  verifyInitiatorProof,
  verifyResponderProof,
} from "../../node/src/protocol/handshake.ts";
import { requestSigner, verifyResponse } from "../../node/src/protocol/message-signature.ts";
import { checkPeerRecord, recordHash, type SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { PeersPageSchema, PeersPushSchema, peersDigest } from "../../node/src/protocol/peers-page.ts";
import { readPieceList } from "../../node/src/protocol/piece-list.ts";
import { ProbeRequestSchema, ProbeResponseSchema } from "../../node/src/protocol/probe.ts";
import { ProfileSchema, readProfile } from "../../node/src/protocol/profile.ts";
import { isPromised, RetainRequestSchema } from "../../node/src/protocol/receipt.ts";
import { parseRanges } from "../../node/src/protocol/reconcile-message.ts";
import { isRevocationSigned, type SignedRevocation } from "../../node/src/protocol/revocation.ts";
import { SearchRequestSchema, SearchResponseSchema } from "../../node/src/protocol/search-messages.ts";
import { SharedCrawlSchema } from "../../node/src/protocol/shared-crawl.ts";
import { isSuspicionSigned, type SignedSuspicion } from "../../node/src/protocol/suspicion.ts";
import {
  ChangesResponseSchema,
  CollectionsResponseSchema,
  SyncRequestSchema,
} from "../../node/src/protocol/sync-messages.ts";
import { composedExamples } from "./composed-examples.ts";
import { messagesOf, parseExample, readExamples, signatureBase } from "./page-examples.ts";
import { A, B, FILE } from "./vector-nodes.ts";
import { keyOf } from "./vectors.ts";

const examples = readExamples();
const HASH = hash("sha256", FILE);

const json = (name: string): unknown => parseExample(examples.get(name) ?? "", examples);
const exchange = (name: string) => messagesOf(examples.get(name) ?? "");
const bodiesOf = (name: string) => exchange(name).map(({ body }) => parseExample(body || "null", examples));
const bytesOf = (hex: string) => Buffer.from(hex.replaceAll("\n", ""), "hex");
const records = { A: json("record-of-a") as SignedPeerRecord, B: json("record-of-b") as SignedPeerRecord };
const keys = { A: createPublicKey(A.serviceKey), B: createPublicKey(B.serviceKey) };

/** Bodies of requests and responses. `null`: no body. */
const MESSAGES: Readonly<Record<string, readonly [TSchema | null, TSchema]>> = {
  "first-round": [FirstRoundSchema, FirstResponseSchema],
  "second-round": [SecondRoundSchema, AcceptedSchema],
  "peer-list": [null, PeersPageSchema],
  push: [PeersPushSchema, PeersPageSchema],
  probe: [ProbeRequestSchema, ProbeResponseSchema],
  collections: [null, CollectionsResponseSchema],
  changes: [null, ChangesResponseSchema],
  "short-search": [SearchRequestSchema, SearchResponseSchema],
  search: [SearchRequestSchema, SearchResponseSchema],
  summary: [null, ProfileSchema],
  "capture-list": [null, CaptureListSchema],
  audit: [AuditRequestSchema, AuditResponseSchema],
  "audit-findings": [null, AuditFindingsSchema],
};

test.each(Object.entries(MESSAGES))("%s has bodies that this program accepts", (name, schemas) => {
  for (const [at, body] of bodiesOf(name).entries()) {
    const schema = schemas[at];
    if (schema) expect([...Value.Errors(schema, body)]).toEqual([]);
    else expect(body).toBeNull();
  }
});

test.each(["A", "B"] as const)("the record of %s is valid", (name) => {
  const checked = checkPeerRecord(records[name], records[name].record.issued_at);
  expect("refused" in checked ? checked.refused : checked.record.node_id).toBe({ A, B }[name].nodeId);
});

test("both sides of the handshake prove their keys over transcripts that follow from the messages", () => {
  const [[first, answer], [second]] = [bodiesOf("first-round"), bodiesOf("second-round")] as [
    [Record<string, unknown>, Record<string, string>],
    [Record<string, string>],
  ];
  expect(second).toEqual({ ...first, challenge: answer["challenge"], proof: second["proof"] });
  const ofAnswerer = json("transcript-of-answerer") as Parameters<typeof verifyResponderProof>[0];
  const ofCaller = json("transcript-of-caller") as Parameters<typeof verifyInitiatorProof>[0];
  const { nonce, ...meeting } = ofAnswerer;
  expect(meeting).toMatchObject({ from: A.nodeId, to: B.nodeId, record: recordHash(records.B) });
  expect(nonce).toBe(first["nonce"]);
  expect(ofCaller).toEqual({ ...meeting, challenge: answer["challenge"], record: recordHash(records.A) });
  expect(verifyResponderProof(ofAnswerer, answer["proof"] ?? "", keys.B)).toBe(true);
  expect(verifyInitiatorProof(ofCaller, second["proof"] ?? "", keys.A)).toBe(true);
});

test("a handshake in the short form is refused by a node in Private mode", () => {
  const [request] = bodiesOf("short-handshake");
  const [, answer] = exchange("short-handshake");
  expect(Value.Check(DocumentHandshakeSchema, request)).toBe(true);
  expect(answer.head).toContain("403");
});

test("statements are signed", () => {
  expect(flawOfSuccession(json("succession") as SignedSuccession)).toBeUndefined();
  const recoveryHash = recoveryKeyHash(createPublicKey(keyOf("recovery A")));
  expect(isRecoverySigned(json("recovery") as SignedRecovery, recoveryHash)).toBe(true);
  expect(isRevocationSigned(json("revocation") as SignedRevocation)).toBe(true);
  expect(isSuspicionSigned(json("suspicion") as SignedSuspicion, keys.A)).toBe(true);
});

test("the digest of a peer list is that of its records", () => {
  const [, page] = bodiesOf("peer-list") as [null, { readonly digest: string }];
  expect(page.digest).toBe(peersDigest([records.A.record, records.B.record]));
});

test("a signed call and its response verify, and cover the lines that the page shows", async () => {
  const [asked, answered] = exchange("signed-call");
  const url = `https://${asked.headers["host"]}${asked.head.split(" ")[1]}`;
  const request = { method: "POST", url, headers: asked.headers };
  const signer = await requestSigner(request, (nodeId) => (nodeId === A.nodeId ? keys.A : undefined));
  expect(signer.nodeId).toBe(A.nodeId);
  const body = Buffer.from(`${JSON.stringify(JSON.parse(answered.body))}\n`);
  await verifyResponse({ status: 200, headers: answered.headers, body }, request, keys.B);
  const target = { "@method": "POST", "@authority": asked.headers["host"] ?? "", "@path": new URL(url).pathname };
  expect(examples.get("signature-base-of-request")).toBe(signatureBase({ ...target, "@query": "?", ...asked.headers }));
  const ofRequest = {
    "@method;req": "POST",
    "@path;req": target["@path"],
    "signature;req": asked.headers["signature"] ?? "",
  };
  expect(examples.get("signature-base-of-answer")).toBe(
    signatureBase({ "@status": "200", ...ofRequest, ...answered.headers }),
  );
});

test("an announcement is answered with the file that is missing", () => {
  const [request, answer] = bodiesOf("offer") as [{ readonly have: readonly string[] }, { readonly want: unknown }];
  expect(Value.Check(SyncRequestSchema, request)).toBe(true);
  expect(answer.want).toEqual(request.have.filter((file) => file !== HASH));
});

test("a comparison with an empty collection returns all ids", () => {
  const [question, answer] = exchange("comparison").map(({ body }) => parseRanges(bytesOf(body)));
  expect(question).toMatchObject([{ kind: "ids", ids: { length: 0 } }]);
  expect(answer?.map((range) => (range.kind === "ids" ? Buffer.from(range.ids).toString("hex") : ""))).toEqual([HASH]);
});

test("the example file is the one that is sent in parts and in a batch", async () => {
  expect(`${examples.get("example-file")}\n`.replaceAll("\n", "\r\n")).toBe(FILE.toString());
  const [{ headers }, part] = exchange("file-range");
  expect(FILE.subarray(Number(/\d+/.exec(headers["range"] ?? "")?.[0]))).toEqual(bytesOf(part.body));
  const [asked, batch] = exchange("many-files");
  const request = JSON.parse(asked.body) as { readonly hashes: readonly string[] };
  expect(Value.Check(BlobBatchRequestSchema, request)).toBe(true);
  const files: BatchedFile[] = [];
  for await (const file of readFrames(chunksOf(bytesOf(batch.body)))) files.push(file);
  expect(files.map((file) => file.hash)).toEqual(request.hashes);
  expect(files.map(({ bytes }) => bytes && Buffer.from(bytes))).toEqual([undefined, FILE]);
});

test("piece list, audit and promise are about that file", async () => {
  const [, list] = bodiesOf("piece-list");
  expect(readPieceList(list, { hash: HASH, voucher: B.nodeId }, keys.B)?.size).toBe(FILE.length);
  const [question, answer] = bodiesOf("audit") as [Parameters<typeof auditDigest>[0], { readonly digest: string }];
  const read = ({ start, end }: { readonly start: number; readonly end: number }) =>
    Promise.resolve(chunksOf(FILE.subarray(start, end + 1)));
  expect(answer.digest).toBe(await auditDigest(question, read));
  const [asked, promise] = bodiesOf("promise") as [{ readonly until_days: number }, { receipt: { at: number } }];
  expect(Value.Check(RetainRequestSchema, asked)).toBe(true);
  const of = { hash: HASH, holder: B.nodeId, for: A.nodeId, days: asked.until_days, nowMs: promise.receipt.at };
  expect(isPromised(promise, of, keys.B)).toBe(true);
});

test("pieces of an incomplete file, and progress of a crawl", () => {
  const availability = json("availability") as { readonly size: number };
  expect(readAvailability(availability, availability.size)?.join("")).toBe("11111000110000000000");
  expect(Value.Check(SharedCrawlSchema, json("crawl"))).toBe(true);
});

test("a summary recognises what the node holds", () => {
  const [, summary] = bodiesOf("summary") as [null, { readonly terms: { readonly analyzer: string } }];
  const profile = readProfile(summary, summary.terms.analyzer);
  expect(profile?.hosts?.has("example.org")).toBe(true);
  expect(profile?.pages?.has("org,example)/archives")).toBe(true);
  expect(profile?.terms?.has("archiv")).toBe(true);
  expect(profile?.terms?.has("castle")).toBe(false);
});

test("URL keys, index terms and scores are those that this program computes", () => {
  const computed = composedExamples(records, HASH);
  for (const [name, text] of computed) expect(examples.get(name), name).toBe(text);
});

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(bytes);
}
