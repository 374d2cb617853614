/** Tags that users give to pages, searching by tag, and exporting results. */
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";

const FERN = "http://example.org/fern";
const MOSS = "http://example.org/moss";
const FILE = gzipEach([
  pageRecord(FERN, "<title>=1+1</title>plants of the wood"),
  pageRecord(MOSS, "<title>Moss</title>plants of the wood"),
]);

test("a tagged page is found by its tag, and results are downloaded as CSV and WARC", async () => {
  await using node = await startTestNode();
  await using archive = new NodeArchive(node);
  await archive.upload(FILE);
  await archive.searchable(sha256Of(FILE));
  const person = await logIn(node);
  const form = { collection: "default", url: FERN, tags: "Shade\r\nauthor:Jane  Smith\r\n" };
  expect(await person.send(`/tags?collection=default&url=${FERN}`, "/tags", form)).toBe(303);
  expect(await archive.search("tag:shade")).toEqual([FERN]);
  expect(await archive.search('plants tag:"author: jane smith"')).toEqual([FERN]);
  expect(await archive.search("plants -tag:shade")).toEqual([MOSS]);
  expect(await archive.search("plants tag:sun")).toEqual([]);
  const read = async (path: string) => Buffer.from(await (await fetch(`${node.webUrl}${path}`)).arrayBuffer());
  const lines = (await read("/search.csv?q=plants")).toString().split("\r\n");
  expect(lines).toHaveLength(4);
  // Spreadsheets would run it.
  expect(lines.find((line) => line.includes("/fern"))).toContain(`"'=1+1"`);
  const charts = (await read("/charts?collection=default")).toString();
  expect(charts).toMatch(/example\.org<\/th><td>2<\/td>/);
  const warc = gunzipSync(await read("/search.warc.gz?q=tag:shade")).toString();
  expect(warc).toContain(`WARC-Target-URI: ${FERN}\r\n`);
  expect(warc).not.toContain(MOSS);

  const file = { collection: "default", file: sha256Of(FILE), tags: "donor: Botanical society" };
  expect(await person.send("/tokens", "/tags", file)).toBe(303);
  for (const path of [
    "/search?q=tag:donor",
    '/search?q=tag:"donor: botanical society"',
    "/tags?collection=default&tag=donor",
  ]) {
    expect((await read(path)).toString(), path).toContain(`/warcs/${file.file}/content`);
  }
  expect((await read("/_files?collection=default")).toString()).toContain(">donor: Botanical society<");
  // Anonymous readers cannot have the whole files of a collection with exclusions.
  await person.send("/tokens", "/collection", { name: "partial", access: "Public", exclude: MOSS, do: "save" });
  await archive.upload(FILE, "partial");
  await person.send("/tokens", "/tags", { ...file, collection: "partial", tags: "gift" });
  for (const path of ["/search?q=tag:gift", "/tags?collection=partial&tag=gift"]) {
    expect((await person.get(path)).text, path).toContain(file.file);
    expect((await read(path)).toString(), path).not.toContain(file.file);
  }
}, 120_000);
