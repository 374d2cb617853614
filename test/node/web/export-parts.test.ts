/** Exports of a part of a collection, their cursors and compression. */
import { constants, gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";

const HOME = `<html><a href="/1"> One <b>fe</b>rn<br>leaf<script>x()</script></a><a href="/2"><img src="i.png" alt="Logo"></a>
<a href="/3"></a><a href="/3#top">Third</a><map><area href="/4" alt="Region"></map><a href="/5"></a><a href="/6">Open`;
const page = (uri: string, year = 2020, body = `<html><p>${uri}`) =>
  warcRecord({ uri, date: `${year}-06-01T00:00:00Z`, block: httpResponse({ body }) });
const written = (type: string, uri: string, block: string) =>
  warcRecord({ type, uri, date: "2020-06-01T00:00:00Z", contentType: "text/plain", block });
const TOWN = ["", "club/", "club/b/"].map((path) => `http://town.example/${path}`);
const RECORDS = [
  ...TOWN.map((url) => page(url)),
  page("http://a.example/", 2020, HOME),
  written("metadata", "http://a.example/", "outlink: http://a.example/1"),
  ...[2019, 2020, 2020, 2021].map((year) => page("https://www.a.example/news/1", year)),
  page("https://www.a.example/news/1", 2020, "<html>another text"),
  ...["a.example/newsletter", "blog.a.example/", "a.example:8080/", "a-b.example/"].map((url) => page(`http://${url}`)),
  ...["a.example/news/app", "a-b.example/app"].map((url) => written("resource", `urn:text:http://${url}`, "Rendered")),
];

const cleanUp = new AsyncDisposableStack();
let node: TestNode;

const get = (query: string) => fetch(`${node.webUrl}/api/v1/collections/default/export?${query}`);

async function rowsOf(query: string): Promise<Record<string, string>[]> {
  const lines = (await (await get(query)).text()).trimEnd().split("\n");
  expect(JSON.parse(lines.pop() ?? "")).toMatchObject({ complete: true, rows: lines.length });
  return lines.map((line) => JSON.parse(line) as Record<string, string>);
}

beforeAll(async () => {
  node = cleanUp.use(await startTestNode());
  const archive = cleanUp.use(new NodeArchive(node));
  const many = Array.from({ length: 1_001 }, (_none, at) => `<a href="/${at}">${at}</a>`).join("");
  await archive.upload(Buffer.concat([...RECORDS, pageRecord("http://many.example/", `<html>${many}`)]));
});
afterAll(() => cleanUp.disposeAsync());

const NEWS = ["https://www.a.example/news/1", "http://a.example/news/app"];
const SITE = ["http://a.example/", "http://a.example/newsletter"];
const OTHER_SITES = ["http://blog.a.example/", "http://a.example:8080/"];

test.each([
  ["site=a.example&prefix=&from=&to=&after=", [...SITE, ...NEWS]],
  ["site=https://A.example/", [...SITE, ...NEWS]],
  ["site=*.a.example", [...SITE, ...NEWS, ...OTHER_SITES]],
  ["site=https://A.example/news", NEWS],
  ["site=a.example:8080", ["http://a.example:8080/"]],
  ["site=&prefix=a.example/news/&from=&to=&after=", NEWS],
  ["site=&prefix=&from=&to=2019&after=", [NEWS[0]]],
  ["site=blog.a.example", ["http://blog.a.example/"]],
  ["prefix=a.example/news/", NEWS],
  ["prefix=http://a.example/news", [...NEWS, "http://a.example/newsletter"]],
  ["site=a.example&from=2021", [NEWS[0]]],
  ["to=2019-12", [NEWS[0]]],
])("%s selects pages with their rendered texts", async (query, urls) => {
  expect(new Set((await rowsOf(`rows=texts&${query}`)).map(({ url }) => url))).toEqual(new Set(urls));
});

test.each([
  "site=",
  "prefix=",
  "site=a b",
  "site=/",
  "site=*.a.example/news/",
  "site=a&prefix=a",
  "prefix=*.a",
  "after=7",
  "from=2021&to=2020",
  "compression=zip",
])("%s is refused", async (query) => expect((await get(query)).status).toBe(400));

test("a refusal names an unknown parameter", async () => {
  expect(await (await get("sit=a.example")).json()).toMatchObject({
    status: 400,
    field: "/sit",
    detail: expect.stringContaining("sit") as string,
  });
});

test("both exports refuse a reversed period alike, and the form of a site gets a page", async () => {
  const [period, detail] = ["from=2021&to=2020", "to: the time range ends before it begins"];
  const wacz = `${node.webUrl}/api/v1/collections/default/wacz?site=a.example&${period}`;
  for (const response of [await get(period), await fetch(wacz)])
    expect(await response.json()).toMatchObject({ detail });
  const opened = await fetch(wacz, { headers: { "upgrade-insecure-requests": "1" } });
  expect([opened.status, opened.headers.get("content-type")]).toEqual([400, "text/html; charset=utf-8"]);
  expect(await opened.text()).toContain("ends before it begins");
});

test.each(["wayback/0.4.5", "curl/8.0"])(
  "below /web/, %s gets an absolute link to a capture, which shared caches do not keep",
  async (agent) => {
    const url = `${node.webUrl}/web/20200601000000id_/http://a.example/`;
    const { headers } = await fetch(url, { method: "HEAD", headers: { "user-agent": agent } });
    expect(headers.get("link")).toContain(`<${url}>; rel="memento"`);
    expect(headers.get("cache-control")).toContain("private");
  },
);

test.each(["captures", "texts", "links"])("an export of %s continues after each of its rows", async (kind) => {
  const query = `rows=${kind}&site=a.example`;
  const all = await rowsOf(query);
  expect(all.length).toBeGreaterThan(6);
  for (const [at, { cursor = "" }] of all.entries())
    expect(await rowsOf(`${query}&after=${encodeURIComponent(cursor)}`)).toEqual(all.slice(at + 1));
});

test("a site is exported without the sites that curators have made of its parts", async () => {
  const urlsOf = async (site: string) => new Set((await rowsOf(`rows=texts&site=${site}`)).map(({ url }) => url));
  const sites = TOWN.slice(1).map((address) => ({ address }));
  await sendNodeCommand(node.dataDir, "site-record-change", { collection: "default", sites });
  const [town, club, team] = TOWN.map((url) => new Set([url]));
  expect(await urlsOf("town.example")).toEqual(town);
  expect(await urlsOf("town.example/club/")).toEqual(club);
  expect(await urlsOf("town.example/club/b/")).toEqual(team);
  expect(await urlsOf("*.town.example")).toEqual(new Set(TOWN));
  const wacz = await (await fetch(`${node.webUrl}/api/v1/collections/default/wacz?site=town.example`)).bytes();
  await using archive = new NodeArchive(node);
  await sendNodeCommand(node.dataDir, "collection-add", { name: "copy", access: "Public" });
  await archive.uploadWacz(Buffer.from(wacz), "copy");
  expect(await archive.cdx("town.example/*", "copy")).toHaveLength(1);
});

test("a link has its text, or else the alt of its image", async () => {
  const rows = await rowsOf("rows=links&site=a.example");
  expect(rows.map(({ text }) => text)).toEqual(["One fern leaf", "Logo", "Third", "Region", null, "Open", "Logo"]);
});

test("a crawler's note has a capture row, but no text row", async () => {
  const ofHome = async (kind: string) => (await rowsOf(`rows=${kind}`)).filter(({ url }) => url === SITE[0]).length;
  expect([await ofHome("captures"), await ofHome("texts")]).toEqual([2, 1]);
});

test("a compressed export has the same lines, and says why it is cut off", async () => {
  const response = await get("compression=gzip");
  expect(response.headers.get("content-disposition")).toContain(".jsonl.gz");
  expect(gunzipSync(await response.bytes()).toString()).toBe(await (await get("")).text());
  const chunks: Uint8Array[] = [];
  const read = async () => {
    for await (const chunk of (await get("compression=gzip&rows=links")).body ?? []) chunks.push(chunk as Uint8Array);
  };
  await expect(read()).rejects.toThrow("terminated");
  const received = gunzipSync(Buffer.concat(chunks), { finishFlush: constants.Z_SYNC_FLUSH }).toString();
  expect(received).toMatch(/"code":"limit".*\n$/);
});
