/**
 * Replay behind a caching nginx, configured as in its guide.
 *
 * @module-tag system
 */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, request } from "undici";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { hasNginx, type Nginx, nginx } from "../../testkit/servers/nginx.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SITE = "https://town.example";
const TIME = "20260102030405";
const ROOM = "127.0.0.9";
const REPLAY_HOST = "replay.archive.localhost";
const PUBLIC = "public, max-age=3600, must-revalidate, stale-if-error=0";
const GZIP = { "accept-encoding": "gzip" };
const SOON = { deadlineMs: 60_000 };
const COLLECTIONS = [
  { name: "default", access: "Public" },
  { name: "closing", access: "Public" },
  { name: "hidden", access: "Private", networks: [`${ROOM}/32`] },
];
const RECORDED = {
  "Content-Type": "text/html",
  "Cache-Control": "max-age=999999",
  "X-Accel-Expires": "999999",
  Expires: "Fri, 01 Jan 2100 00:00:00 GMT",
  ETag: '"recorded"',
  Vary: "*",
  "Set-Cookie": "a=b",
};

type Fields = Readonly<Record<string, string>>;
type Target = readonly [path: string, headers?: Fields];
const MODES = {
  unchanged: (page: string): Target => [`/default/${TIME}id_/${SITE}/${page}`],
  rewritten: (page: string): Target => [`/default/2026mp_/${SITE}/${page}`],
  "site host": (page: string): Target => [
    `/.archivestream/capture?for=page&url=${SITE}/${page}`,
    { host: `${TIME}---town-example.localhost` },
  ],
  "replay host": (page: string): Target => [
    `/.archivestream/capture?for=page&url=${SITE}/${page}&site=default/${TIME}/${SITE}`,
    { host: REPLAY_HOST },
  ],
};

const cleanUp = new AsyncDisposableStack();
let folder: string;
let node: TestNode;
let archive: NodeArchive;
let direct: NodeClient;
let proxy: Nginx;
let cached: NodeClient;

const record = (page: string, status = 200, date = "2026-01-02T03:04:05Z") =>
  warcRecord({ uri: `${SITE}/${page}`, date, block: httpResponse({ status, headers: RECORDED, body: `<p>${page}` }) });
const get = (client: NodeClient, [path, headers]: Target, more: Fields = {}) =>
  client.call(path, { headers: { ...headers, ...more } });
const configure = (members: object) =>
  writeFile(join(folder, "config.json"), JSON.stringify({ collections: COLLECTIONS, ...members }));
const command = (...args: string[]) => runCommandInProcess(...args, "--data", node.dataDir);
const setLifetime = (time: string) => command("appearance", "set", "--cache-lifetime", time);
const conditionOf = async (target: Target) => ({
  "if-none-match": String((await get(direct, target)).headers["etag"]),
});

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("caching")).path;
  await configure({});
  const hosts = ["--public-url", "http://www.archive.localhost", "--replay-host", `http://${REPLAY_HOST}`];
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", join(folder, "config.json"), ...hosts] }));
  archive = cleanUp.use(new NodeArchive(node));
  direct = cleanUp.use(nodeClient(node.webUrl ?? ""));
  const pages = ["page", "withdrawn", "replaced", "unmodified", "recent"].map((page) => record(page));
  await archive.upload(gzipEach([...pages, record("busy", 503), record("unmodified", 304, "2027-01-01T00:00:00Z")]));
  await archive.upload(gzipEach([record("secret")]), "hidden");
  await archive.upload(gzipEach([record("closed")]), "closing");
  await setLifetime("1h");
});
afterAll(() => cleanUp.disposeAsync());

test.each(Object.entries(MODES))("%s: a capture has the archive's cache headers only", async (_mode, at) => {
  const { headers } = await get(direct, at("page"));
  expect(headers).toMatchObject({ "cache-control": PUBLIC, etag: expect.stringMatching(/^W\//) as string });
  for (const name of ["set-cookie", "expires", "x-accel-expires"]) expect(headers).not.toHaveProperty(name);
  const again = await get(direct, at("page"), await conditionOf(at("page")));
  expect(again).toMatchObject({ status: 304, text: "", headers: { "cache-control": PUBLIC, etag: headers["etag"] } });
  expect(again.headers["vary"]).toBe(headers["vary"]);
  for (const page of ["busy", "missing"]) {
    expect((await get(direct, at(page))).headers["cache-control"], page).toContain("no-store");
  }
});

test.each(Object.entries(MODES))("%s: only whole replayed text is compressed, with its own ETag", async (mode, at) => {
  const plain = await get(direct, at("page"));
  const packed = await get(direct, at("page"), GZIP);
  const part = await get(direct, at("page"), { ...GZIP, range: "bytes=0-4" });
  expect([part.status, part.text, part.headers["etag"]]).toEqual([206, plain.text.slice(0, 5), plain.headers["etag"]]);
  const isReplayed = mode !== "unchanged";
  expect(packed.headers["content-encoding"]).toBe(isReplayed ? "gzip" : undefined);
  for (const { headers } of [plain, packed])
    expect(String(headers["vary"]).includes("Accept-Encoding")).toBe(isReplayed);
  const condition = { "if-none-match": String(packed.headers["etag"]) };
  expect((await get(direct, at("page"), { ...GZIP, ...condition })).status).toBe(304);
  expect((await get(direct, at("page"), condition)).status).toBe(isReplayed ? 200 : 304);
});

test("the frame of a page is small, and a followed link needs only its toolbar", async () => {
  const target: Target = [`/default/${TIME}/${SITE}/page`, { accept: "text/html" }];
  const frame = await get(direct, target);
  const toolbar = await get(direct, target, { "archive-part": "toolbar" });
  expect(frame.text.length).toBeLessThan(25_000);
  expect(toolbar.text.length).toBeLessThan(4_000);
  expect(toolbar.headers["vary"]).toContain("Archive-Part");
  for (const part of [/<title>.*<\/title>/, /<header.*<\/header>/s])
    expect(toolbar.text).toContain(part.exec(frame.text)?.[0]);
});

test("below /web/, no cache keeps the redirect to the time of a capture, or shares its link to the requested host", async () => {
  const at = (time: string): Target => [`/web/${time}id_/${SITE}/page`];
  expect(await get(direct, at("2015"))).toMatchObject({
    status: 302,
    headers: { location: at(TIME)[0], "cache-control": expect.stringContaining("no-store") as string },
  });
  const { status, headers } = await get(direct, at(TIME));
  expect([status, headers["cache-control"]]).toEqual([200, expect.stringMatching(/^private, max-age/)]);
  expect(headers["vary"]).not.toContain("User-Agent");
});

test("a nearer capture replaces the cached one", async () => {
  const target = MODES.rewritten("replaced");
  const condition = await conditionOf(target);
  await archive.upload(gzipEach([record("replaced", 200, "2026-01-01T00:00:00Z")]));
  expect((await get(direct, target, condition)).status).toBe(200);
});

test("a recorded 304 does not confirm the withdrawn capture that a cache has", async () => {
  const target = MODES.unchanged("unmodified");
  const condition = await conditionOf(target);
  await command("withdraw-page", `${SITE}/unmodified`, "--to", "2026", "--reason", "test");
  expect((await get(direct, target, condition)).status).toBe(404);
});

test("a withdrawal applies at once to a page that was just rewritten", async () => {
  const targets = Object.values(MODES).map((at) => at("recent"));
  for (const target of targets) expect((await get(direct, target)).status).toBe(200);
  await command("withdraw-page", `${SITE}/recent`, "--reason", "test");
  for (const target of targets) expect((await get(direct, target)).status, target[0]).toBe(404);
});

describe.skipIf(!hasNginx())("behind nginx", () => {
  const cacheOf = (zone: string) => ({
    httpDirectives: `proxy_cache_path ${join(folder, zone)} keys_zone=${zone}:1m;`,
    directives: `proxy_cache ${zone}; proxy_cache_valid any 1h; proxy_ssl_protocols TLSv1.3;`,
  });

  beforeAll(async () => {
    const guide = await readFile(new URL("../../../docs/reference/caching.md", import.meta.url), "utf8");
    const [ofHttp = "", ofServer] = Array.from(guide.matchAll(/```nginx\n([^`]+)/g), ([, block]) => block);
    const httpDirectives = ofHttp.replace("/var/cache/nginx", folder);
    // Its certificate does not name the hosts of archived sites.
    const plain = `127.0.0.1:${await freePort()}`;
    // Many proxies have a default lifetime.
    const directives = `${ofServer} listen ${plain}; add_header X-Cache $upstream_cache_status always; proxy_cache_valid any 1h;`;
    proxy = cleanUp.use(await nginx({ upstream: node.webUrl ?? "", httpDirectives, directives }));
    cached = cleanUp.use(nodeClient(`http://${plain}`));
  });

  test("the second request is a hit in every mode", async () => {
    const mementos = ["timegate", "timemap/link"].map((path): Target => [`/default/${path}/${SITE}/page`]);
    for (const target of [...Object.values(MODES).map((at) => at("page")), ...mementos]) {
      const { status, text } = await get(cached, target);
      expect(await get(cached, target), target[0]).toMatchObject({ status, text, headers: { "x-cache": "HIT" } });
    }
  });

  test("a compressed page is served only to clients that accept it", async () => {
    const target = MODES.rewritten("page");
    expect((await get(cached, target, GZIP)).headers["content-encoding"]).toBe("gzip");
    expect((await get(cached, target)).text).toContain("<p>page");
  });

  test.each<[Target, Fields, number]>([
    [MODES.rewritten("page"), { "sec-fetch-dest": "document" }, 302],
    [MODES["site host"]("page"), { "sec-fetch-mode": "navigate" }, 404],
    [MODES["replay host"]("page"), { "service-worker": "script" }, 404],
    [[`/default/timegate/${SITE}/page`], { "accept-datetime": "never" }, 400],
  ])("%j is not reused with %j", async (target, headers, status) => {
    await get(cached, target);
    expect((await get(cached, target, headers)).status).toBe(status);
  });

  test("what a token or a reading room has read is not served to others", async () => {
    const room = new Agent({ localAddress: ROOM, connect: { ca: proxy.ca, servername: "localhost" } });
    cleanUp.defer(() => room.destroy());
    const starts = ["2026id_/", "2026mp_/", "timegate/", "timemap/link/"];
    const paths = starts.flatMap((start) => [`/hidden/${start}`, `/memento/${start}`]);
    await using outside = nodeClient(proxy.url, { ca: proxy.ca, servername: "localhost" });
    for (const path of [...paths, "/hidden/cdx?url="].map((start) => `${start}${SITE}/secret`)) {
      expect((await get(outside, [path], { authorization: `Bearer ${node.token}` })).status, path).toBeLessThan(400);
      const inRoom = await request(proxy.url + path, { dispatcher: room });
      await inRoom.body.dump();
      expect(inRoom.statusCode, path).toBeLessThan(400);
      expect([401, 404], path).toContain((await get(outside, [path])).status);
      expect([401, 404], path).toContain((await get(direct, [path], { "if-none-match": "*" })).status);
    }
    expect((await get(cached, [`/memento/${TIME}id_/${SITE}/page`])).headers["cache-control"]).toMatch(/^private, max/);
  });

  test("what was read on the routes for peers is not served to others", async () => {
    await using peers = await nginx({ upstream: node.url, ...cacheOf("peers") });
    await using client = nodeClient(peers.url, { ca: peers.ca, servername: "localhost" });
    const target: Target = [`/api/v1/federation/captures/hidden/${TIME}id_/${SITE}/secret`];
    expect((await get(client, target, { authorization: `Bearer ${node.token}` })).status).toBe(200);
    expect((await get(client, target)).status).toBe(401);
  });

  test("ranges of private captures and of files reach the archive", async () => {
    const headers = { authorization: `Bearer ${node.token}`, range: "bytes=2-3" };
    const [hash] = await archive.hashes();
    for (const path of [`/hidden/2026id_/${SITE}/secret`, `/api/v1/collections/default/warcs/${hash}/content`]) {
      expect((await get(cached, [path], headers)).status, path).toBe(206);
    }
  });

  test("a withdrawal takes effect once the lifetime has passed", async () => {
    await setLifetime("1s");
    const targets = Object.values(MODES).map((at) => at("withdrawn"));
    const isRevalidated = async (target: Target) => (await get(cached, target)).headers["x-cache"] === "REVALIDATED";
    await Promise.all(targets.map((target) => waitUntil("a revalidation", () => isRevalidated(target), SOON)));
    await command("withdraw-page", `${SITE}/withdrawn`, "--reason", "test");
    // nginx counts whole seconds.
    const expiredMs = Date.now() + 2_000;
    await waitUntil("the lifetime to pass", () => Date.now() > expiredMs, SOON);
    for (const target of targets) expect((await get(cached, target)).status, target[0]).toBe(404);
  });
});

test("caching can be turned off", async () => {
  await setLifetime("0s");
  for (const at of Object.values(MODES)) {
    expect((await get(direct, at("page"))).headers["cache-control"]).toBe("private, no-store");
  }
});

test("a collection that becomes private confirms nothing, and an invalid lifetime turns caching off", async () => {
  await setLifetime("1h");
  const target: Target = [`/closing/2026id_/${SITE}/closed`];
  const condition = await conditionOf(target);
  const collections = COLLECTIONS.map((one) => (one.name === "closing" ? { ...one, access: "Private" } : one));
  await configure({ collections, appearance: { cacheLifetime: "off" } });
  await waitUntil("the refusal", async () => (await get(direct, target, condition)).status === 401, SOON);
  const isOff = async () =>
    (await get(direct, MODES.unchanged("page"))).headers["cache-control"] === "private, no-store";
  await waitUntil("caching to be off", isOff, SOON);
});
