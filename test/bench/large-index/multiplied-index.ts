/**
 * A large full-text index, made by multiplying the rows and postings of a small one. That one has real pages with three
 * images each. Their texts are shortened, so that 10 million documents fit in 10 GB.
 */
import { hash } from "node:crypto";
import { readFile, rename } from "node:fs/promises";
import type { DatabaseSync } from "node:sqlite";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { dueBlocks, storeBlocks } from "../../../node/src/search/index/attribute-blocks.ts";
import { ByteWriter } from "../../../node/src/search/index/byte-writer.ts";
import { makeDocument } from "../../../node/src/search/index/document.ts";
import { type BatchEntry, IndexWriter } from "../../../node/src/search/index/index-writer.ts";
import { PASSAGE_IDS } from "../../../node/src/search/index/passages.ts";
import { readChunks } from "../../../node/src/search/index/position-chunks.ts";
import { appendDocs } from "../../../node/src/search/index/postings.ts";
import { renewalStateIn, storeRenewalState } from "../../../node/src/search/index/renewal-state.ts";
import { BLOCK_DOCS, lastRevOf, openWriter, removeDatabase } from "../../../node/src/search/index/schema.ts";
import { SegmentWriter } from "../../../node/src/search/index/segments.ts";
import {
  compareTerms,
  readBlock,
  type TermPostings,
  toBlockEntry,
} from "../../../node/src/search/index/term-blocks.ts";
import { formOfTerm } from "../../../node/src/search/index/term-names.ts";
import { DEFAULT_CAPS } from "../../../node/src/search/text/extraction-caps.ts";
import { extractText } from "../../../node/src/search/text/text-extractor.ts";
import { ALL_BOOKS, openCorpus } from "../../testkit/search/documentation-corpus.ts";
import type { PlainText } from "../corpus/texts.ts";

const PAGES = 2_500;
const IMAGES = [1, 2, 3];
const DOCS_PER_COPY = PAGES * (1 + IMAGES.length);
const TEXT_CHARS = 800;
/** Enough for segments that are not merged again, as in a grown index. */
const COPIES_PER_SEGMENT = 100;
/** Above the sequence numbers of the files that a bench uploads. */
const FIRST_BLOB = 1_000_000;

/** Each copy has its own hosts. Every tenth is in the collection `closed`. */
const COPY_ROWS = [
  `INSERT INTO pages SELECT id + :base, iif(:copy % 10 = 9, 'closed', 'default'),
     replace(urlkey, 'org,example,', printf('org,site%05d,', :copy)) FROM seed.pages`,
  `INSERT INTO docs(id, page, digest, url, host, mime, language, title, title_words, length, depth, first, last, simhash_a,
     simhash_b, tie, blob, rev, main_words, status, class)
   SELECT id + :base, page + :base, digest, replace(url, '.example.', printf('.site%05d.', :copy)),
     replace(host, '.example.', printf('.site%05d.', :copy)), mime, language, title, title_words, length, depth, first, last,
     random() & 0xffffffff, random() & 0xffffffff, random() & 0xffffffff, ${FIRST_BLOB} + :copy, id + :base, main_words,
     status, class FROM seed.docs`,
  `INSERT INTO sightings SELECT page + :base, timestamp, doc + :base, ${FIRST_BLOB} + :copy, text, digest
   FROM seed.sightings`,
  `INSERT INTO passages SELECT id + :base * ${PASSAGE_IDS}, word, bytes, text FROM seed.passages`,
  `INSERT INTO blob_stats(blob, hash, docs, total_len)
   SELECT ${FIRST_BLOB} + :copy, lower(hex(randomblob(32))), docs, total_len FROM seed.blob_stats`,
];

/** What `DocumentRenewal` does to the ids `:from` to `:to`, which rise by `:shift`. Their postings are purged. */
const REPLACE_ROWS = [
  "INSERT INTO removed_docs SELECT :rev + 1 + id - :from, id, 0 FROM docs WHERE id BETWEEN :from AND :to",
  "INSERT INTO arrivals SELECT doc + :shift, doc FROM removed_docs WHERE rev > :rev",
  `DELETE FROM attribute_blocks WHERE block BETWEEN :from / ${BLOCK_DOCS} AND :to / ${BLOCK_DOCS}`,
  "UPDATE docs SET id = id + :shift, rev = :rev + 2 + :to - 2 * :from + id WHERE id BETWEEN :from AND :to",
  "UPDATE sightings SET doc = doc + :shift WHERE page BETWEEN :from AND :to",
  `UPDATE passages SET id = id + :shift * ${PASSAGE_IDS}
   WHERE id >= :from * ${PASSAGE_IDS} AND id < (:to + 1) * ${PASSAGE_IDS}`,
  "UPDATE sqlite_sequence SET seq = :to + :shift WHERE name = 'docs'",
  "DELETE FROM postings WHERE id IN (SELECT t.id FROM segments s JOIN term_blocks t ON segment = s.id WHERE s.first = :from)",
  "DELETE FROM term_blocks WHERE segment IN (SELECT id FROM segments WHERE first = :from)",
  "DELETE FROM segments WHERE first = :from",
];

export async function writeMultipliedIndex(file: string, documents: number): Promise<void> {
  const [seed, partial] = [`${file}.seed`, `${file}.partial`];
  for (const one of [seed, partial]) removeDatabase(one);
  const terms = await writeSeed(seed);
  {
    using database = openWriter(partial);
    // Marks the empty index as one of this version.
    new IndexWriter(database).flush();
    // An interrupted run begins again, so it needs no journal.
    database.exec("PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF");
    database.prepare("ATTACH ? AS seed").run(seed);
    for (let copy = 0; copy * DOCS_PER_COPY < documents; copy += COPIES_PER_SEGMENT) {
      database.exec("BEGIN");
      addRows(database, copy);
      addSegment(database, terms, copy);
      database.exec("COMMIT");
    }
  }
  removeDatabase(seed);
  await rename(partial, file);
}

/** Adds what is left when an upgrade has replaced this many documents: their ids and their postings. */
export async function addReplacedDocuments(file: string, documents: number): Promise<void> {
  const seed = `${file}.seed`;
  const terms = await writeSeed(seed);
  removeDatabase(seed);
  using database = openWriter(file);
  const firstCopy = Math.ceil(lastIdOf(database) / DOCS_PER_COPY);
  const size = COPIES_PER_SEGMENT * DOCS_PER_COPY;
  for (let copy = firstCopy; (copy - firstCopy) * DOCS_PER_COPY < documents; copy += COPIES_PER_SEGMENT) {
    const base = copy * DOCS_PER_COPY;
    database.exec(`BEGIN; WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${size})
      INSERT INTO removed_docs(rev, doc) SELECT ${lastRevOf(database)} + i, ${base} + i FROM n;
      UPDATE sqlite_sequence SET seq = ${base + size} WHERE name = 'docs'`);
    addSegment(database, terms, copy);
    database.exec("COMMIT");
  }
  beginCleanup(database);
}

/**
 * Marks the documents as those of a released program.
 *
 * @returns a function that gives the next million new ids and postings, as the upgrade does; false if none was left
 */
export async function beginUpgrade(file: string, documents: number): Promise<() => boolean> {
  const seed = `${file}.seed`;
  const terms = await writeSeed(seed);
  removeDatabase(seed);
  {
    using database = openWriter(file);
    database.prepare("UPDATE meta SET value = ? WHERE key = 'stem_only'").run(String(documents));
  }
  return () => {
    using database = openWriter(file);
    const from = Number(database.prepare("SELECT min(id) AS id FROM docs").get()?.["id"]);
    if (from > documents) return false;
    const copy = Math.ceil(lastIdOf(database) / DOCS_PER_COPY);
    const to = from - 1 + COPIES_PER_SEGMENT * DOCS_PER_COPY;
    const range = { from, to, shift: copy * DOCS_PER_COPY + 1 - from, rev: lastRevOf(database) };
    database.exec("PRAGMA synchronous = OFF; BEGIN IMMEDIATE");
    for (const sql of REPLACE_ROWS) runWith(database, sql, range);
    addSegment(database, terms, copy);
    storeBlocks(database, dueBlocks(database, documents));
    database.exec("COMMIT");
    return true;
  };
}

/** The documents of one segment, for another engine. */
export async function segmentTexts(): Promise<Iterable<PlainText>> {
  const texts = (await seedPages()).flat();
  return copiesFrom(0).flatMap((copy) =>
    texts.map((text) => ({ ...text, url: text.url.replace(".example.", `.site${copy}.`) })),
  );
}

function lastIdOf(database: DatabaseSync): number {
  return Number(database.prepare("SELECT seq FROM sqlite_sequence WHERE name = 'docs'").get()?.["seq"]);
}

function runWith(database: DatabaseSync, sql: string, integers: Readonly<Record<string, number>>): void {
  const statement = database.prepare(sql);
  statement.setAllowUnknownNamedParameters(true);
  statement.run(Object.fromEntries(Object.entries(integers).map(([name, value]) => [name, BigInt(value)])));
}

function beginCleanup(database: DatabaseSync): void {
  const state = renewalStateIn(database);
  if (state === undefined) throw new Error(`${database.location()} is from another version: delete it`);
  storeRenewalState(database, { ...state, done: 1, last: 1 });
}

/** Each page, followed by its images. Every twentieth is a further text of another page. */
async function seedPages(): Promise<readonly (readonly PlainText[])[]> {
  const pages = (await openCorpus(ALL_BOOKS)).pages.slice(0, PAGES);
  const texts: PlainText[][] = [];
  for (const [at, page] of pages.entries()) {
    const { url } = (at % 20 === 19 && pages[at - 1]) || page;
    const input = { url, mime: "text/html", contentType: "text/html", body: await readFile(page.file) };
    const { title, body } = extractText(input, DEFAULT_CAPS, () => 0);
    const empty = { title: "", body: "", language: "en", timestamp: `${2015 + (at % 9)}0601120000` };
    texts.push([
      { ...empty, url, title, body: body.slice(0, TEXT_CHARS) },
      ...IMAGES.map((n) => ({ ...empty, url: new URL(`/i/${hash("sha1", `${at} ${n}`).slice(0, 10)}.jpg`, url).href })),
    ]);
  }
  return texts;
}

/** Every tenth page has a revisit in a later year. */
async function writeSeed(file: string): Promise<readonly TermPostings[]> {
  const entries: BatchEntry[] = [];
  for (const [at, texts] of (await seedPages()).entries()) {
    const added = texts.map(
      ({ url, title, body, timestamp }, nth): BatchEntry => ({
        urlkey: surt(url),
        digest: hash("sha1", `${at} ${url}`).slice(0, 32),
        timestamp,
        bringsText: true,
        document: makeDocument(
          { url, mime: nth === 0 ? "text/html" : "image/jpeg" },
          { title, body, headings: "", declaredLanguage: "en" },
        ),
      }),
    );
    const revisit = { timestamp: "20250601120000", bringsText: false, document: undefined };
    entries.push(...added, ...(at % 10 === 0 ? added.map((entry) => ({ ...entry, ...revisit })) : []));
  }
  using database = openWriter(file);
  new IndexWriter(database).commit({ sequence: 1, hash: "seed", collection: "default" }, entries);
  const chunk = database.prepare("SELECT chunk FROM places WHERE id = ?");
  const joined = (list: Uint8Array) =>
    Buffer.concat(readChunks(list).map(({ id }) => chunk.get(id)?.["chunk"] as Uint8Array));
  return database
    .prepare("SELECT block FROM postings")
    .all()
    .flatMap((row) => [...readBlock(row["block"] as Uint8Array)])
    .map((term) => (term.isApart ? { ...term, positions: joined(term.positions), isApart: false } : term));
}

const copiesFrom = (first: number) => Array.from({ length: COPIES_PER_SEGMENT }, (_none, at) => first + at);

function addRows(database: DatabaseSync, firstCopy: number): void {
  for (const sql of COPY_ROWS) {
    for (const copy of copiesFrom(firstCopy)) runWith(database, sql, { copy, base: copy * DOCS_PER_COPY });
  }
}

function addSegment(database: DatabaseSync, terms: readonly TermPostings[], firstCopy: number): void {
  // Each segment has its own rare words, so that the vocabulary grows.
  const own = (term: string): string => term.replace(formOfTerm(term), (form) => `${form}x${firstCopy}`);
  const renamed = terms
    .map((one) => (one.count === 1 ? { ...one, term: own(one.term) } : one))
    .sort((a, b) => compareTerms(a.term, b.term));
  const base = firstCopy * DOCS_PER_COPY;
  const batch = { entries: () => multiplied(renamed, copiesFrom(firstCopy)) };
  new SegmentWriter(database).add(batch, base + 1, base + COPIES_PER_SEGMENT * DOCS_PER_COPY);
}

function* multiplied(terms: readonly TermPostings[], copies: readonly number[]) {
  const [docs, positions] = [new ByteWriter(), new ByteWriter()];
  for (const one of terms) {
    docs.clear();
    positions.clear();
    let last = 0;
    for (const copy of copies) {
      const base = copy * DOCS_PER_COPY;
      last = base + appendDocs(one.docs, 0, one.docs.length, last - base, docs);
      positions.append(one.positions);
    }
    yield toBlockEntry({ ...one, count: one.count * copies.length, docs: docs.view(), positions: positions.view() });
  }
}
