/**
 * Reading from peers with the feature `read`: one request for each resource, a cache, and divided collections.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { MirrorLimit } from "../../../node/src/archive/withdrawals/shown-of-holders.ts";
import { createWithheld } from "../../../node/src/archive/withdrawals/withheld.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { createFederatedCaptures } from "../../../node/src/federation/captures/federated-captures.ts";
import { scanHolders } from "../../../node/src/federation/captures/holder-index.ts";
import { PeerCaptures } from "../../../node/src/federation/captures/peer-capture.ts";
import { PeerReads } from "../../../node/src/federation/captures/peer-reads.ts";
import { PeerCaptureQueries } from "../../../node/src/federation/captures/query-peers.ts";
import type { FollowedMirror } from "../../../node/src/federation/mirrors/follow/mirrors.ts";
import type { KnownPeer } from "../../../node/src/federation/peers/peer-calls.ts";
import { cdxWithHolders, dividedCollections } from "../../../node/src/start/divided-collections.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { loopbackCalls } from "../../testkit/components/loopback-calls.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const OPEN = { access: "Public", embargoSeconds: 0, exclude: [] as string[] } as const;
const [PEER, GONE] = ["a".repeat(64), "b".repeat(64)];
const SOON = { timeout: 60_000 };
const HOOK_MS = 120_000;
const signal = new AbortController().signal;
const ended: (() => unknown)[] = [];

const record = (uri: string, year = 2010, body: string | Uint8Array = `${uri} in ${year}`) =>
  warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, block: httpResponse({ body }) });
const numbered = (prefix: string, length: number) => Array.from({ length }, (_none, at) => `${prefix}${100 + at}`);

const IMAGES = numbered("http://gallery.example/", 50);
const MANY = numbered("http://many.example/", 230);
const LARGE = randomBytes(1024 ** 2 + 1);
const BOTH = gzipEach([record("http://news.example/", 2015)]);
const WITHDRAWN = gzipEach([record("http://town.example/withdrawn.png")]);
const OF_OWNER = gzipEach([record("http://news.example/withdrawn")]);

async function archiveOf(collections: NodeConfig["collections"], files: readonly (readonly [string, Buffer])[]) {
  const dir = await tempDir("peer-reads");
  ended.push(() => dir.remove());
  const config = configOf(dir.path, collections);
  const archive = await startedArchive(config);
  ended.push(() => archive.stop(AbortSignal.timeout(30_000)));
  for (const [name, bytes] of files) await storeFile(archive, name, bytes);
  return { archive, config };
}

type Opened = Awaited<ReturnType<typeof archiveOf>>;
let peer: Opened;
let own: Opened;
let peerUrl: string;

beforeAll(async () => {
  const year = new Date().getUTCFullYear();
  const town = ["a.png", "excluded.png", "page.png"].map((name) => record(`http://town.example/${name}`));
  const news = ["http://news.example/", "http://news.example/excluded", "http://www.other.example/", ...MANY];
  peer = await archiveOf(
    [
      ...["default", "town", "theirs"].map((name) => ({ name, ...OPEN })),
      { name: "members", ...OPEN, access: "Federation" },
    ],
    [
      ["default", gzipEach([...IMAGES.map((url) => record(url)), record("http://gallery.example/large", 2010, LARGE)])],
      ["default", gzipEach([record("http://town.example/unrelated.png"), record("http://news.example/", 2012)])],
      ["members", gzipEach([record("http://members.example/")])],
      ["town", gzipEach([...town, record("http://town.example/embargoed.png", year)])],
      ["town", WITHDRAWN],
      ["theirs", gzipEach([...news.map((url) => record(url)), record(MANY[199] ?? "", 2011)])],
      ["theirs", BOTH],
      ["theirs", OF_OWNER],
    ],
  );
  const sync = { isPrivate: () => true, hasStore: true, offers: { offered: async () => [] } };
  const app = await federationApp(peer.archive, peer.config, { ...sync, sent: { blob: () => {}, bytes: () => {} } });
  ended.push(() => app.close());
  peerUrl = await app.listen({ port: 0, host: "127.0.0.1" });
  own = await archiveOf(
    [
      { name: "town", ...OPEN, embargoSeconds: 2 * 366 * 86_400, exclude: ["town.example/excluded.png"] },
      { name: "news", ...OPEN, exclude: ["news.example/excluded"] },
    ],
    [
      ["town", WITHDRAWN],
      ["news", BOTH],
      ["news", gzipEach([record("http://news.example/", 2020)])],
    ],
  );
  await own.archive.services.withdrawals.withdraw("town", sha256Of(WITHDRAWN), signal, { cause: "takedown" });
  await own.archive.services.withdrawnPages.withdraw(
    "town",
    { address: "http://town.example/page.png", reason: "a test", tellReaders: false },
    "",
  );
}, HOOK_MS);
afterAll(async () => {
  for (const end of ended.reverse()) await end();
}, HOOK_MS);

interface Reading {
  readonly features?: readonly string[];
  readonly limit?: MirrorLimit;
  readonly holders?: readonly string[];
}

/** The own archive with an empty cache. A policy divides `town`, and `news` mirrors the peer's `theirs`. */
async function reader({ features = ["read"], limit = {}, holders = [PEER] }: Reading = {}) {
  const { services } = own.archive;
  const calls = loopbackCalls((nodeId) => (nodeId === PEER ? peerUrl : undefined), "ASFP trusted");
  const monotonicMs = () => performance.now();
  const reads = new PeerReads(calls, monotonicMs);
  const state = { state: "alive", trust: "verified", isConnected: true, rttMs: 1, weight: 100 } as const;
  const known: KnownPeer[] = holders.map((nodeId) => ({
    ...state,
    nodeId,
    isTrusted: true,
    capabilities: [],
    features,
  }));
  const mirror = { owner: PEER, collection: "theirs", custodians: [] };
  const all = services.collectionList.all().map((one) => (one.name === "news" ? { ...one, mirror } : one));
  const followed = {
    setting: { name: "news", peer: PEER, collection: "theirs", divided: true, ...limit },
    holders: holders.map((nodeID) => ({ nodeID, collection: "theirs" })),
  } as unknown as FollowedMirror;
  const replication = { minCopies: 1, targetCopies: 1, maxCopies: 1 };

  const dividedOf = dividedCollections({
    services: { ...services, collectionList: { all: () => all } },
    mirrors: { get: () => followed, withdrawnOf: async () => new Set([sha256Of(OF_OWNER)]) },
    federation: () => ({ peers: [], policies: [{ name: "copies", peers: [PEER], include: ["town"], replication }] }),
    nodeId: () => "self",
  });
  const withheld = createWithheld({
    ...services,
    collections: async () => all,
    signedOf: async () => new Set(),
  });
  const directory = { known: () => known };
  const peers = new PeerCaptureQueries({ reads, directory, withheld, monotonicMs, hasPagesOf: () => true });
  const { captures, captureLists: lists } = services;
  const remote = new PeerCaptures(calls);
  const app = await localWebApp(own.archive, own.config, undefined, () => ({
    mementos: createFederatedCaptures({ captures, lists, peers, remote, dividedOf, mayAskAnonymously: () => true }),
    services: {
      ...services,
      cdx: cdxWithHolders(services, dividedOf, (...scan) => scanHolders({ reads, peers }, ...scan)),
    },
  }));
  const get = (url: string, caller: keyof typeof CALLERS = "anonymous") =>
    app.inject({ url, headers: { ...CALLERS[caller], accept: "text/html" } });
  const asked = () => calls.made.filter((call) => call !== "GET /read/version").length;
  /** The number of requests to the peer that these paths take. */
  const requestsFor = async (...paths: readonly string[]) => {
    const before = asked();
    for (const path of paths) expect((await get(path)).statusCode, path).toBe(200);
    return asked() - before;
  };
  const close = async () => {
    reads.close();
    await Promise.all([app.close(), calls[Symbol.asyncDispose]()]);
  };
  return { get, requestsFor, known, [Symbol.asyncDispose]: close };
}

const atPeer = (url: string) => `/memento/2010im_/${url}`;

test("each resource takes one request, and none the second time", async () => {
  await using at = await reader();
  expect(await at.requestsFor(...IMAGES.map(atPeer))).toBe(IMAGES.length);
  await expect.poll(() => at.requestsFor(...IMAGES.map(atPeer)), SOON).toBe(0);
  const cached = await at.get(`/memento/2010id_/${IMAGES[0]}`);
  expect([cached.body, cached.headers["asfp-source"]]).toEqual([`${IMAGES[0]} in 2010`, PEER]);
  // A large body takes a request of its own.
  const large = atPeer("http://gallery.example/large");
  expect(await at.requestsFor(large)).toBe(2);
  await expect.poll(() => at.requestsFor(large), SOON).toBe(0);
  expect((await at.get(large)).rawPayload.equals(LARGE)).toBe(true);
});

test("what either archive has withdrawn gets no substitute", async () => {
  const link = (source: string) => `http://town.example/a.png?utm_source=${source}`;
  for (const [source, { archive }] of Object.entries({ own, peer }))
    await archive.services.withdrawnPages.withdraw(
      "town",
      { address: link(source), reason: "a test", tellReaders: false },
      "",
    );
  await using at = await reader();
  for (const view of ["memento", "town"]) {
    const statusOf = async (source: string) => (await at.get(`/${view}/2010im_/${link(source)}`)).statusCode;
    expect([await statusOf("feed"), await statusOf("own"), await statusOf("peer")]).toEqual([200, 404, 404]);
  }
});

test("a peer without the feature `read` is not asked", async () => {
  await using at = await reader({ features: [] });
  expect((await at.get(atPeer(IMAGES[0] ?? ""))).statusCode).toBe(404);
});

test("what was cached for members is not shown to the public", async () => {
  await using at = await reader();
  const path = atPeer("http://members.example/");
  expect((await at.get(path, "token")).statusCode).toBe(200);
  await expect.poll(() => at.requestsFor(atPeer(IMAGES[0] ?? "")), SOON).toBe(0);
  expect((await at.get(path)).statusCode).toBe(404);
});

test("the cache obeys withdrawals at the peer and here, new files, and the removal of the peer", async () => {
  await using at = await reader();
  const urls = numbered("http://changing.example/", 4);
  const [file = "", page = "", here = "", other = ""] = urls;
  const status = async (url: string) => (await at.get(atPeer(url))).statusCode;
  const cached = (url: string) => expect.poll(() => at.requestsFor(atPeer(url)), SOON).toBe(0);
  await cached(IMAGES[0] ?? "");
  expect(await status(file)).toBe(404);
  for (const url of urls) await storeFile(peer.archive, "default", gzipEach([record(url)]));
  await expect.poll(() => status(file), SOON).toBe(200);
  await cached(file);
  const listed = await peer.archive.services.captureLists.best(
    { name: "memento", collections: ["default"], audience: undefined },
    file,
    "2010",
    signal,
  );
  await peer.archive.services.withdrawals.withdraw("default", listed?.file ?? "", signal, { cause: "takedown" });
  await expect.poll(() => status(file), SOON).toBe(404);
  await cached(page);
  await peer.archive.services.withdrawnPages.withdraw(
    "default",
    { address: page, reason: "a test", tellReaders: false },
    "",
  );
  await expect.poll(() => status(page), SOON).toBe(404);
  // Local changes apply at once.
  await cached(here);
  await own.archive.services.withdrawnPages.withdraw(
    "town",
    { address: here, reason: "a test", tellReaders: false },
    "",
  );
  expect(await status(here)).toBe(404);
  await cached(other);
  at.known.length = 0;
  expect(await status(other)).toBe(404);
});

test("a policy's holders supply resources under local rules", async () => {
  await using at = await reader();
  const status = async (path: string, caller?: "trusted") => (await at.get(path, caller)).statusCode;
  const names = ["a", "excluded", "embargoed", "withdrawn", "page", "unrelated"];
  const statuses = await Promise.all(names.map((name) => status(`/town/2010im_/http://town.example/${name}.png`)));
  expect(statuses).toEqual([200, 404, 404, 404, 404, 404]);
  expect(await status("/town/2010if_/http://town.example/a.png")).toBe(200);
  // Lists and recorded captures stay local, and peers get nothing from third archives.
  expect(await status("/town/2010id_/http://town.example/a.png")).toBe(404);
  expect((await at.get("/town/cdx?url=town.example/*")).body).toBe("");
  expect(await status("/town/2010im_/http://town.example/a.png", "trusted")).toBe(404);
});

const rowsOf = ({ body }: { readonly body: string }) => body.split("\n").filter((line) => line !== "");
const CDX = "/news/cdx?output=text&fl=url,timestamp&url=";

test("a divided mirror lists and replays the captures of its holders once, under its rules", async () => {
  await using at = await reader();
  const expected = [2010, 2015, 2020].map((year) => `http://news.example/ ${year}0101000000`);
  const listed = await at.get(`${CDX}news.example/*`);
  expect([rowsOf(listed), listed.headers["asfp-archives"]]).toEqual([expected, "asked=2, answered=2"]);
  expect(rowsOf(await at.get("/cdx/search/cdx?collection=news&fl=original,timestamp&url=news.example/*"))).toEqual(
    expected,
  );
  for (const format of ["link", "cdxj"]) {
    const map = await at.get(`/news/timemap/${format}/http://news.example/`);
    expect([map.headers["x-memento-count"], map.body.includes("20100101000000")]).toEqual(["3", true]);
  }
  const calendar = (await at.get("/news/*/http://news.example/")).body;
  expect([calendar.includes("3 captures"), calendar.includes("Not all archives")]).toEqual([true, false]);
  expect((await at.get("/news/2012id_/http://news.example/")).body).toBe("http://news.example/ in 2010");
  expect((await at.get("/news/20100101000000/http://news.example/")).body).toContain("/news/20150101000000/");
  for (const page of ["excluded", "withdrawn"]) {
    expect((await at.get(`/news/2010id_/http://news.example/${page}`)).statusCode).toBe(404);
  }
  expect(rowsOf(await at.get(`${CDX}news.example/*`, "trusted"))).toEqual(expected.slice(1));
});

test("a range of a holder's index is read in several pages, in both directions", async () => {
  await using at = await reader();
  const expected = [...MANY.map((url) => `${url} 20100101000000`), `${MANY[199]} 20110101000000`].sort();
  expect(rowsOf(await at.get(`${CDX}many.example/*`))).toEqual(expected);
  expect(rowsOf(await at.get(`${CDX}many.example/*&sort=reverse`))).toEqual(expected.toReversed());
});

test.each([
  [{ sites: ["other.example"] }, [404, 200]],
  [{ sites: ["example"], to: "2010" }, [200, 200]],
  [{ sites: ["any.example", "ther.example"] }, [404, 404]],
  [{ from: "2011" }, [404, 404]],
])("a mirror that is limited to %j is not supplemented beyond that", async (limit, expected) => {
  await using at = await reader({ limit });
  const urls = [MANY[0], "http://www.other.example/"];
  const opened = await Promise.all(urls.map(async (url) => (await at.get(`/news/2010id_/${url}`)).statusCode));
  const listed = await Promise.all(urls.map(async (url) => ((await at.get(CDX + url)).body === "" ? 404 : 200)));
  expect([opened, listed]).toEqual([expected, expected]);
});

test("readers are told when a holder did not answer", async () => {
  await using at = await reader({ holders: [PEER, GONE] });
  Object.assign(at.known[1] ?? {}, { isConnected: false });
  const listed = await at.get(`${CDX}news.example/*`);
  expect([rowsOf(listed).length, listed.headers["asfp-archives"]]).toEqual([3, "asked=3, answered=2"]);
  const unknown = "http://news.example/unknown";
  for (const path of ["*/http://news.example/", "*/news.example/*", `2010/${unknown}`, `2010if_/${unknown}`]) {
    expect((await at.get(`/news/${path}`)).body, path).toContain("No answer from");
  }
  expect((await at.get("/news/20200101000000/http://news.example/")).body).toContain("No answer from");
});
