/**
 * Captures that only a peer holds are replayed and listed, except to callers from whom the peer hides them.
 *
 * @module-tag system
 */
import { createHash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { KnownPeer } from "../../../node/src/federation/peers/peer-calls.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { loopbackCalls } from "../../testkit/components/loopback-calls.ts";
import { exchangeRecords, gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const OPEN = { embargoSeconds: 0, exclude: [] };
const COLLECTIONS = [
  { name: "default", access: "Public", ...OPEN },
  { name: "members", access: "Federation", ...OPEN },
  { name: "secret", access: "Private", ...OPEN },
] as const satisfies NodeConfig["collections"];
const PEER = "a".repeat(64);
const GONE = "b".repeat(64);
const SHARED = "http://example.org/shared?a=1&b=2";
const VARIED = "http://example.org/varied";
const HOOK_MS = 120_000;
const ended: (() => Promise<unknown>)[] = [];

const record = (uri: string, year: number, body = `${uri} in ${year}`) =>
  warcRecord({
    uri,
    date: `${year}-01-01T00:00:00Z`,
    block: httpResponse({ body, headers: { "X-Powered-By": "steam" } }),
  });

async function archiveOf(files: Readonly<Record<string, readonly Buffer[]>>) {
  const dir = await tempDir("peer-captures");
  ended.push(() => dir.remove());
  const config = configOf(dir.path, COLLECTIONS);
  const archive = await startedArchive(config);
  ended.push(() => archive.stop(AbortSignal.timeout(30_000)));
  for (const [name, records] of Object.entries(files)) await storeFile(archive, name, gzipEach(records));
  return { archive, config };
}

const known = (nodeId: string): KnownPeer => ({
  nodeId,
  state: "alive",
  trust: "verified",
  isTrusted: true,
  capabilities: ["search"],
  features: ["read"],
  isConnected: true,
  rttMs: 1,
  weight: 100,
});
const SYNC = {
  isPrivate: () => true,
  hasStore: true,
  offers: { offered: async () => [] },
  sent: { blob: () => {}, bytes: () => {} },
};

let app: Awaited<ReturnType<typeof federationApp>>;
let calls: ReturnType<typeof loopbackCalls>;

beforeAll(async () => {
  const peer = await archiveOf({
    default: [
      record("http://example.org/page", 2010, '<!doctype html><a href="/theirs">theirs</a>'),
      record("http://example.org/theirs", 2010),
      record(SHARED, 2010),
      record(SHARED, 2015, "same"),
      ...["text/html", "application/json"].flatMap((type, second) =>
        exchangeRecords(
          {
            uri: VARIED,
            date: `2010-01-01T00:00:0${second}Z`,
            headers: { "Content-Type": type, Vary: "Accept" },
            body: type,
          },
          { Accept: type },
        ),
      ),
    ],
    members: [record("http://example.org/for-members", 2010)],
    secret: [record("http://example.org/for-nobody", 2010)],
  });
  const peerApp = await federationApp(peer.archive, peer.config, SYNC);
  ended.push(async () => peerApp.close());
  const url = await peerApp.listen({ port: 0, host: "127.0.0.1" });
  calls = loopbackCalls((nodeId) => (nodeId === PEER ? url : undefined), "ASFP trusted");
  ended.push(async () => calls[Symbol.asyncDispose]());
  const own = await archiveOf({ default: [record(SHARED, 2015, "same"), record(SHARED, 2020)] });
  app = await federationApp(own.archive, own.config, { ...SYNC, peers: { calls, known: [known(PEER), known(GONE)] } });
  ended.push(async () => app.close());
}, HOOK_MS);
afterAll(async () => {
  for (const end of ended.reverse()) await end();
}, HOOK_MS);

const get = (url: string, caller: keyof typeof CALLERS = "anonymous", headers = {}) =>
  app.inject({ url, headers: { ...CALLERS[caller], ...headers } });

test("a capture that only a peer holds is shown as it was recorded, and says who holds it", async () => {
  const answer = await get("/memento/2024id_/http://example.org/theirs");
  expect([answer.statusCode, answer.body]).toEqual([200, "http://example.org/theirs in 2010"]);
  expect(answer.headers).toMatchObject({
    "asfp-source": PEER,
    "content-type": "text/html",
    "content-length": "33",
    "x-archive-orig-x-powered-by": "steam",
    "memento-datetime": "Fri, 01 Jan 2010 00:00:00 GMT",
    "content-security-policy": "sandbox",
  });
  const part = await get("/memento/2024id_/http://example.org/theirs", "anonymous", { range: "bytes=0-3" });
  expect([part.statusCode, part.body]).toEqual([206, "http"]);
  expect((await get("/default/2024id_/http://example.org/theirs")).statusCode).toBe(404);
});

test("caches may reuse and revalidate a peer's capture, unless it was read with a token", async () => {
  const nearest = await get("/memento/2024id_/http://example.org/theirs");
  expect(nearest.headers["cache-control"]).toBe("private, max-age=60, must-revalidate");
  const path = "/memento/20100101000000id_/http://example.org/theirs";
  const { headers } = await get(path);
  expect(headers["cache-control"]).toBe("public, max-age=60, must-revalidate, stale-if-error=0");
  expect(headers.vary).toContain("Authorization, Cookie");
  expect((await get(path, "anonymous", { "if-none-match": headers.etag })).statusCode).toBe(304);
  expect((await get(path, "token")).headers["cache-control"]).toBe("private, no-store");
});

test("a browser shows a peer's page, whose links lead to the captures of all archives", async () => {
  const answer = await get("/memento/2010mp_/http://example.org/page");
  expect([answer.statusCode, answer.headers["asfp-source"]]).toEqual([200, PEER]);
  expect(answer.body).toContain("/memento/20100101000000mp_/http://example.org/theirs");
  const missing = await get("/default/2010mp_/http://example.org/page");
  expect([missing.statusCode, missing.body]).toEqual([
    404,
    expect.stringContaining('href="/memento/2010mp_/http://example.org/page"') as string,
  ]);
});

test.each([
  ["anonymous", "for-members", 404],
  ["token", "for-members", 200],
  ["trusted", "for-members", 404],
  ["trusted", "theirs", 404],
  ["token", "for-nobody", 404],
] as const)("%s requests %s: %i", async (caller, page, status) => {
  expect((await get(`/memento/2010id_/http://example.org/${page}`, caller)).statusCode).toBe(status);
});

test("the nearest capture is shown wherever it is, and peers are not queried if there is an exact local match", async () => {
  const at = async (time: string) => (await get(`/memento/${time}id_/${SHARED}`)).body;
  expect(await at("2011")).toBe(`${SHARED} in 2010`);
  expect(await at("2019")).toBe(`${SHARED} in 2020`);
  const before = calls.made.length;
  expect(await at("20200101000000")).toBe(`${SHARED} in 2020`);
  expect(calls.made.length).toBe(before);
});

test("a peer's query is never forwarded", async () => {
  const path = "/api/v1/federation/captures";
  for (const caller of ["trusted", "token"] as const) {
    expect((await get(`${path}/memento/2010id_/http://example.org/theirs`, caller)).statusCode).toBe(404);
    const list = await get(`${path}?url=http://example.org/theirs`, caller);
    expect([list.statusCode, list.json()]).toEqual([200, { captures: [] }]);
  }
  expect((await get(`${path}?url=${SHARED}`)).statusCode).toBe(401);
});

test("the captures of all archives form one deduplicated list that says which archives responded", async () => {
  const answer = await get(`/timemap/json/${SHARED}`, "anonymous", { host: "archive.example" });
  expect(answer.headers).toMatchObject({
    "x-memento-count": "3",
    "asfp-archives": expect.stringMatching(/^asked=(?:3, answered=2|2, answered=2, unasked=1)$/) as string,
  });
  const { mementos, timegate_uri: gate } = answer.json<{
    mementos: { list: { datetime: string; uri: string }[] };
    timegate_uri: string;
  }>();
  expect(mementos.list.map(({ datetime }) => datetime.slice(0, 4))).toEqual(["2010", "2015", "2020"]);
  expect(mementos.list[0]?.uri).toBe(`http://archive.example/memento/20100101000000id_/${SHARED}`);
  expect(gate).toBe(`http://archive.example/memento/timegate/${SHARED}`);
  const lines = await get(`/timemap/cdxj/${SHARED}`);
  expect(lines.body).toMatch(/^!context .*\n(!.*\n)+20100101000000 \{"uri":.*"rel":"first memento"/);
  expect((await get("/timemap/link/http://example.org/for-members")).statusCode).toBe(404);
});

test("the TimeGate for all archives leads to the nearest capture", async () => {
  const asked = { "accept-datetime": "Wed, 01 Jun 2011 00:00:00 GMT" };
  const answer = await get(`/timegate/${SHARED}`, "anonymous", asked);
  expect([answer.statusCode, answer.headers.location]).toEqual([302, `/memento/20100101000000id_/${SHARED}`]);
});

test.each([
  [true, 200],
  [false, 404],
])("a citation of a capture at a peer with isTrusted %s gets status %i", async (isTrusted, status) => {
  const { archive, config } = await archiveOf({});
  const peers = { calls, known: [{ ...known(PEER), isTrusted }] };
  await using asking = await federationApp(archive, config, { ...SYNC, peers });
  const url = "http://example.org/theirs";
  const digest = createHash("sha256").update(`${url} in 2010`).digest("hex");
  expect((await asking.inject(`/memento/2010id_/${url}`)).statusCode).toBe(200);
  expect((await asking.inject(`/_cite?url=${url}&time=20100101000000&digest=sha256:${digest}`)).statusCode).toBe(
    status,
  );
});

test("a peer chooses the variant for the reader's request", async () => {
  expect((await get(`/memento/2030mp_/${VARIED}`)).body).toMatch(/text\/html$/);
  for (const accept of ["application/json", "text/html", "application/json"]) {
    const { body, headers } = await get(`/memento/2000xhr_/${VARIED}`, "anonymous", { accept });
    expect([body, headers.vary]).toEqual([accept, expect.stringMatching(/^Accept\b/)]);
  }
});
