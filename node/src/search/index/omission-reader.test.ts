/** The captures that decide whether readers are told that a collection is not fully searchable. */
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { scopeOf } from "../../archive/catalog/access.ts";
import { makeDocument } from "./document.ts";
import { IndexWriter } from "./index-writer.ts";
import { OmissionReader } from "./omission-reader.ts";
import { openWriter } from "./schema.ts";

const BLOB = { sequence: 1, hash: "a".repeat(64), collection: "web" };
const TEXT = { title: "", headings: "", body: "", declaredLanguage: undefined, omission: "encrypted" } as const;

function entryOf(url: string, urlkey: string, timestamp = "20190101000000") {
  const document = makeDocument({ url, mime: "application/pdf" }, TEXT);
  return { urlkey, timestamp, digest: "a", bringsText: true, document };
}

async function isAffected(reader: OmissionReader, exclude: string[], cutoff?: string): Promise<boolean> {
  const scope = scopeOf({ name: "web", access: "Public", embargoSeconds: 0, exclude }, new Date());
  return (await reader.withVisible(["web"], () => ({ ...scope, cutoff }))).length > 0;
}

test("a rule that hides the address of a form also hides its response, and the revisits of that", async () => {
  await using dir = await tempDir("omissions");
  const file = join(dir.path, "fulltext.db");
  using database = openWriter(file);
  const writer = new IndexWriter(database);
  const form = entryOf("https://a.example/?z=1", "example,a)/?__wb_method=post&z=1");
  writer.add(BLOB, [form]);
  const revisit = { blob: BLOB, timestamp: form.timestamp, original: { ...form, blob: BLOB } };
  writer.addBorrowed(revisit, entryOf("https://b.example/", "example,b)/"));
  writer.flush();
  const reader = new OmissionReader(file);
  expect([await isAffected(reader, ["example,a)/?z=1"]), await isAffected(reader, [])]).toEqual([false, true]);
});

test("a visible capture is found behind many hidden ones, and follows changes of the rules", async () => {
  await using dir = await tempDir("omissions");
  const file = join(dir.path, "fulltext.db");
  using database = openWriter(file);
  const writer = new IndexWriter(database);
  const hidden = Array.from({ length: 80 }, (_none, n) => entryOf(`https://a.example/${n}`, `example,a)/${n}`));
  writer.commit(BLOB, hidden);
  const reader = new OmissionReader(file);
  expect(await isAffected(reader, ["example,a)/"])).toBe(false);
  writer.commit(BLOB, [entryOf("https://b.example/", "example,b)/", "20200101000000")]);
  reader.changed();
  expect(await isAffected(reader, ["example,a)/"])).toBe(true);
  expect(await isAffected(reader, ["example,a)/"], "20191231000000")).toBe(false);
  expect(await isAffected(reader, ["example,b)/"])).toBe(true);
  expect(await isAffected(reader, ["example,"])).toBe(false);

  database.exec("DELETE FROM meta WHERE key = 'documents'");
  const { renewal } = new IndexWriter(database);
  expect(reader.unreadFiles()).toMatchObject({ done: 0, last: 1 });
  renewal.noteDone(1);
  expect(reader.unreadFiles()).toMatchObject({ done: 1, last: 1 });
});

test("a capture counts from the second in which its embargo ends, and so does a new capture of a hidden text", async () => {
  await using dir = await tempDir("omissions");
  const file = join(dir.path, "fulltext.db");
  using database = openWriter(file);
  const writer = new IndexWriter(database);
  const at = (name: string, time: string) => entryOf(`https://${name}.example/`, `example,${name})/`, time);
  writer.commit(BLOB, [at("a", "20200101010000"), at("b", "20200101130000"), at("c", "20200101120000")]);
  const reader = new OmissionReader(file);
  const isAffectedAt = (cutoff: string) => isAffected(reader, ["example,a)/"], cutoff);
  expect(await isAffectedAt("20200101115959")).toBe(false);
  expect(await isAffectedAt("20200101120000")).toBe(true);
  expect(await isAffectedAt("20200101110000")).toBe(false);
  writer.commit(BLOB, [at("b", "20190101000000")]);
  reader.changed();
  expect(await isAffectedAt("20200101110000")).toBe(true);
});

test("hidden omissions do not name a collection, however many they are and although the index changes", async () => {
  await using dir = await tempDir("omissions");
  const file = join(dir.path, "fulltext.db");
  using database = openWriter(file);
  const writer = new IndexWriter(database);
  writer.commit(BLOB, [entryOf("https://a.example/", "example,a)/")]);
  // Copies of the document, without captures.
  database.exec(`WITH RECURSIVE copies(n) AS (SELECT 2 UNION ALL SELECT n + 1 FROM copies WHERE n < 20000)
    INSERT INTO docs(page, digest, url, host, mime, title, title_words, length, depth, first, last, simhash_a, simhash_b,
      tie, blob, rev) SELECT page, n, url, host, mime, '', 0, 0, 0, first, last, 0, 0, 0, blob, rev FROM copies, docs;
    INSERT OR IGNORE INTO omissions(doc, collection, reason, retries) SELECT id, 'web', 'encrypted', 0 FROM docs`);
  const reader = new OmissionReader(file);
  const first = isAffected(reader, ["example,a)/"]);
  writer.commit(BLOB, [entryOf("https://a.example/", "example,a)/", "20100101000000")]);
  reader.changed();
  expect(await first).toBe(false);
});

test("a new capture that is hidden too does not make a search repeat the scan", async () => {
  await using dir = await tempDir("omissions");
  const file = join(dir.path, "fulltext.db");
  using database = openWriter(file);
  const writer = new IndexWriter(database);
  const at = (n: number, time: string) => entryOf(`https://a.example/${n}`, `example,a)/${n}`, time);
  const hidden = Array.from({ length: 80 }, (_none, n) => at(n, "20220101000000"));
  writer.commit(BLOB, hidden);
  const reader = new OmissionReader(file);
  expect(await isAffected(reader, [], "20200101000000")).toBe(false);
  writer.commit(BLOB, [at(0, "20210101000000")]);
  reader.changed();
  // A scan of several batches yields between them.
  expect(await Promise.race([setImmediate("scanning"), isAffected(reader, [], "20200101000000")])).toBe(false);
  expect(await isAffected(reader, [], "20210101000000")).toBe(true);
});
