/**
 * Researchers' tools read the exports: warcio fetches the record of each capture row, and DuckDB runs the guide's queries.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NodeArchive, sha256Of } from "../testkit/clients/uploads.ts";
import { startTestNode } from "../testkit/nodes/node-in-process.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const bodyOf = (host: string) => `<html><title>${host}</title><p>Ferns. <a href="http://c.example/">Moss</a></html>`;

function recordsOf(host: string): readonly Buffer[] {
  const [uri, body] = [`http://${host}/`, bodyOf(host)];
  const fields = { "WARC-Payload-Digest": `sha256:${sha256Of(Buffer.from(body))}` };
  const revisit = { type: "revisit", contentType: "application/http; msgtype=response" };
  return [
    warcRecord({ uri, fields, date: "2020-01-01T00:00:00Z", block: httpResponse({ body }) }),
    warcRecord({ uri, fields, date: "2021-01-01T00:00:00Z", block: httpResponse({ body: "" }), ...revisit }),
  ];
}

const COMPRESSED = gzipEach(recordsOf("a.example"));
const PLAIN = Buffer.concat(recordsOf("b.example"));
const ONE_MEMBER = gzipEach([Buffer.concat([pageRecord("http://d.example/1"), pageRecord("http://d.example/2")])]);

const FETCH = `
import gzip, io, json, sys, urllib.request
from warcio.archiveiterator import ArchiveIterator
def fetch(row):
    if row["length"] is None: return None
    url = "%s/api/v1/collections/%s/warcs/%s/content" % (sys.argv[1], row["collection"], row["file"])
    part = "bytes=%d-%d" % (row["offset"], row["offset"] + row["length"] - 1)
    data = urllib.request.urlopen(urllib.request.Request(url, headers={"Range": part})).read()
    records = ([one.rec_type, one.rec_headers["WARC-Target-URI"], one.rec_headers["WARC-Date"][:4], one.content_stream().read().decode()]
        for one in ArchiveIterator(io.BytesIO(data)))
    record = next(records)
    assert row.get("host") == "d.example" or next(records, None) is None
    return record
rows = [row for row in map(json.loads, gzip.open("captures.jsonl.gz")) if row["kind"] == "capture"]
json.dump([[row["host"], fetch(row), row.get("original") and fetch(row["original"])] for row in rows], sys.stdout)
`;
const QUERY =
  "import duckdb, json, sys; print(json.dumps([duckdb.execute(sql).fetchall() for sql in sys.argv[1:]], default=str))";

const cleanUp = new AsyncDisposableStack();
let folder: string;
let server: string;

async function python(pins: readonly string[], ...args: readonly string[]): Promise<unknown> {
  const { stdout } = await promisify(execFile)((await pythonEnv(pins)).python, ["-c", ...args], { cwd: folder });
  return JSON.parse(stdout);
}

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("exported-rows")).path;
  const node = cleanUp.use(await startTestNode());
  server = node.webUrl ?? "";
  const archive = cleanUp.use(new NodeArchive(node));
  for (const bytes of [COMPRESSED, PLAIN, ONE_MEMBER]) expect((await archive.upload(bytes)).status).toBe(201);
  for (const rows of ["captures", "texts", "links"]) {
    const response = await fetch(`${server}/api/v1/collections/default/export?rows=${rows}&compression=gzip`);
    await writeFile(join(folder, `${rows}.jsonl.gz`), await response.bytes());
  }
}, 120_000);
afterAll(() => cleanUp.disposeAsync());

test("file, offset and length fetch exactly the record of a row", { timeout: 300_000 }, async () => {
  const expected = ["a.example", "b.example"].flatMap((host) => {
    const original = ["response", `http://${host}/`, "2020", bodyOf(host)];
    return [
      [host, original, null],
      [host, ["revisit", `http://${host}/`, "2021", ""], original],
    ];
  });
  // Only the first record of a gzip member can be addressed.
  const shared = [
    ["d.example", expect.arrayContaining(["http://d.example/1"]), null],
    ["d.example", null, null],
  ];
  expect(await python(PYTHON_PINS.readers, FETCH, server)).toEqual([...expected, ...shared]);
});

test("DuckDB runs the queries of the guide", { timeout: 300_000 }, async () => {
  const guide = await readFile(new URL("../../docs/read/export.md", import.meta.url), "utf8");
  const queries = [...guide.matchAll(/```sql\n(.+?)```/gs)].map(([, sql = ""]) => sql);
  const written = "SELECT url, year(time), title FROM 'texts.parquet' ORDER BY ALL LIMIT 2";
  expect(await python(PYTHON_PINS.duckdb, QUERY, ...queries, written)).toEqual([
    expect.arrayContaining([
      ["a.example", 2, COMPRESSED.length],
      // The length of an uncompressed record leaves out the two line breaks after it.
      ["b.example", 2, PLAIN.length - 2 * 4],
    ]),
    [["http://c.example/", "Moss", 2]],
    [[6]],
    [2020, 2021].map((year) => ["http://a.example/", year, "a.example"]),
  ]);
});
