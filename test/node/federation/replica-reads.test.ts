/**
 * Read replicas answer the searches and capture requests of peers, but only as the primary would.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { DOCUMENT_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  answeredBy,
  fallbacksOf,
  PEER_READ_KINDS,
  PEER_READS,
  type PeerReadKind,
} from "../../testkit/federation/peer-reads.ts";
import { type ThrottlingProxy, throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { membersWithBucket } from "../../testkit/nodes/members-with-bucket.ts";
import { nginx } from "../../testkit/servers/nginx.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** Slower than the rate limit of searches. */
const SOON = { deadlineMs: 120_000, everyMs: 50 };
const OPEN = { name: "default", access: "Public", embargoSeconds: 0, exclude: [] } as const;
const COLLECTIONS = [OPEN, { ...OPEN, name: "partners", access: "Federation" }] as const;
const fileOf = (name: string) => sampleFile({ name, pages: 1 });
const [kept, forPartners] = [fileOf("kept"), fileOf("partners")];
const cleanUp = new AsyncDisposableStack();
const ofPrimaryAlone = new Map<PeerReadKind, string>();
let primary: ArchiveNodeProcess;
let replica: ArchiveNodeProcess;
let peer: ArchiveNodeProcess;
let api: NodeArchive;
/** The replica follows the journal through it. */
let journalLink: ThrottlingProxy;
let configFile: string;
let trustFile: string;

const portOf = (url = "") => Number(new URL(url).port);
const openJournalLink = (port = 0) => throttlingProxy(() => portOf(primary.url), 1e9, port);

/** Each call must name more peers than the one before, because their number is the document's sequence. */
async function trust(...peers: readonly ArchiveNodeProcess[]): Promise<void> {
  const entries = peers.map(({ nodeId }) => ({ nodeID: nodeId, pins: [] }));
  const content = { node: "library", mode: "Private", require: "Key", entries, revoked: [] };
  const issued = { sequence: peers.length, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(content) };
  await writeFile(trustFile, JSON.stringify({ ...content, ...issued }));
}

beforeAll(async () => {
  const members = cleanUp.use(await archiveMembers(2));
  ({ configFile } = members);
  const config = { ...(JSON.parse(await readFile(configFile, "utf8")) as NodeConfig), collections: COLLECTIONS };
  await writeFile(configFile, JSON.stringify(config));
  peer = cleanUp.use(await startArchiveNode());
  trustFile = join(members.federation, "../trust", DOCUMENT_FILES.trust);
  await trust(peer);
  const start = async (number: number, url: string | undefined, file: string) => {
    const place = { dataDir: members.places[number]?.dataDir ?? "", port: portOf(url), args: ["--config", file] };
    const env = { ARCHIVE_MEMBER: `library-${number}` };
    return cleanUp.use(await startArchiveNode({ ...place, env, metrics: true, web: true }));
  };
  {
    await using first = await members.startNewPrimary();
    await using ofFirst = new NodeArchive(first);
    await ofFirst.upload(forPartners.bytes, "partners");
    await ofFirst.upload(kept.bytes);
  }
  primary = await start(0, config.primary?.url, configFile);
  api = cleanUp.use(new NodeArchive(primary));
  await api.searchable(kept.sha256);
  for (const kind of PEER_READ_KINDS) ofPrimaryAlone.set(kind, await read(kind, kept));
  journalLink = await openJournalLink();
  cleanUp.defer(() => journalLink[Symbol.asyncDispose]());
  const throughLink = { ...config.primary, url: `https://127.0.0.1:${journalLink.port}` };
  await writeFile(`${configFile}.1.json`, JSON.stringify({ ...config, primary: throughLink }));
  replica = await start(1, config.primary?.replicas?.[0], `${configFile}.1.json`);
}, 300_000);

afterAll(() => cleanUp.disposeAsync());

/** The media type and the body, without the duration. */
async function read(kind: PeerReadKind, { word, urls }: SampleFile, at = api): Promise<string> {
  const { status, headers, text } = await PEER_READS[kind](at, { query: word, url: urls[0] ?? "" });
  expect(status, text).toBe(200);
  return `${String(headers["content-type"])} ${text.replace(/"took_ms":\d+/, "")}`;
}

/** Repeats a request until the counter rises, and returns all responses. */
async function untilCounted(count: () => Promise<number>, request: () => Promise<string>): Promise<readonly string[]> {
  const before = await count();
  const responses: string[] = [];
  const failures: unknown[] = [];
  const isCounted = async () => {
    await request().then(
      (text) => responses.push(text),
      (error: unknown) => failures.push(error),
    );
    return failures.length > 0 || (await count()) > before;
  };
  await waitUntil("the counter to rise", isCounted, SOON);
  expect(failures).toEqual([]);
  return responses;
}

async function fromReplica(kind: PeerReadKind, request: () => Promise<string>, member = replica): Promise<string> {
  return (await untilCounted(() => answeredBy(member, kind), request)).at(-1) ?? "";
}

/** Checks each response until the primary has had to step in. */
async function expectFallback(reason: string, kind: PeerReadKind, file: SampleFile, isShown: boolean): Promise<void> {
  const count = () => fallbacksOf(primary, reason);
  for (const text of await untilCounted(count, () => read(kind, file))) {
    expect(text.includes(file.urls[0] ?? ""), text).toBe(isShown);
  }
}

test.each(PEER_READ_KINDS)("the replica's response to the request %s is that of the primary", async (kind) => {
  expect(ofPrimaryAlone.get(kind)).toContain(kept.urls[0]);
  expect(await fromReplica(kind, () => read(kind, kept))).toBe(ofPrimaryAlone.get(kind));
  expect(await fromReplica(kind, () => read(kind, forPartners))).not.toContain(forPartners.urls[0]);
});

test("the primary admits callers and reports invalid queries, and the token alone opens no reads at the replica", async () => {
  await using anonymous = nodeClient(primary.url, { ca: primary.caPem });
  expect((await anonymous.call(`${FEDERATION_PATH}/captures?url=${kept.urls[0]}`)).status).toBe(401);
  await fromReplica("search", () => read("search", kept));
  const range = { collection: "partners", key_from: "", key_to: "~", limit: 1 };
  expect((await api.send("POST", `${FEDERATION_PATH}/read/index`, range)).json).toMatchObject({
    code: "collection-unknown",
  });
  const failed = await fallbacksOf(primary, "failed");
  expect((await PEER_READS.search(api, { query: "a*", url: "" })).json).toMatchObject({ code: "bad-query" });
  expect(await fallbacksOf(primary, "failed")).toBe(failed);
  await using ofReplica = new NodeArchive(replica);
  expect((await ofReplica.send("POST", `${MEMBER_PATHS.reads}/search`, {})).status).toBe(401);
});

async function expectAnswersUntilBlocked(node: ArchiveNodeProcess, url: string): Promise<void> {
  await addPeer(node, { url, nodeId: primary.nodeId });
  await using ofPeer = new NodeArchive(node);
  let sent = 0;
  // Each query differs, because the peer caches responses.
  const search = async () =>
    (await ofPeer.get(`/api/v1/search?q=${forPartners.word}+-no${sent++}&timeout_ms=10000`)).text;
  const isFound = async () => (await fromReplica("search", search)).includes(forPartners.urls[0] ?? "");
  await waitUntil("the page for partners", isFound, SOON);
  const blocked = await runCommandInProcess("peer", "block", node.nodeId, "--data", primary.dataDir);
  expect(blocked).toMatchObject({ exitCode: 0 });
  expect(await search()).not.toContain(forPartners.urls[0]);
}

test("the replica answers a peer of the last release until it is blocked", { tags: "system" }, async () => {
  await using released = await startArchiveNode({ program: await releasedProgram(LAST_RELEASE) });
  await trust(peer, released);
  const isTrusted = async () =>
    (await runCommandInProcess("peer", "list", "--json", "--data", primary.dataDir)).stdout.includes(released.nodeId);
  await waitUntil("the primary to trust the peer", isTrusted, SOON);
  await expectAnswersUntilBlocked(released, primary.url);
});

test("the replica answers a peer in a tunnel until it is blocked", async () => {
  await using balancer = await nginx({ upstream: replica.webUrl ?? "" });
  await expectAnswersUntilBlocked(peer, balancer.url);
});

test.each([
  ["file", (file: SampleFile) => api.withdraw(file.sha256)],
  [
    "page",
    ({ urls }: SampleFile) =>
      api.send("POST", "/api/v1/collections/default/withdrawn-pages", { address: urls[0], reason: "personal data" }),
  ],
])("a replica that missed the withdrawal of a %s answers nothing until it has caught up", async (name, withdraw) => {
  const file = fileOf(name);
  await api.upload(file.bytes);
  await api.searchable(file.sha256);
  expect(await fromReplica("search", () => read("search", file))).toContain(file.urls[0]);
  await journalLink[Symbol.asyncDispose]();
  expect((await withdraw(file)).status).toBeLessThan(300);
  for (const kind of PEER_READ_KINDS) await expectFallback("behind", kind, file, false);
  journalLink = await openJournalLink(journalLink.port);
  expect(await fromReplica("search", () => read("search", file))).not.toContain(file.urls[0]);
});

test("counts are complete while the replica copies and indexes a new file", async () => {
  const file = sampleFile({ name: "large", pages: 500 });
  await journalLink[Symbol.asyncDispose]();
  await api.upload(file.bytes);
  await api.searchable(file.sha256);
  journalLink = await openJournalLink(journalLink.port);
  const count = () => answeredBy(replica, "search");
  for (const text of await untilCounted(count, () => read("search", file))) {
    expect(text).toContain('"total":{"value":500,"relation":"eq"}');
  }
});

test("a replica whose configuration lacks an embargo answers nothing", async () => {
  const before = await readFile(configFile, "utf8");
  const collections = [{ ...OPEN, embargoSeconds: 50 * 365 * 86_400 }, COLLECTIONS[1]];
  await writeFile(configFile, JSON.stringify({ ...JSON.parse(before), collections }));
  const captures = async () => (await api.cdx(kept.urls[0] ?? "")).length;
  await waitUntil("the embargo", async () => (await captures()) === 0, SOON);
  for (const kind of PEER_READ_KINDS) await expectFallback("behind", kind, kept, false);
  await writeFile(configFile, before);
  await waitUntil("the end of the embargo", async () => (await captures()) === 1, SOON);
});

test("no request fails when the replica hangs or dies", async () => {
  const fallbacks = async () => (await fallbacksOf(primary, "slow")) + (await fallbacksOf(primary, "failed"));
  const isInUse = async () => {
    const before = await fallbacks();
    await fromReplica("search", () => read("search", kept));
    return (await fallbacks()) === before;
  };
  await waitUntil("the replica to be in use", isInUse, SOON);
  process.kill(replica.pid, "SIGSTOP");
  try {
    await expectFallback("slow", "lookup", kept, true);
    for (const kind of PEER_READ_KINDS.toReversed()) expect(await read(kind, kept)).toContain(kept.urls[0]);
  } finally {
    process.kill(replica.pid, "SIGCONT");
  }
  await waitUntil("the replica to be in use again", isInUse, SOON);
  await replica.kill();
  await expectFallback("failed", "search", kept, true);
});

test("a reader that started from a snapshot in the bucket answers", { tags: ["full"] }, async () => {
  await using members = await membersWithBucket(2);
  const place = await members.member(0);
  const first = await place.start();
  const withdrawn = fileOf("withdrawn");
  for (const { bytes } of [kept, withdrawn]) await first.upload(bytes);
  await first.withdraw(withdrawn.sha256);
  await first.node.stop();
  const ofPrimary = await place.start();
  const reader = await (await members.member(1)).start({ metrics: true });
  const later = fileOf("later");
  await ofPrimary.upload(later.bytes);
  await ofPrimary.searchable(later.sha256);
  for (const kind of PEER_READ_KINDS) {
    for (const file of [kept, later]) {
      expect(await fromReplica(kind, () => read(kind, file, ofPrimary), reader.node)).toContain(file.urls[0]);
    }
  }
});
