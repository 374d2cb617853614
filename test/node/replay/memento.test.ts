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

test("the TimeMap is also served as JSON and as index lines", async () => {
  const { json } = await archive.get(`/default/timemap/json/${PAGE}`);
  expect(json).toMatchObject({
    original_uri: PAGE,
    mementos: { list: { length: 3 }, first: { datetime: "2019-01-01T00:00:00Z" } },
  });
  const { text } = await archive.get(`/default/timemap/cdxj/${PAGE}`);
  expect(text).toMatch(/^org,example\)\/page\?a=1&b=2 \d{14} \{/);
});

test("a page that is not archived has neither TimeGate nor TimeMap", async () => {
  for (const path of ["timegate", "timemap/link"]) {
    expect(await archive.get(`/default/${path}/http://example.org/none`)).toMatchObject({ status: 404 });
  }
});
