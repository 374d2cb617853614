/** Postings across batches, merges and removals: what is read is what was written, minus what was removed. */
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { TermLists, termStatements } from "../query/term-lists.ts";
import { BatchPostings } from "./batch-postings.ts";
import { ByteWriter } from "./byte-writer.ts";
import type { AnalysedWords } from "./document.ts";
import { packPostings } from "./pack-postings.ts";
import { openWriter } from "./schema.ts";
import { chooseMerge, SegmentWriter } from "./segments.ts";
import { Vocabulary } from "./vocabulary.ts";

/** SQLite and JavaScript order terms differently where surrogates meet higher code units. */
const TERMS = ["a", "ab", "b", "é", "\u{ff21}", "\u{10400}", "\u{20000}", "zz"];
const uninflected = (vocabulary: Vocabulary, words: AnalysedWords) => ({
  vocabulary,
  ...words,
  written: words,
  isInflected: [],
});
const DOCUMENT = fc.array(fc.constantFrom(...TERMS), { minLength: 1, maxLength: 12 });
const HISTORY = fc.array(
  fc.record({ documents: fc.array(DOCUMENT, { minLength: 1, maxLength: 4 }), removed: fc.array(fc.nat(40)) }),
  { minLength: 1, maxLength: 40 },
);

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_none, at) => from + at);
const vocabularies = [new Vocabulary(), new Vocabulary()] as const;

/** Positions of each term in each remaining document. */
type Expected = Map<string, Map<number, readonly number[]>>;

function addBatch(segments: SegmentWriter, documents: readonly (readonly string[])[], before: number): void {
  const batch = new BatchPostings();
  documents.forEach((words, index) => {
    // Every third document has its terms in another vocabulary, as after a vocabulary was full.
    const vocabulary = vocabularies[index % 3 === 0 ? 0 : 1];
    const names = [...new Set(words)];
    const fields = { title: [], headings: [], url: [], body: words.map((term) => names.indexOf(term)) };
    const impacts = new Uint8Array(names.length).fill(words.length * 7);
    const terms = names.map((term) => vocabulary.numberOf(term));
    const packed = new ByteWriter();
    packPostings(uninflected(vocabulary, { terms, words: fields, impacts }), packed);
    batch.add(before + index + 1, packed.view());
  });
  segments.add(batch, before + 1, before + documents.length);
  while (segments.isMergeDue) segments.merge();
}

function read(database: DatabaseSync, terms: Iterable<string>): Expected {
  const lists = new TermLists(termStatements(database));
  const found: Expected = new Map();
  for (const term of terms) {
    const list = lists.find(term);
    if (list === undefined) continue;
    const positions = lists.positions(list);
    const placesAt = (index: number): readonly number[] => {
      const { all, count } = positions.at(index);
      return Array.from(all.subarray(0, count), (at) => at - 512);
    };
    found.set(term, new Map(Array.from(list.docs, (doc, index) => [doc, placesAt(index)])));
  }
  return found;
}

/** An index and its expected contents, changed together. */
class Mirrored {
  readonly #database: DatabaseSync;
  readonly #segments: SegmentWriter;
  readonly #expected: Expected = new Map();
  readonly #terms = new Set(TERMS);
  #last = 0;
  #removed = 0;

  constructor(database = openWriter(":memory:")) {
    this.#database = database;
    this.#segments = new SegmentWriter(database);
  }

  add(documents: readonly (readonly string[])[]): void {
    addBatch(this.#segments, documents, this.#last);
    for (const body of documents) {
      this.#last += 1;
      for (const [at, term] of body.entries()) {
        this.#terms.add(term);
        const docs = this.#expected.get(term) ?? new Map<number, readonly number[]>();
        this.#expected.set(term, docs.set(this.#last, [...(docs.get(this.#last) ?? []), at]));
      }
    }
  }

  remove(docs: readonly number[]): void {
    this.noteRemoved(docs);
    while (!this.#segments.purge());
  }

  noteRemoved(docs: readonly number[]): void {
    for (const doc of docs.filter((id) => id <= this.#last)) {
      this.#removed += 1;
      this.#database.prepare("INSERT INTO removed_docs(rev, doc) VALUES (?, ?)").run(this.#removed, doc);
    }
    const gone = new Set(docs);
    for (const [term, held] of this.#expected) {
      for (const doc of held.keys()) if (gone.has(doc)) held.delete(doc);
      if (held.size === 0) this.#expected.delete(term);
    }
  }

  check(): void {
    expect(read(this.#database, this.#terms)).toEqual(this.#expected);
    this.#database.close();
  }
}

test("after any additions and removals, each term has its documents and positions", async () => {
  await fc.assert(
    fc.property(HISTORY, (history) => {
      const index = new Mirrored();
      for (const { documents, removed } of history) {
        index.add(documents);
        index.remove(removed);
      }
      index.check();
    }),
    { numRuns: 60 },
  );
});

/** So many documents that the positions of a word are stored in chunks. */
const MANY = 9_000;

test("positions of common words are read from their chunks, also after merges and removals", { tags: "system" }, () => {
  const index = new Mirrored();
  const batches = [MANY, 40, MANY, 40, 40, 40, 40, 40];
  for (const [batch, size] of batches.entries()) {
    index.add(
      Array.from({ length: size }, (_none, at) => [
        "a",
        at % 3 === 0 ? "b" : "ab",
        "a",
        batch % 2 === 0 ? "zz" : "é",
        "a",
      ]),
    );
  }
  index.remove([1, 2, 500, MANY + 7, MANY + 45]);
  index.remove(range(2_000, 7_000));
  index.check();
});

/** Each has a word of its own, and a common one whose positions are stored in chunks. */
const OWN_WORDS = range(1, 6_001).map((doc) => [`own${doc}`.padEnd(60, "x"), ...Array<string>(10).fill("a")]);

test("removing a document writes few pages of its segment", async () => {
  await using dir = await tempDir("segments");
  const database = openWriter(join(dir.path, "index.db"));
  const index = new Mirrored(database);
  index.add(OWN_WORDS);
  database.exec("PRAGMA wal_checkpoint(TRUNCATE); BEGIN");
  index.remove([300]);
  database.exec("COMMIT");
  const pages = Number(database.prepare("PRAGMA page_count").get()?.["page_count"]);
  expect(database.prepare("PRAGMA wal_checkpoint").get()?.["log"]).toBeLessThan(pages / 5);
  index.check();
});

test("a segment that loses most documents is packed anew, and no key of a block keeps their words", () => {
  const database = openWriter(":memory:");
  const index = new Mirrored(database);
  const count = (rows: string) => Number(database.prepare(`SELECT count(*) AS n FROM ${rows}`).get()?.["n"]);
  index.add(OWN_WORDS);
  const [blocks, chunks] = [count("postings"), count("places")];
  index.remove(range(1, 6_001).filter((doc) => doc % 10 !== 0));
  expect(count("postings")).toBeLessThan(blocks / 5);
  expect(count("places")).toBeLessThan(chunks / 5);
  expect(count("term_blocks WHERE first <> 'a' AND first NOT GLOB '*0x*'")).toBe(0);
  index.remove(range(1, 6_001));
  expect(["segments", "term_blocks", "postings", "places"].map(count)).toEqual([0, 0, 0, 0]);
  index.check();
});

test("a purge that fails keeps its earlier steps, and can be repeated", { tags: "system" }, () => {
  const database = openWriter(":memory:");
  const index = new Mirrored(database);
  const words = range(1, 2_001).map((doc) => `own${10_000 + doc}`.padEnd(1_200, "x"));
  index.add(words.map((word) => [word]));
  index.noteRemoved([1, 4, 1_999]);
  database.exec(`CREATE TEMP TRIGGER full BEFORE UPDATE ON postings WHEN instr(old.block, CAST('own11999' AS BLOB))
    BEGIN SELECT RAISE(ROLLBACK, 'disk is full'); END; BEGIN`);
  expect(() => index.remove([])).toThrow("disk is full");
  const found = read(database, words);
  expect(words.filter((word) => !found.has(word))).toEqual([words[0], words[3]]);
  database.exec("DROP TRIGGER full");
  index.remove([]);
  index.check();
});

test("a word may occur thousands of times in one document", () => {
  const index = new Mirrored();
  index.add([126, 127, 128, 3_000].map((count) => ["b", ...Array<string>(count).fill("a"), "zz"]));
  index.check();
});

test("the memory of a batch includes its terms", () => {
  const vocabulary = new Vocabulary();
  const terms = Array.from({ length: 10_000 }, (_none, at) => vocabulary.numberOf(String(at).padEnd(64, "x")));
  const words = { title: [], headings: [], url: [], body: [] };
  const packed = new ByteWriter();
  packPostings(uninflected(vocabulary, { terms, words, impacts: new Uint8Array(terms.length) }), packed);
  const batch = new BatchPostings();
  batch.add(1, packed.view());
  expect(batch.bytes).toBeGreaterThan(64 * terms.length);
});

test("eight segments of one size class are merged, and so are long runs of small segments", () => {
  const sizes = (...bytes: number[]) => bytes.map((size) => ({ bytes: size }));
  expect(chooseMerge(sizes(...Array<number>(7).fill(100)))).toBe(0);
  expect(chooseMerge(sizes(...Array<number>(8).fill(100), 10_000_000))).toBe(8);
  expect(chooseMerge(sizes(...Array<number>(8).fill(64 * 1024 * 1024)))).toBe(0);
  const mixed = Array.from({ length: 32 }, (_, at) => (at % 5 === 0 ? 200_000 : 100));
  expect(chooseMerge(sizes(...mixed))).toBe(32);
});
