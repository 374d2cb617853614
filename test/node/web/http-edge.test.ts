/**
 * Requests that the node must not serve: every rejection is a problem response with a stable code.
 *
 * @module-tag system
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { type CallOptions, type NodeClient, type NodeResponse, nodeClient } from "../../testkit/clients/node-client.ts";
import { parseResponse, rawTls } from "../../testkit/clients/raw-tls.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const UPLOAD_LIMIT = 1024 * 1024;
/** More lists than an address may request in a minute without the token. */
const TOO_MANY = 4_000;
/** They fit into one TLS record: Node rejects requests that arrive while its responses are still unread. */
const AT_ONCE = 250;
/** The queue of expensive requests holds these. */
const LISTS_AT_ONCE = 125;
const WARCS = "/api/v1/collections/default/warcs";
let folder: TempDir;
let node: TestNode;
let client: NodeClient;
let bearer: { readonly authorization: string };

beforeAll(async () => {
  folder = await tempDir("edge");
  const base = embeddedConfig(folder.path);
  const config = {
    ...base,
    collections: [
      ...base.collections,
      { name: "secret", access: "Private", embargoSeconds: 0, exclude: [] },
      { name: "peers", access: "Federation", embargoSeconds: 0, exclude: [] },
    ],
    files: { ...base.files, access: join(folder.path, "access") },
    limits: { ...base.limits, uploadBytes: UPLOAD_LIMIT },
  };
  await mkdir(config.files.access);
  await ensureLocalIdentity(
    { keys: config.files.keys, accessTokenFile: join(config.files.access, "token") },
    new Date(),
  );
  const file = join(folder.path, "config.json");
  await writeFile(file, JSON.stringify(config));
  node = await startTestNode({ dataDir: folder.path, args: ["--config", file] });
  client = nodeClient(node.url, { ca: node.caPem });
  bearer = { authorization: `Bearer ${node.token}` };
});
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await node.stop();
  await folder.remove();
});

function expectProblem(answer: NodeResponse, status: number, code: string): void {
  expect(answer.headers["content-type"]).toBe("application/problem+json");
  expect(answer.json).toMatchObject({
    type: `urn:asfp:problem:${code}`,
    status,
    code,
    title: expect.any(String) as string,
    detail: expect.any(String) as string,
    retryable: expect.any(Boolean) as boolean,
    instance: answer.headers["asfp-request-id"],
  });
  expect(answer.status).toBe(status);
}

const upload = (options: CallOptions) => client.call(WARCS, { method: "POST", body: "WARC/1.1\r\n", ...options });
const warcType = { "content-type": "application/warc" };

test.each([
  ["no token", {}],
  ["a wrong token", { authorization: "Bearer 0123456789abcdef0123456789abcdef" }],
  ["an empty token", { authorization: "Bearer " }],
  ["another scheme", { authorization: "Basic YTpi" }],
])("an upload with %s is refused", async (_name, headers) => {
  const answer = await upload({ headers: { ...warcType, ...headers } });
  expectProblem(answer, 401, "auth-required");
  expect(answer.headers["www-authenticate"]).toContain("Bearer");
});

test.each([["secret"], ["peers"]])("collection %s needs the token for reading, on every path", async (name) => {
  const hash = "0".repeat(64);
  const paths = [
    `/api/v1/collections/${name}/warcs`,
    `/api/v1/collections/${name}/warcs/${hash}`,
    `/api/v1/collections/${name}/warcs/${hash}/content`,
    `/${name}/cdx?url=example.org`,
    `/${name}/2024id_/http://example.org/`,
  ];
  for (const path of paths) expectProblem(await client.call(path), 401, "auth-required");
  expectProblem(await client.call(`/api/v1/search?q=a&collection=${name}`), 404, "collection-unknown");
});

test("collections that need the token are listed with the token only", async () => {
  const names = async (headers: Record<string, string>) =>
    (
      (await client.call("/api/v1/collections", { headers })).json as { collections: { name: string }[] }
    ).collections.map((collection) => collection.name);
  expect(await names({})).toEqual(["default"]);
  expect(await names(bearer)).toEqual(["default", "secret", "peers"]);
});

test.each([
  "/NAME/",
  "/NAME/2024/http://example.org/",
  "/NAME/*/http://example.org/",
  "/NAME/cdx?url=example.org",
  "/NAME/timemap/link/http://example.org/",
  "/search?q=a&collection=NAME",
  "/collection?name=NAME",
  "/collection/image?name=NAME",
  "/api/v1/search?q=a&collection=NAME",
  "/api/v1/search?q=a&collection=NAME&scope=local",
  "/api/v1/collections/NAME/warcs",
  "/api/v1/collections/NAME/wacz",
  "/api/v1/federation/captures/NAME/2024id_/http://example.org/",
  "/wasapi/v1/webdata?collection=NAME",
])("%s does not confirm the name of a private collection", async (path) => {
  const responseFor = async (name: string) => {
    const { status, text } = await client.call(path.replace("NAME", name), { headers: { accept: "text/html" } });
    return [status, text.replaceAll(name, "NAME").replace(/<code>[^<]*|"instance":"[^"]*/g, "")];
  };
  expect(await responseFor("secret")).toEqual(await responseFor("absent"));
});

test("an unknown collection is reported as unknown to those who may read all collections", async () => {
  expectProblem(await client.call("/api/v1/collections/nothing/warcs", { headers: bearer }), 404, "collection-unknown");
  expectProblem(await client.call("/nothing/cdx?url=example.org", { headers: bearer }), 404, "collection-unknown");
  expectProblem(
    await client.call("/api/v1/collections/nothing/warcs", {
      method: "POST",
      headers: { ...bearer, ...warcType },
      body: "x",
    }),
    404,
    "collection-unknown",
  );
});

test("an unknown path also gets a problem response", async () => {
  expectProblem(await client.call("/api/v1/federation/nothing-here"), 404, "not-found");
  expectProblem(await client.call("/default/2024xx_/http://example.org/"), 404, "not-found");
});

test.each(["POST", "PUT", "PATCH", "DELETE", "TRACE", "PROPFIND"] as const)(
  "%s on a path for reading is 405 with Allow",
  async (method) => {
    const answer = await client.call("/api/v1/search?q=a", { method });
    expectProblem(answer, 405, "method-not-allowed");
    expect(answer.headers["allow"]).toBe("GET, HEAD, OPTIONS");
  },
);

test.each(["PUT", "PATCH", "DELETE"] as const)("%s on a collection's files is 405 with Allow", async (method) => {
  const answer = await client.call(WARCS, { method, headers: bearer, body: "x" });
  expectProblem(answer, 405, "method-not-allowed");
  expect(answer.headers["allow"]).toBe("GET, HEAD, OPTIONS, POST");
});

test("cross-origin reads are allowed, including the preflight for Range", async () => {
  const preflight = await client.call(WARCS, { method: "OPTIONS" });
  expect(preflight.status).toBe(204);
  expect(preflight.headers).toMatchObject({
    "access-control-allow-origin": "*",
    "access-control-allow-methods": "GET, HEAD",
    "access-control-allow-headers": "Accept-Datetime, Range",
  });
  expect(preflight.headers["access-control-allow-credentials"]).toBeUndefined();
});

test("a caller's request id is echoed; an unsafe one is replaced", async () => {
  const echo = async (id: string) =>
    (await client.call("/healthz", { headers: { "asfp-request-id": id } })).headers["asfp-request-id"];
  expect(await echo("abc-123")).toBe("abc-123");
  expect(await echo("a b<script>")).toMatch(/^[0-9a-f-]{36}$/);
});

test("HEAD responds like GET without a body", async () => {
  const answer = await client.call("/api/v1/collections", { method: "HEAD" });
  expect([answer.status, answer.text]).toEqual([200, ""]);
  expect(Number(answer.headers["content-length"])).toBeGreaterThan(2);
});

test.each([
  ["a form", { "content-type": "multipart/form-data; boundary=x" }],
  ["a content encoding", { ...warcType, "content-encoding": "gzip" }],
])("an upload as %s is rejected with the expected type", async (_name, headers) => {
  expectProblem(await upload({ headers: { ...bearer, ...headers } }), 415, "media-type-unsupported");
});

test.each([
  ["too short", "sha-256=:YWJj:"],
  ["not base64", "sha-256=:!!:"],
])("a digest field that is %s is refused", async (_name, value) => {
  expectProblem(await upload({ headers: { ...bearer, ...warcType, "repr-digest": value } }), 400, "bad-digest-field");
});

test("two digests that differ are refused", async () => {
  const digest = (byte: number) => `sha-256=:${Buffer.alloc(32, byte).toString("base64")}:`;
  const headers = { ...bearer, ...warcType, "repr-digest": digest(1), "content-digest": digest(2) };
  expectProblem(await upload({ headers }), 400, "bad-digest-field");
});

test("a body with too large a declared length is rejected before it is sent", async () => {
  using raw = await rawTls(node.url, node.caPem);
  raw.socket.write(
    `POST ${WARCS} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ${node.token}\r\n` +
      `Content-Type: application/warc\r\nContent-Length: ${UPLOAD_LIMIT + 1}\r\nExpect: 100-continue\r\n\r\n`,
  );
  await raw.closed;
  expect(raw.received()).not.toContain("100 Continue");
  expect(parseResponse(raw.received())).toMatchObject({ status: 413, json: { code: "payload-too-large" } });
});

test("no 100 Continue is sent without a token", async () => {
  using raw = await rawTls(node.url, node.caPem);
  raw.socket.write(
    `POST ${WARCS} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/warc\r\nContent-Length: 9000000\r\n` +
      "Expect: 100-continue\r\n\r\n",
  );
  await raw.closed;
  expect(parseResponse(raw.received())).toMatchObject({ status: 401, json: { code: "auth-required" } });
});

test("a header that is too large is refused", async () => {
  using raw = await rawTls(node.url, node.caPem);
  raw.socket.write(`GET /healthz HTTP/1.1\r\nHost: localhost\r\nX-Long: ${"a".repeat(64 * 1024)}\r\n\r\n`);
  await raw.closed;
  expect(parseResponse(raw.received())).toMatchObject({ status: 431, json: { code: "headers-too-large" } });
});

test("a URL that is too large is refused", async () => {
  expect((await client.call(`/${"a".repeat(40_000)}`)).json).toMatchObject({ status: 431, code: "headers-too-large" });
});

test("bytes that are not HTTP get one response, and the connection is closed", async () => {
  using raw = await rawTls(node.url, node.caPem);
  raw.socket.write("\x16\x03\x01 hello\r\n\r\n");
  await raw.closed;
  expect(parseResponse(raw.received())).toMatchObject({ status: 400, json: { code: "bad-request" } });
});

test("a header that never ends is cut off with a reason", async () => {
  using raw = await rawTls(node.url, node.caPem);
  raw.socket.write("GET /healthz HTTP/1.1\r\nHost: localhost\r\nX-Slow: ");
  await raw.closed;
  expect(parseResponse(raw.received())).toMatchObject({ status: 408, json: { code: "request-timeout" } });
});

test.each([
  ["no words", "/api/v1/search"],
  ["an empty query", "/api/v1/search?q="],
  ["a huge query", `/api/v1/search?q=${"a".repeat(2_000)}`],
  ["two queries", "/api/v1/search?q=a&q=b"],
  ["too many results", "/api/v1/search?q=a&limit=101"],
  ["no results", "/api/v1/search?q=a&limit=0"],
  ["a negative offset", "/api/v1/search?q=a&offset=-1"],
  ["an offset that is too deep", "/api/v1/search?q=a&offset=100000"],
  ["a limit that is no number", "/api/v1/search?q=a&limit=ten"],
  ["a bound that is no time", "/api/v1/search?q=a&from=yesterday"],
  ["a bound with 15 digits", "/api/v1/search?q=a&to=202401010000000"],
  ["a page that is too long", `${WARCS}?limit=1001`],
  ["an invalid hash", `${WARCS}/xyz`],
])("%s gets a problem response, not a search", async (_name, path) => {
  expectProblem(await client.call(path), 400, "bad-query");
});

test("a URL with invalid percent-encoding gets a problem response", async () => {
  expectProblem(await client.call("/%zz/cdx"), 400, "bad-request");
});

test("an address that requests too many lists gets a retry time; pages, files and the token are not limited", async () => {
  await using own = await startTestNode();
  await using calls = nodeClient(own.url, { ca: own.caPem });
  // Rejected for its query, but counted: the cheapest request that uses up the limit.
  const path = "/nothing/cdx?url=a";
  const page = "/default/2020mp_/http://a.example/";
  const ask = (headers: Record<string, string> = {}) => calls.call(path, { headers });
  // Pipelined, so that even a slow machine serves them all within the limit's one-minute window.
  using raw = await rawTls(own.url, own.caPem);
  for (let asked = 0; asked < 2 * TOO_MANY;) {
    const [wanted, count] = asked < TOO_MANY ? [page, AT_ONCE] : [path, LISTS_AT_ONCE];
    raw.socket.write(`GET ${wanted} HTTP/1.1\r\nHost: localhost\r\n\r\n`.repeat(count));
    asked += count;
    const answered = () => raw.received().split("HTTP/1.1 ").length > asked;
    await waitUntil(`${asked} answers`, answered, { deadlineMs: 60_000, everyMs: 5 });
  }
  const refused = await ask();
  expectProblem(refused, 429, "rate-limited");
  expect(raw.received().split("HTTP/1.1 404").length).toBeGreaterThan(TOO_MANY);
  expect(Number(refused.headers["retry-after"])).toBeGreaterThan(0);
  // Other expensive requests count against the same limit, whatever their path.
  for (const path of [
    WARCS,
    "/api/v1/search?q=a",
    "/search?q=a",
    "/timegate/http://a.example/",
    "/wayback/available?url=a.example",
    "/default/*/http://a.example/",
    "/default/%32026*/http://a.example/",
  ]) {
    expectProblem(await calls.call(path), 429, "rate-limited");
  }
  // Other readers behind the same address are still served.
  expect(raw.received()).not.toContain("HTTP/1.1 503");
  for (const path of [page, `${WARCS}/${"0".repeat(64)}`]) expect((await calls.call(path)).status).toBe(404);
  for (const path of ["/", "/default/"]) expect((await calls.call(path)).status).toBe(200);
  expect((await ask({ authorization: `Bearer ${own.token}` })).status).toBe(404);
  expect((await calls.call("/healthz")).status).toBe(200);
});
