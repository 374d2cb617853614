/** What Memento clients (RFC 7089) expect of an archive, in the order of their requests. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const PAGE = "http://example.org/page?a=1&b=2";
const page = (date: string, body: string) => warcRecord({ uri: PAGE, date, block: httpResponse({ body }) });

let node: TestNode;
let archive: NodeArchive;

beforeAll(async () => {
  node = await startTestNode();
  archive = new NodeArchive(node);
  const records = [
    page("2019-01-01T00:00:00Z", "first"),
    page("2020-01-01T00:00:00Z", "second"),
    page("2021-01-01T00:00:00Z", "third"),
    page("no date", "undated"),
  ];
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
});

/** Links of a header or a TimeMap, by relation. */
function linksOf(text: string): ReadonlyMap<string, string> {
  const links = text.matchAll(/<([^>]*)>\s*;\s*rel="([^"]*)"/g);
  return new Map(Array.from(links, ([, uri = "", rel = ""]) => [rel, uri]));
}

test.each(["/default/timegate/", "/default/"])("the TimeGate %s leads to the nearest capture", async (gate) => {
  const asked = { "accept-datetime": "Wed, 01 Apr 2020 00:00:00 GMT" };
  const answer = await archive.get(gate + PAGE, asked);
  expect(answer).toMatchObject({ status: 302, headers: { vary: expect.stringMatching(/accept-datetime/i) as string } });
  expect(linksOf(String(answer.headers["link"])).get("original")).toBe(PAGE);
  const memento = await archive.get(String(answer.headers["location"]));
  expect(memento).toMatchObject({
    status: 200,
    text: "second",
    headers: { "memento-datetime": "Wed, 01 Jan 2020 00:00:00 GMT" },
  });
  const latest = await archive.get(gate + PAGE);
  expect(await archive.get(String(latest.headers["location"]))).toMatchObject({ text: "third" });
});

test("an invalid time is rejected with the expected format", async () => {
  const answer = await archive.get(`/default/timegate/${PAGE}`, { "accept-datetime": "last spring" });
  expect(answer).toMatchObject({
    status: 400,
    text: expect.stringContaining("Thu, 31 May 2007 20:35:00 GMT") as string,
  });
});

test("a capture links to the TimeMap, whose links are absolute and in order", async () => {
  const memento = await archive.get(`/default/2019id_/${PAGE}`);
  const map = await archive.get(linksOf(String(memento.headers["link"])).get("timemap") ?? "");
  expect(map).toMatchObject({ status: 200, headers: { "content-type": "application/link-format" } });
  const links = linksOf(map.text);
  expect([...links.keys()]).toEqual(["original", "self", "timegate", "first memento", "memento", "last memento"]);
  expect(links.get("timegate")).toBe(`${node.url}/default/timegate/${PAGE}`);
  expect(map.text).toContain('from="Tue, 01 Jan 2019 00:00:00 GMT"; until="Fri, 01 Jan 2021 00:00:00 GMT"');
  const last = new URL(links.get("last memento") ?? "");
  expect(await archive.get(last.pathname + last.search)).toMatchObject({ status: 200, text: "third" });
});

test.each(["", "/memento"])("%s/timemap/json is that of MemGator", async (view) => {
  expect((await archive.get(`${view}/timemap/json/${PAGE}`)).json).toMatchObject({
    original_uri: PAGE,
    mementos: { list: { length: 3 }, first: { datetime: "2019-01-01T00:00:00Z" } },
  });
});

test("/web/timemap/json has the rows of the Wayback Machine's CDX server, without lengths", async () => {
  const { json: index } = await archive.get(`/cdx/search/cdx?output=json&from=1990&url=${encodeURIComponent(PAGE)}`);
  const [columns, ...rows] = index as string[][];
  expect(rows).toHaveLength(3);
  const { json } = await archive.get(`/web/timemap/json/${PAGE}`);
  expect(json).toEqual([columns, ...rows.map((row) => row.with(-1, "-"))]);
  expect(await archive.get("/web/timemap/json/http://example.org/none")).toMatchObject({ status: 200, json: [] });
});

test("the TimeMap of a collection has the lines of pywb, as JSON or as an index", async () => {
  const map = await archive.get(`/default/timemap/json/${PAGE}`);
  expect(map.headers["content-type"]).toBe("text/x-ndjson");
  expect(
    map.text
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as object),
  ).toMatchObject(
    [2019, 2020, 2021].map((year) => ({
      urlkey: "org,example)/page?a=1&b=2",
      timestamp: `${year}0101000000`,
      url: PAGE,
    })),
  );
  const { text } = await archive.get(`/default/timemap/cdxj/${PAGE}`);
  expect(text).toMatch(/^org,example\)\/page\?a=1&b=2 \d{14} \{/);
});

test("a page that is not archived has neither TimeGate nor TimeMap", async () => {
  for (const path of ["timegate", "timemap/link"]) {
    expect(await archive.get(`/default/${path}/http://example.org/none`)).toMatchObject({ status: 404 });
  }
});
