import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { makeDocument } from "../index/document.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { openWriter } from "../index/schema.ts";
import type { SourceCapture } from "../index/source.ts";
import { DocColumns } from "./doc-columns.ts";
import { countFacets } from "./facets.ts";
import { Visibility } from "./visibility.ts";

const BLOB = { sequence: 1, hash: "", collection: "web" };

function entry(url: string, digest: string, timestamp: string, mime = "text/html") {
  const capture: SourceCapture = {
    url,
    urlkey: url,
    digest,
    timestamp,
    mime,
    revisit: false,
    payload: () => Promise.reject(new Error("not read")),
  };
  const text = { title: digest, headings: "", body: "", declaredLanguage: undefined };
  return { urlkey: url, timestamp, digest, bringsText: true, document: makeDocument(capture, text) };
}

test("counts a page once, by host and type of its newest text, and in the year of each text", async () => {
  await using dir = await tempDir("facets");
  const database = openWriter(`${dir.path}/fulltext.db`);
  new IndexWriter(database).commit(BLOB, [
    entry("https://a.example/1", "old", "20100101000000"),
    entry("https://a.example/1", "new", "20150101000000"),
    entry("https://a.example/2.pdf", "x", "20150101000000", "application/pdf"),
    entry("https://b.example/3", "y", "20160101000000"),
  ]);
  const columns = new DocColumns();
  columns.refresh(database);
  const visibility = new Visibility(database, columns, { scopes: [], from: undefined, to: undefined });
  database.close();
  const docs = Uint32Array.of(4, 3, 2, 1);
  const newest = Float64Array.from(docs, (doc) => columns.lastOf(doc));
  const { total, facets } = countFacets({ docs, newest }, columns, visibility);
  expect(total).toBe(3);
  expect(facets.host).toEqual([
    { value: "a.example", count: 2 },
    { value: "b.example", count: 1 },
  ]);
  expect(facets.type).toEqual([
    { value: "text/html", count: 2 },
    { value: "application/pdf", count: 1 },
  ]);
  expect(facets.year).toEqual([
    { value: "2015", count: 2 },
    { value: "2010", count: 1 },
    { value: "2016", count: 1 },
  ]);
  expect(facets.language).toEqual([]);
});
