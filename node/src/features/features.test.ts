/** Which requests a read replica forwards, and that it needs no service of the primary for the others. */
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../../test/testkit/clients/node-client.ts";
import { configOf, localWebApp, startedArchive, TOKEN } from "../../../test/testkit/components/archive-in-process.ts";
import { SAMPLE_PAGES } from "../../../test/testkit/nodes/sample-pages.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";

const FORWARDED = 299;
const STOP_MS = 60_000;
const open = new AsyncDisposableStack();
let client: NodeClient;
let cookie: string;
let isUnreachable = false;

beforeAll(async () => {
  const dir = open.use(await tempDir("features"));
  const config = configOf(dir.path, [{ name: "town", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = open.adopt(await startedArchive(config), (started) => started.stop(AbortSignal.timeout(STOP_MS)));
  const app = await localWebApp(archive, config, {
    isUnreachable: () => isUnreachable,
    queryTimeoutMs: () => STOP_MS,
    send: async () => ({
      status: FORWARDED,
      headers: {},
      body: Object.assign(Readable.from([]), { dump: async () => {} }),
    }),
  });
  client = open.use(nodeClient(await open.use(app).listen({ host: "127.0.0.1", port: 0 })));
  const headers = { "sec-fetch-site": "same-origin", "content-type": "application/x-www-form-urlencoded" };
  const login = await client.call("/login", { method: "POST", headers, body: `token=${TOKEN}` });
  expect(login.status).toBe(303);
  cookie = String(login.headers["set-cookie"]).split(";", 1)[0] ?? "";
}, STOP_MS);
afterAll(() => open.disposeAsync());

const statusOf = async (path: string) => (await client.call(path, { headers: { cookie, accept: "text/html" } })).status;

test.each([
  ["/state", true, true],
  ["/save/http://example.org/", true, true],
  ["/api/v1/collections/town/uploads/1", true, true],
  ["/api/v1/collections/town/checks", true, true],
  ["/api/v1/collections/town/copies", true, true],
  ["/api/v1/coverage/1", true, true],
  ["/manage", true, false],
  ["/search?q=a", true, false],
  ["/web/2024/http://example.org/", true, false],
  ["/memento/2024id_/http://example.org/", true, false],
  ["/wayback/available?url=a", true, false],
  ["/search?q=a&scope=local", false, false],
  ["/town/2024id_/http://example.org/", false, false],
  ["/api/v1/collections/town/withdrawn-pages", false, false],
])("GET %s is forwarded: %s; also while the primary seems unreachable: %s", async (path, ...expected) => {
  const forwarded: boolean[] = [];
  for (isUnreachable of [false, true]) forwarded.push((await statusOf(path)) === FORWARDED);
  expect(forwarded).toEqual(expected);
});

test("a write without a route is forwarded, because only the primary has the routes for peers", async () => {
  expect((await client.call("/api/v1/federation/handshake", { method: "POST" })).status).toBe(FORWARDED);
});

test.each(SAMPLE_PAGES)("%s is forwarded, or works without the primary", async (path) => {
  isUnreachable = true;
  expect(await statusOf(path)).toBeLessThan(500);
});
