/**
 * The limits of a policy's transfers, and of concurrent transfers to one peer.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { get, type IncomingMessage, type ServerResponse } from "node:http";
import { promisify } from "node:util";
import { afterEach, expect, test } from "vitest";
import type { PolicyEntry } from "../../../node/src/contract/documents/documents.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { CALLERS, storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  eventually,
  holder,
  missingFor,
  puller,
  scriptedServer,
  sendJson,
  serveToPeers,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

const FILES = 12;
const POLICY = { name: "copies", intervalSeconds: 3_600 };
const MINUTE_MS = 60_000;
/** Connection timeout, instead of two minutes. */
const IDLE_MS = 1_000;
const WRONG = "0".repeat(64);

afterEach(stopArchives);

/** Lists files, and starts to send them only when the given number are requested concurrently. */
async function reluctant(atOnce: number) {
  const files = new Map(
    Array.from({ length: FILES }, (_, at) => sampleFile({ name: `file ${at}`, pages: 1 })).map((file) => [
      file.sha256,
      file,
    ]),
  );
  const items = [...files.values()].map(({ sha256: hash, bytes }, at) => ({
    seq: at + 1,
    op: "have",
    hash,
    size: bytes.length,
    t: 0,
    media: "application/gzip",
  }));
  const waiting = new Set<() => void>();
  let running = 0;
  let most = 0;
  const send = (hash: string, response: ServerResponse) => {
    running += 1;
    most = Math.max(most, running);
    response.on("close", () => {
      running -= 1;
    });
    waiting.add(() => response.writeHead(200).end(files.get(hash)?.bytes));
    if (most < atOnce) return;
    for (const go of waiting) go();
    waiting.clear();
  };
  const url = await scriptedServer((path, response) => {
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/blob/")) send(path.slice("/blob/".length), response);
    else sendJson(response, { epoch: "e", items, next: `e:${FILES}`, more: false });
  });
  return { url, most: () => most };
}

test.each([
  ["as set by the policy", { maxTransfers: 2 }, 2],
  ["six by default", {}, 6],
  ["never more than eight of one peer", { maxTransfers: 64 }, 8],
])("concurrent files: %s", async (_, limits, atOnce) => {
  const peer = await reluctant(atOnce);
  const b = await puller({ address: () => peer.url, policies: [{ ...POLICY, ...limits }] });
  await untilPolicyLine(b, ({ held }) => held === FILES);
  expect(peer.most()).toBe(atOnce);
});

/** A node with a file that is larger than the buffers between two sockets. */
async function largeHolder() {
  const a = await holder();
  const { bytes, sha256 } = sampleFile({ name: "large", pages: 1, padding: randomBytes(24 * 1024 ** 2) });
  await storeFile(a.archive, "default", bytes);
  /** The response is not read yet. */
  const ask = async (headers: Record<string, string> = CALLERS.trusted): Promise<IncomingMessage> => {
    const request = get(`${a.url}/api/v1/federation/blob/${sha256}`, { headers, agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return response;
  };
  return { server: a.app.server, sha256, ask };
}

test("a trusted peer that is stalled by its own bandwidth limit keeps its connection", async () => {
  const { server, sha256, ask } = await largeHolder();
  server.setTimeout(IDLE_MS);
  const waiting = await ask();
  // It starts later, so that the first one's timeout has also passed when it is cut.
  const anonymous = await ask(CALLERS.anonymous);
  anonymous.on("error", () => undefined);
  const connections = promisify(server.getConnections.bind(server));
  await eventually("the unknown peer's disconnection", async () => (await connections()) === 1);
  expect(sha256Of(Buffer.concat(await waiting.toArray()))).toBe(sha256);
});

test("a holder serves one peer eight files concurrently, and the ninth when one of them finishes", async () => {
  const { ask } = await largeHolder();
  const open = await Promise.all(Array.from({ length: 8 }, () => ask()));
  expect(open.map(({ statusCode }) => statusCode)).toEqual(Array.from({ length: 8 }, () => 200));
  const ninth = await ask();
  expect([ninth.statusCode, ninth.headers["retry-after"]]).toEqual([503, "2"]);
  open[0]?.destroy();
  await eventually("a place", async () => {
    const next = await ask();
    next.destroy();
    return next.statusCode === 200;
  });
  for (const one of open) one.destroy();
});

test("outside its windows a policy knows what is missing, and fetches nothing", async () => {
  const a = await holder();
  await storeFile(a.archive, "default", sampleFile({ name: "later", pages: 1 }).bytes);
  const clock = (aheadMs: number) => new Date(Date.now() + aheadMs).toISOString().slice(11, 16);
  const windows = [{ start: clock(120 * MINUTE_MS), end: clock(180 * MINUTE_MS) }];
  const b = await puller({ address: () => a.url, policies: [{ ...POLICY, windows }] });
  expect(await untilPolicyLine(b, missingFor("window-closed"))).toMatchObject({ wanted: 1, held: 0 });
  expect(b.sync.policies().policies[0]?.targets).toMatchObject([{ state: "Incomplete", reason: "window-closed" }]);
  expect(b.calls.made.filter((call) => call.startsWith("GET /blob"))).toEqual([]);
});

test("a run that reaches its deadline stops, reports it, and keeps what it fetched", async () => {
  const { bytes, sha256: hash } = sampleFile({ name: "slow", pages: 1, padding: randomBytes(2 * 1024 ** 2) });
  const url = await scriptedServer((path, response) => {
    const items = [{ seq: 1, op: "have", hash, size: bytes.length, t: 0, media: "application/gzip" }];
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/blob/")) response.writeHead(200).write(bytes.subarray(0, 1024 ** 2));
    else sendJson(response, { epoch: "e", items, next: "e:1", more: false });
  });
  const b = await puller({ address: () => url, policies: [{ ...POLICY, deadlineSeconds: 2 }] });
  await untilPolicyLine(b, missingFor("deadline"));
  expect(b.sync.policies().policies[0]?.targets).toMatchObject([{ state: "Failed", reason: "deadline" }]);
});

/** Stores a mebibyte of each name. @returns their bytes */
async function stored(archive: Archive, names: readonly string[]): Promise<number> {
  const files = names.map((name) => sampleFile({ name, pages: 1, padding: randomBytes(1024 ** 2) }));
  for (const { bytes } of files) await storeFile(archive, "default", bytes);
  return files.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

/** The duration of these bytes at 1 MiB/s, allowing for a burst of a quarter of a second. */
const leastMs = (bytes: number) => (bytes / 1024 ** 2) * 1_000 * 0.9 - 250;

test("the transfers of a policy together stay within its bandwidth limit", async () => {
  const a = await holder();
  const total = await stored(a.archive, ["one", "two"]);
  const begun = performance.now();
  const b = await puller({ address: () => a.url, policies: [{ ...POLICY, maxBytesPerSecond: 1024 ** 2 }] });
  await untilPolicyLine(b, ({ held }) => held === 2);
  expect(performance.now() - begun).toBeGreaterThan(leastMs(total));
});

test("all policies together stay within the node's limit", async () => {
  const a = await holder();
  const total = await stored(a.archive, ["one", "two"]);
  const begun = performance.now();
  const speeds = { replication: { maxBytesPerSecond: 1024 ** 2 } };
  const b = await puller({ address: () => a.url, policies: [POLICY], speeds });
  await untilPolicyLine(b, ({ held }) => held === 2);
  expect(performance.now() - begun).toBeGreaterThan(leastMs(total));
});

test("all peers together download no faster than a node's serving limit, on any route", async () => {
  const speeds = { serve: { maxBytesPerSecond: 1024 ** 2 } };
  const a = await puller({ address: () => undefined, policies: [], speeds });
  const total = await stored(a.archive, ["one", "two"]);
  const { url } = await serveToPeers(a);
  const begun = performance.now();
  const readers = ["first", "second"].map((session) => puller({ address: () => url, session, policies: [POLICY] }));
  for (const reader of await Promise.all(readers)) await untilPolicyLine(reader, ({ held }) => held === 2);
  expect(performance.now() - begun).toBeGreaterThan(leastMs(2 * total));
});

test("a policy that accepts only sound files fetches an unsound one once, and stores it when the policy accepts all", async () => {
  const a = await holder();
  const block = "HTTP/1.1 200 OK\r\n\r\nchanged";
  const record = [
    "WARC/1.1",
    "WARC-Type: response",
    "WARC-Target-URI: http://example.org/",
    "WARC-Date: 2026-01-02T03:04:05Z",
    "WARC-Record-ID: <urn:uuid:00000000-0000-4000-8000-000000000001>",
    `WARC-Block-Digest: sha256:${WRONG}`,
    "Content-Type: application/http;msgtype=response",
    `Content-Length: ${block.length}`,
  ];
  await storeFile(a.archive, "default", Buffer.from(`${record.join("\r\n")}\r\n\r\n${block}\r\n\r\n`));
  const policies: PolicyEntry[] = [{ ...POLICY, intervalSeconds: 1, onlySound: true }];
  const first = await puller({ address: () => a.url, policies });
  await untilPolicyLine(first, missingFor("unsound"));
  expect(first.sync.policies().policies[0]?.targets).toMatchObject([{ state: "Incomplete", reason: "unsound" }]);
  const second = await first.again();
  await eventually("two looks after a restart", () => second.calls.made.length >= 4);
  expect(second.calls.made.filter((call) => call.startsWith("GET /blob"))).toEqual([]);
  policies[0] = POLICY;
  await untilPolicyLine(await second.again(), ({ held }) => held === 1);
});

test("a policy that has used its daily quota starts no other file, even after a restart", async () => {
  const a = await holder();
  for (const name of ["one", "two"]) await storeFile(a.archive, "default", sampleFile({ name, pages: 1 }).bytes);
  const policies = [{ ...POLICY, maxTransfers: 1, maxBytesPerDay: 1, sameName: "KeepLocal" as const }];
  const b = await puller({ address: () => a.url, policies });
  await untilPolicyLine(b, (one) => one.held === 1 && missingFor("quota")(one));
  expect(b.sync.policies().policies[0]?.targets).toMatchObject([{ state: "Incomplete", reason: "quota" }]);
  expect(await b.registry.metrics()).toContain('archivestream_sync_missing_files{reason="quota"} 1');
  const later = await b.again();
  expect(await untilPolicyLine(later, missingFor("quota"))).toMatchObject({ wanted: 2, held: 1 });
  expect(later.calls.made.filter((call) => call.startsWith("GET /blob"))).toEqual([]);
});
