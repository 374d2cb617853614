/** GET, change, PUT for every path that has both methods. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import { resourceOf } from "../../../node/src/operations/sent-back.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

type Json = Record<string, unknown>;
type Sample = readonly [path: string, created: Json | undefined, change: Json];

const SECRET = "hunter2";
/** Nothing with this schedule runs during the tests. */
const schedule = "0 0 29 2 *";
const cleanUp = new AsyncDisposableStack();
let node: TestNode;
let owner: TestNode;
let site: Website;
let folder: string;
beforeAll(async () => {
  site = cleanUp.use(await startWebsite({}));
  folder = cleanUp.use(await tempDir("sent-back")).path;
  const file = join(folder, "config.json");
  await writeFile(file, JSON.stringify({ allowInBrowser: { folders: [folder], hosts: [new URL(site.url).host] } }));
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", file] }));
  owner = cleanUp.use(await startTestNode());
  await sendNodeCommand(owner.dataDir, "peer-add", { endpoint: node.url, nodeId: node.nodeId });
  await sendNodeCommand(node.dataDir, "peer-add", { endpoint: `${owner.url}/api/v1/federation`, nodeId: owner.nodeId });
  const isOffered = async () => (await call("GET", `peers/${owner.nodeId}/offers`)).text.includes('"default"');
  await waitUntil("an offer", isOffered, { deadlineMs: 20_000 });
});
afterAll(() => cleanUp.disposeAsync());

async function call(method: string, path: string, body?: object, etag?: string | null) {
  const response = await fetch(`${node.webUrl}/api/v1/${path}`, {
    method,
    headers: {
      authorization: `Bearer ${node.token}`,
      ...(body && { "content-type": "application/json" }),
      ...(etag && { "if-match": etag }),
    },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { ok: response.ok, etag: response.headers.get("etag"), text, json: JSON.parse(text || "{}") as Json };
}

async function crawl(more: object): Promise<Sample> {
  const id = await sendNodeCommand(node.dataDir, "crawl-start", {
    seed: `${site.url}/`,
    collection: "default",
    schedule,
    ...more,
  });
  return [`crawls/${id}`, undefined, { seeds: [`${site.url}/a`, `${site.url}/b`] }];
}

const SAMPLES: Readonly<Record<string, () => readonly Sample[] | Promise<readonly Sample[]>>> = {
  "collection-save": () => [
    [
      "collections/papers",
      {
        access: "Private",
        publicName: "files",
        embargoSeconds: 60,
        exclude: ["example.org/a"],
        quota: 1e9,
        holders: [],
      },
      { fullText: false },
    ],
    ["collections/default", undefined, { embargoSeconds: 60 }],
  ],
  "crawl-edit": async () => [
    await crawl({}),
    await crawl({ networks: "public", scope: "Host", delayMs: 5, depth: 2, hostLimits: { pages: 3 }, exclude: ["x"] }),
    await crawl({ proxy: { url: site.url, username: "ada", password: SECRET } }),
  ],
  "group-save": () => [["groups/north", { space: 1e9, site: "town" }, { space: 2e9 }]],
  "mirror-save": () => [["mirrors/theirs", { peer: owner.nodeId, collection: "default" }, { suspend: true }]],
  "notification-save": () => {
    const email = { host: new URL(site.url).host, user: "ada", from: "a@example.org", to: ["b@example.org"] };
    return [
      ["notifications/chat", { webhook: `${site.url}/${SECRET}` }, { webhookFormat: "slack" }],
      ["notifications/mail", { email: { ...email, password: SECRET } }, { email: { ...email, to: ["c@example.org"] } }],
    ];
  },
  "other-archive-save": () => [["other-archives/city", { protocol: "memento", url: `${site.url}/` }, { name: "City" }]],
  "peer-save": () => [
    [`peers/${"d".repeat(64)}`, { name: "Town", addresses: ["none"], index: true, suspend: true }, { weight: 3 }],
    [`peers/${owner.nodeId}`, undefined, { name: "Owner" }],
  ],
  "policy-save": () => [["policies/all", { intervalSeconds: 600, dryRun: true }, { intervalSeconds: 900 }]],
  "relay-save": () => [["relay", { enabled: true }, { maxBytesPerSecond: 2e6 }]],
  "session-save": () => [["crawl-sessions/staff", { login: { exported: `id=${SECRET}`, site: site.url } }, {}]],
  "source-add": () => [
    ["sources/signed", { collection: "default", from: { urls: [`${site.url}/a.warc?${SECRET}`] } }, { schedule }],
    [
      "sources/scans",
      { collection: "default", from: { folder }, inPlace: true, copy: true, schedule, timeZone: "Europe/Berlin" },
      { copy: false },
    ],
  ],
  "tag-save": () => [["collections/default/tags?url=https://example.org/", { tags: ["a"] }, { tags: ["a", "b"] }]],
  "watch-save": () => [["watches/ferns", { query: "fern", pauseMinutes: 60 }, { query: "moss" }]],
};

function changedAt(json: unknown, [next, ...rest]: readonly string[], change: Json): Json {
  const members = (json ?? {}) as Json;
  return { ...members, ...(next === undefined ? change : { [next]: changedAt(members[next], rest, change) }) };
}

const RESOURCES = Object.entries<AnyOperation>(OPERATIONS).filter(([, one]) => resourceOf(one, OPERATIONS));

test("every resource has a sample", () => {
  expect(new Set(RESOURCES.map(([name]) => name))).toEqual(new Set(Object.keys(SAMPLES)));
});

test.each(RESOURCES)("%s accepts what GET returns", async (name, { sentBack: { at = [] } = {} }) => {
  for (const [path, created, change] of (await SAMPLES[name]?.()) ?? []) {
    const put = async (body: Json, etag?: string | null) => {
      const { ok, text } = await call("PUT", path, body, etag);
      expect(ok, `${path}: ${text}`).toBe(true);
      return call("GET", path);
    };
    const { json, etag, text } = await (created === undefined ? call("GET", path) : put(created));
    expect(text).not.toContain(SECRET);
    // The tag is a digest of the stored entry, with the references to its secrets.
    const same = await put(json, etag);
    expect(same.etag ?? same.text, `${text}\n${same.text}`).toBe(etag ?? text);
    for (let depth = 0; depth <= at.length; depth += 1) {
      const above = at.slice(0, depth);
      const refusal = await call("PUT", path, changedAt(json, above, { mistyped: 1 }));
      expect(refusal.json).toMatchObject({ status: 400, field: ["", ...above, "mistyped"].join("/") });
    }
    expect((await put(changedAt(json, at, change), etag)).json).toMatchObject(changedAt({}, at, change));
  }
});

test.each([
  ["groups/south", { settings: { space: 1e9 }, space: 2e9 }, "/space"],
  ["groups/south", { settings: { space: 1e9 }, name: "west" }, "/name"],
  ["policies/some", { policy: {}, suspend: true }, "/suspend"],
  ["policies/some", { policy: null }, "/policy"],
  ["policies/some", { owner: "user" }, "/owner"],
  [`peers/${"e".repeat(64)}`, { addresses: ["none"], admission: "pending" }, "/admission"],
  ["sources/some", { collection: "default", state: "current", from: { folder: "/a", prefix: "b" } }, "/from/prefix"],
  ["crawl-sessions/new", { hosts: [] }, "/login"],
  ["collections/default/tags?url=https://example.org/", { url: "https://example.org/other", tags: [] }, "/url"],
])("%s refuses %j", async (path, body, field) => {
  expect((await call("PUT", path, body)).json).toMatchObject({ status: 400, field });
});

test("a crawl does not get more networks or less delay by being sent back", async () => {
  const [path] = await crawl({ networks: "public", scope: "Host" });
  const { json } = await call("GET", path);
  const put = async (change: Json) => (await call("PUT", path, changedAt(json, ["settings"], change))).json;
  expect(await put({ networks: undefined })).toMatchObject({ settings: { networks: "public" } });
  expect(await put({ delayMs: 0 })).toMatchObject({ code: "local-only" });
});

test("a member that repeats a setting has the stored value or the sent one", async () => {
  const [path] = await crawl({});
  const { json } = await call("GET", path);
  const [collection, seed] = ["moved", `${site.url}/other`];
  await call("PUT", `collections/${collection}`, { access: "Public" });
  for (const [name, value] of Object.entries({ collection, seed }))
    expect((await call("PUT", path, { ...json, [name]: value })).json).toMatchObject({
      status: 400,
      field: `/${name}`,
    });
  const both = { ...changedAt(json, ["settings"], { seeds: [seed] }), seed };
  expect((await call("PUT", path, both)).json).toMatchObject({ seed, collection: "default" });
});

test("a new source is returned with the number of its files", async () => {
  const { json } = await call("PUT", "sources/new", { collection: "default", from: { folder } });
  expect(json).toMatchObject({ importedFiles: 0 });
});
