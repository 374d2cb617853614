/**
 * Exports of collections and searches as JSON Lines.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SITE = "http://a.example";
const HOME = `<html lang="en"><title>Ferns</title><p>The maidenhair fern grows in the shade of the old walls.</p>
<a href="/moss#top">Moss</a><img src="leaf.png"></html>`;
const DIGEST = { "WARC-Payload-Digest": `sha256:${sha256Of(Buffer.from(HOME))}` };
const LOST = { "WARC-Payload-Digest": `sha256:${"0".repeat(64)}` };
const OLD = "2020-01-01T00:00:00Z";
const response = (path: string, http: Parameters<typeof httpResponse>[0]) =>
  warcRecord({ uri: `${SITE}${path}`, date: OLD, block: httpResponse(http) });
const revisit = (path: string, fields: Readonly<Record<string, string>>) =>
  warcRecord({
    type: "revisit",
    uri: `${SITE}${path}`,
    date: "2021-01-01T00:00:00Z",
    contentType: "application/http; msgtype=response",
    fields,
    block: httpResponse({ body: "" }),
  });
const SMALL = Buffer.concat([
  warcRecord({ uri: `${SITE}/`, date: OLD, fields: DIGEST, block: httpResponse({ body: HOME }) }),
  revisit("/", DIGEST),
  revisit("/lost", LOST),
  response("/leaf.png", { headers: { "Content-Type": "image/png" }, body: "\x89PNG" }),
  response("/moss", {
    headers: { "Content-Encoding": "gzip" },
    body: gzipSync("<html><p>Moos ist grün, wie ein fern"),
  }),
  response("/old", { status: 301, headers: { Location: "/moss" }, body: "" }),
  response("/paper.pdf", {
    headers: { "Content-Type": "application/pdf" },
    body: pdfFile({ pages: [["Spores of a fern"]] }),
  }),
  warcRecord({ type: "resource", uri: `urn:text:${SITE}/app`, date: OLD, block: "A scripted fern" }),
]);
/** More than one part of a list of matches. With their long URLs, the rows exceed the buffers of a connection. */
const PAGES = 5_100;
const LARGE = Buffer.concat(
  Array.from({ length: PAGES }, (_none, at) =>
    pageRecord(`http://b.example/${at}/${"a".repeat(2_000)}`, `<html><p>lichen ${at}</html>`),
  ),
);
const COLLECTION = "/api/v1/collections/default/export";
const SEARCH = "/api/v1/search/export";
const WITHOUT_LARGE = { exclude: "b.example" };

const cleanUp = new AsyncDisposableStack();
let node: TestNode;
let person: LoggedIn;

async function setRules(fields: Readonly<Record<string, string>>): Promise<void> {
  const all = { name: "default", access: "Public", embargo: "0", exclude: "", rules: "", ...fields };
  expect(await person.send("/collection", "/collection", all)).toBe(303);
}

async function begin(path: string, isLoggedIn = true): Promise<IncomingMessage> {
  const headers = isLoggedIn ? { cookie: person.cookie, "sec-fetch-site": "same-origin" } : {};
  const [started] = (await once(get(`${node.webUrl}${path}`, { headers, agent: false }), "response")) as [
    IncomingMessage,
  ];
  return started;
}

async function read(started: IncomingMessage) {
  const chunks: Buffer[] = [];
  started.on("data", (chunk: Buffer) => chunks.push(chunk)).on("error", () => {});
  await new Promise((resolve) => started.on("close", resolve));
  const lines = Buffer.concat(chunks).toString().split("\n").slice(0, -1);
  const rows: Record<string, unknown>[] = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  return { end: rows.pop(), rows, isTransferred: started.complete };
}

const exported = async (path: string, isLoggedIn = true) => read(await begin(path, isLoggedIn));

beforeAll(async () => {
  node = cleanUp.use(await startTestNode());
  const archive = cleanUp.use(new NodeArchive(node));
  person = await logIn(node);
  for (const bytes of [SMALL, LARGE]) expect((await archive.upload(bytes)).status).toBe(201);
  await archive.searchable(sha256Of(LARGE));
}, 240_000);
beforeEach(() => setRules({}));
afterAll(() => cleanUp.disposeAsync());

test("a logged-in reader gets all captures of a collection", async () => {
  const started = await begin(COLLECTION);
  expect(started.headers).toMatchObject({ "content-type": "application/jsonl", "cache-control": "private, no-store" });
  const { rows, end, isTransferred } = await read(started);
  expect(end).toEqual({ kind: "end", complete: true, rows: PAGES + 8, problems: [] });
  expect([rows.length, isTransferred]).toEqual([PAGES + 8, true]);
  expect(rows[0]).toEqual({
    kind: "capture",
    collection: "default",
    url: `${SITE}/`,
    timestamp: "20200101000000",
    urlkey: "example,a)/",
    record: "response",
    method: "GET",
    status: 200,
    mime: "text/html",
    digest: DIGEST["WARC-Payload-Digest"],
    redirect: null,
    file: sha256Of(SMALL),
    offset: 0,
    host: "a.example",
    length: SMALL.indexOf("\r\n\r\nWARC/"),
    cursor: expect.any(String) as unknown,
  });
});

test("texts come from pages, revisits, documents and browsers, and what is lacking is named", async () => {
  await setRules(WITHOUT_LARGE);
  const { rows, end, isTransferred } = await exported(`${COLLECTION}?rows=texts`);
  const home = {
    kind: "text",
    title: "Ferns",
    language: "en",
    text: expect.stringContaining("maidenhair fern") as unknown,
  };
  expect(rows).toMatchObject([
    { ...home, timestamp: "20200101000000" },
    { ...home, timestamp: "20210101000000" },
    { kind: "gap", url: `${SITE}/lost`, reason: "original-missing" },
    { text: "Moos ist grün, wie ein fern" },
    { status: 301, text: "" },
    { mime: "application/pdf", text: "Spores of a fern" },
    { url: `${SITE}/app`, rendered: true, text: "A scripted fern" },
  ]);
  expect(end).toMatchObject({ complete: false, problems: [{ code: "gaps" }] });
  expect(isTransferred).toBe(true);
});

test("links are absolute, and hidden captures have none", async () => {
  await setRules({ ...WITHOUT_LARGE, rules: "exclude a.example from=2021" });
  const { rows, end } = await exported(`${COLLECTION}?rows=links`);
  expect(rows).toMatchObject([
    { url: `${SITE}/`, relation: "page", target: `${SITE}/moss` },
    { url: `${SITE}/`, relation: "resource", target: `${SITE}/leaf.png` },
    { url: `${SITE}/old`, relation: "redirect", target: `${SITE}/moss` },
  ]);
  expect(end).toMatchObject({ complete: true });
});

test("a revisit does not reveal the text of a hidden original", async () => {
  await setRules({ ...WITHOUT_LARGE, rules: "exclude a.example to=2020" });
  const { rows } = await exported(`${COLLECTION}?rows=texts`);
  expect(rows.map(({ reason }) => reason)).toEqual(["original-missing", "original-missing"]);
});

test("an embargo applies to everyone, and a private collection needs a login", async () => {
  await setRules({ access: "Private", embargo: "36500" });
  for (const path of [COLLECTION, `${SEARCH}?q=fern&collection=default`]) {
    expect(await exported(path)).toMatchObject({ rows: [], end: { complete: true } });
    expect((await begin(path, false)).resume().statusCode).toBe(path === COLLECTION ? 401 : 404);
  }
  await setRules({ access: "Private" });
  expect((await exported(`${SEARCH}?q=fern`, false)).rows).toEqual([]);
});

test("a search exports each of its matches once, beyond the thousandth", async () => {
  const { rows, end } = await exported(`${SEARCH}?q=lichen`);
  expect(end).toEqual({ kind: "end", complete: true, rows: PAGES, problems: [] });
  expect(new Set(rows.map(({ url }) => url)).size).toBe(PAGES);
});

test("a search exports texts and links, within its period and the rules", async () => {
  const found = async (query: string) =>
    (await exported(`${SEARCH}?${query}`)).rows.map(({ url, timestamp }) => [timestamp, url].join(" ")).sort();
  expect(await found("q=fern&rows=texts")).toEqual([
    `20200101000000 ${SITE}/app`,
    `20200101000000 ${SITE}/moss`,
    `20200101000000 ${SITE}/paper.pdf`,
    `20210101000000 ${SITE}/`,
  ]);
  expect(await found("q=maidenhair&rows=links&to=2020")).toEqual(Array(2).fill(`20200101000000 ${SITE}/`));
  await setRules({ exclude: `${SITE}/moss` });
  expect(await found("q=moos&rows=texts")).toEqual([]);
});

test.each(["q=fern&rows=images", "q=fern&limit=0", "q=fern&from=never"])("%s is refused", async (query) => {
  const { statusCode, headers } = (await begin(`${SEARCH}?${query}`)).resume();
  expect([statusCode, headers["content-disposition"]]).toEqual([400, undefined]);
});

test("without a login the transfer fails after 1,000 rows, unless only these were asked for", async () => {
  const end = { complete: false, rows: 1_000, problems: [{ code: "limit" }] };
  expect(await exported(COLLECTION, false)).toMatchObject({ end, isTransferred: false });
  expect(await exported(`${SEARCH}?q=lichen&limit=2000`, false)).toMatchObject({ end, isTransferred: false });
  expect(await exported(`${COLLECTION}?limit=1000`, false)).toMatchObject({ end, isTransferred: true });
});

test("a new restriction breaks off an export whose reader pauses", async () => {
  const started = await begin(COLLECTION);
  await setRules(WITHOUT_LARGE);
  const { rows, end, isTransferred } = await read(started);
  expect([end?.["kind"], isTransferred]).toEqual(["capture", false]);
  expect(rows.length).toBeLessThan(PAGES);
});

test("readers without a login run two exports at a time, and one who leaves frees its place", async () => {
  // These pages have no links, so the exports keep running after their first rows.
  const path = `${COLLECTION}?rows=links`;
  const running = [await begin(path, false), await begin(path, false)];
  const status = async () => (await begin(`${COLLECTION}?limit=1`, false)).resume().statusCode;
  expect(await status()).toBe(503);
  for (const started of running) started.destroy();
  await waitUntil("a free place", async () => (await status()) === 200, { deadlineMs: 30_000 });
});

test("the pages of a collection and of results offer the exports", async () => {
  expect((await person.get("/_files?collection=default")).text).toContain(`href="${COLLECTION}?rows=texts"`);
  const results = await fetch(`${node.webUrl}/search?q=fern`, { headers: { accept: "text/html" } });
  expect(await results.text()).toContain(`href="${SEARCH}?q=fern&amp;rows=links&amp;limit=1000"`);
});

test("a scanned page is a gap in the text of its document", async () => {
  await using other = await startTestNode();
  await using archive = new NodeArchive(other);
  const scan = { operators: "590 0 0 590 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /G ID a EI" };
  const body = pdfFile({ pages: [["Cover sheet"], [scan]] });
  await archive.upload(response("/scan.pdf", { headers: { "Content-Type": "application/pdf" }, body }));
  const text = await (await fetch(`${other.webUrl}${COLLECTION}?rows=texts`)).text();
  expect(text.match(/.+/g)?.map((line): unknown => JSON.parse(line))).toMatchObject([
    { kind: "text", text: "Cover sheet" },
    { kind: "gap", reason: "truncated" },
    { kind: "end", complete: false },
  ]);
});
