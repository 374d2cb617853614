/**
 * Audits and promises between archives: who may request them, how often, and how false ones are handled.
 *
 * @module-tag system
 */
import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { afterEach, expect, test, vi } from "vitest";
import { auditDigest } from "../../../node/src/protocol/audit.ts";
import { isPromised } from "../../../node/src/protocol/receipt.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { CALLERS, federationApp, storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  eventually,
  PUBLIC,
  type Puller,
  puller,
  serviceKeyOf,
  stopArchives,
  UNRESTRICTED,
} from "../../testkit/components/pulling-archive.ts";

const A = "a".repeat(64);
const B = "b".repeat(64);
const NONCE = "n".repeat(32);
const QUICK = { restMs: 0, pauseMs: 20 };
const TRUSTED = createHash("sha256").update("trusted").digest("hex");

afterEach(stopArchives);

/** An archive that peers can audit, and its address. */
async function audited(collections = PUBLIC as Parameters<typeof puller>[0]["collections"], nodeId = A) {
  const node = await puller({
    address: () => undefined,
    nodeId,
    peers: [],
    policies: [],
    collections: collections ?? PUBLIC,
  });
  const services = { offers: node.sync, comparing: node.sync, vouching: node.sync, partial: node.sync.partial };
  const sync = { isPrivate: () => false, hasStore: true, ...services, sent: { blob: () => {}, bytes: () => {} } };
  const copies = { keeping: node.sync.keeping, hasStore: true, monotonicMs: () => performance.now() };
  const app = await federationApp(node.archive, node.config, sync, copies);
  const post = async (path: string, body: object, headers: Readonly<Record<string, string>> = CALLERS.trusted) => {
    const { statusCode, body: text } = await app.inject({
      method: "POST",
      url: `/api/v1/federation${path}`,
      headers: { ...headers },
      payload: body,
    });
    return { status: statusCode, json: JSON.parse(text) as Record<string, unknown> };
  };
  return { node, app, post, url: await app.listen({ port: 0, host: "127.0.0.1" }) };
}

const sample = sampleFile({ name: "sample", pages: 2 });
const challenge = (ranges = [{ offset: 3, length: 100 }]) => ({ hash: sample.sha256, nonce: NONCE, ranges });

test("a file is proven by a digest of the requested ranges, only to callers who may read it, with a rate limit", async () => {
  const { node, post, app } = await audited([
    { name: "default", access: "Federation", ...UNRESTRICTED },
    { name: "other", access: "Public", ...UNRESTRICTED },
  ]);
  await storeFile(node.archive, "default", sample.bytes);
  const expected = await auditDigest(challenge(), async ({ start, end }) =>
    (async function* () {
      yield sample.bytes.subarray(start, end + 1);
    })(),
  );
  expect(await post("/audit", challenge())).toEqual({ status: 200, json: { digest: expected } });
  expect((await post("/audit", challenge(), CALLERS.anonymous)).status).toBe(401);
  expect((await post("/audit", challenge(), CALLERS.stranger)).json).toMatchObject({ code: "blob-unknown" });
  const beyond = [{ offset: sample.bytes.length, length: 1 }];
  expect((await post("/audit", challenge(beyond))).json).toMatchObject({ code: "range-invalid" });
  expect((await post("/audit", challenge([{ offset: 0, length: 1_000_000 }]))).status).toBe(400);
  // All untrusted peers share one rate limit, whatever their keys.
  const ask = (at: number) => post("/audit", challenge(), { authorization: `ASFP stranger${at}` });
  const answers = await Promise.all(Array.from({ length: 20 }, (_, at) => ask(at)));
  expect(answers.filter(({ status }) => status === 429).length).toBeGreaterThanOrEqual(8);
  expect((await post("/audit", challenge())).status).toBe(200);
  await app.close();
});

test("a promise names its requester, is only for trusted peers, and keeps the file from being freed", async () => {
  const { node, post } = await audited();
  await storeFile(node.archive, "default", sample.bytes);
  const path = `/blob/${sample.sha256}/retain`;
  expect((await post(path, { until_days: 30 }, CALLERS.anonymous)).status).toBe(401);
  expect(await post(path, { until_days: 30 }, CALLERS.stranger)).toMatchObject({
    status: 403,
    json: { code: "trust-too-low", required: "trusted", have: "proven" },
  });
  expect((await post(`/blob/${B}/retain`, { until_days: 30 })).status).toBe(404);
  const { status, json } = await post(path, { until_days: 30 });
  expect(status).toBe(200);
  const asked = { hash: sample.sha256, holder: A, for: TRUSTED, days: 30, nowMs: Date.now() };
  const key = serviceKeyOf(A).publicKey;
  expect(isPromised(json, asked, key)).toBe(true);
  expect(isPromised(json, { ...asked, for: B }, key)).toBe(false);
  expect(isPromised(json, { ...asked, days: 31 }, key)).toBe(false);
  expect(isPromised(json, asked, serviceKeyOf(B).publicKey)).toBe(false);
  const freeing = node.sync.keeping.free("default", sample.sha256, AbortSignal.timeout(10_000));
  await expect(freeing).rejects.toMatchObject({ code: "PROMISED" });
});

async function auditor(address: string): Promise<Puller> {
  const options = { address: () => address, nodeId: B, peers: [A], policies: [], auditPace: QUICK };
  const beforeSync = async (archive: Puller["archive"]) => void (await storeFile(archive, "default", sample.bytes));
  return puller({ ...options, beforeSync });
}

test("a peer with the file passes audits; one with a different copy fails and can read why", async () => {
  const { node, url } = await audited();
  await storeFile(node.archive, "default", sample.bytes);
  const { sync, registry } = await auditor(url);
  await eventually("some audits", () => sync.keeping.findings(A).passed >= 3);
  // Like an earlier version, which does not verify what it reads.
  vi.spyOn(node.archive.services.contents, "read").mockImplementation(async (_collection, _hash, range) =>
    Readable.from([Buffer.alloc(sample.bytes.length, 7).subarray(range?.start, range && range.end + 1)]),
  );
  await eventually("the fault", () => sync.keeping.findings(A).faults.length > 0);
  expect(sync.keeping.findings(A)).toMatchObject({ passed: 0, faults: [{ hash: sample.sha256, outcome: "wrong" }] });
  expect(await registry.metrics()).toMatch(/archivestream_peer_audits_total\{outcome="wrong"\} [1-9]/);
});

test("no peer is blamed when this node's own copy is damaged", async () => {
  const { node, url } = await audited();
  await storeFile(node.archive, "default", sample.bytes);
  const { archive, sync, registry } = await auditor(url);
  await eventually("an audit", () => sync.keeping.findings(A).passed >= 1);
  await writeFile(archive.services.stored.pathOf(sample.sha256), Buffer.alloc(sample.bytes.length, 7));
  const unclear = /archivestream_peer_audits_total\{outcome="unclear"\} [1-9]/;
  await eventually("an unclear audit", async () => unclear.test(await registry.metrics()));
  expect(sync.keeping.findings(A).faults).toEqual([]);
});

test("a copy that was made while another node was down is released when that node returns", async () => {
  const first = await audited(PUBLIC, A);
  const second = await audited(PUBLIC, B);
  for (const { node } of [first, second]) await storeFile(node.archive, "default", sample.bytes);
  let isBack = false;
  const site = (nodeId: string) => ({ nodeId, freeBytes: 1_000, group: nodeId });
  const replication = { minCopies: 2, targetCopies: 2, maxCopies: 2 };
  const { archive } = await puller({
    address: (nodeId) => (nodeId === A ? first : second).url,
    peers: [A, B],
    nodeId: TRUSTED,
    session: "",
    policies: [{ name: "counting", intervalSeconds: 1, replication }],
    sites: {
      own: async () => site(TRUSTED),
      of: (nodeId) => ({ ...site(nodeId), answers: nodeId === A || isBack, isTrusted: true }),
    },
  });
  const isHere = async () =>
    (await archive.services.holdings.heldOf("default", [sample.sha256], AbortSignal.timeout(10_000))).size > 0;
  await eventually("a replacement for the unavailable copy", isHere);
  isBack = true;
  await eventually("it to go", async () => !(await isHere()));
});

test("a file with a withdrawn page is not audited by a peer that may not download it", async () => {
  const { node, post } = await audited();
  await storeFile(node.archive, "default", sample.bytes);
  await node.archive.services.withdrawnPages.withdraw(
    "default",
    { address: sample.urls[0] ?? "", reason: "asked", tellReaders: false },
    "",
  );
  expect((await post("/audit", challenge([{ offset: 0, length: 1 }]))).status).toBe(403);
});

test("a file that was placed elsewhere is copied when one of its copies becomes unreliable", async () => {
  const [first, second] = [await audited(PUBLIC, A), await audited(PUBLIC, B)];
  for (const { node } of [first, second]) await storeFile(node.archive, "default", sample.bytes);
  const unreliable = new Set<string>();
  const { archive, sync } = await puller({
    address: (nodeId) => (nodeId === A ? first : second).url,
    peers: [A, B],
    nodeId: TRUSTED,
    session: "",
    policies: [{ name: "counting", intervalSeconds: 1, replication: { minCopies: 2, targetCopies: 2, maxCopies: 2 } }],
    evidence: () => ({
      of: async () => new Map([[sample.sha256, { verified: new Set([A]), unreliable }]]),
      record: async () => {},
      revision: () => unreliable.size,
    }),
  });
  const isPlaced = (line: object) => JSON.stringify(line).includes("placed-elsewhere");
  await eventually("the placement", async () => (await sync.list()).filter(isPlaced).length === 2);
  unreliable.add(B);
  const signal = new AbortController().signal;
  await eventually("a replacement", () => archive.services.blobs.blob("default", sample.sha256, signal));
  await expect(sync.keeping.free("default", sample.sha256, signal)).rejects.toThrow("it has failed audits");
});
