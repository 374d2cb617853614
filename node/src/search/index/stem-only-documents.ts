/**
 * Finds the documents (indexed texts of pages) of which an earlier version indexed only the word stems, such as "fern", and
 * not the words as they are written, such as "ferns". Also reads what the database has of them, so that they can be
 * upgraded.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { ByteReader } from "./byte-reader.ts";
import { PASSAGE_IDS, PASSAGES_OF_DOCUMENT, type PackedPassage, textOrNothing } from "./passages.ts";
import { lastStemOnlyDoc, openReader } from "./schema.ts";
import type { StoredRow, StoredWords } from "./stored-texts.ts";
import { readEntries, termOfEntry } from "./term-blocks.ts";

const ROW = `SELECT id AS doc, url, mime, language, title, shown_title AS shownTitle, main_words AS mainWords,
  reason AS omission, text_hash AS checksum FROM docs LEFT JOIN omissions ON doc = id WHERE id = ?`;
const IN_FILE = `FROM sightings s CROSS JOIN docs d ON d.id = s.doc WHERE s.blob = :blob AND s.doc <= :last`;
const BLOCKS = `SELECT block FROM segments s CROSS JOIN term_blocks t ON t.segment = s.id CROSS JOIN postings p ON p.id = t.id
  WHERE s.first <= :to AND s.last >= :from`;
const SEGMENT_END = "SELECT min(last) AS last FROM segments WHERE last >= ?";

/** Old documents are upgraded in groups, whose words are all held in memory at once. These are the limits of one group. */
const GROUP = { documents: 5_000, words: 2_000_000 } as const;

/**
 * Whether a full-text database has or had texts of which an earlier version indexed only the word stems. False if the
 * database is missing or damaged, because it is then built anew.
 */
export function wasIndexedByStems(file: string): boolean {
  try {
    using database = openReader(file);
    return database.prepare("SELECT 1 FROM docs LIMIT 1").get() !== undefined && lastStemOnlyDoc(database) > 0;
  } catch {
    return false;
  }
}

export class StemOnlyDocuments {
  readonly #database: DatabaseSync;
  readonly #last: number;

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.#last = lastStemOnlyDoc(database);
  }

  /** The ids of the documents that came from this file, and of which an earlier version indexed only the word stems. */
  ofFile(blob: number): readonly number[] {
    const sql = `SELECT DISTINCT doc ${IN_FILE} AND d.blob = :blob ORDER BY doc`;
    return prepared(this.#database, sql)
      .all({ blob, last: this.#last })
      .map((row) => Number(row["doc"]));
  }

  /** Whether a file contains the content, and not just a revisit, of a text of which only the word stems are indexed. */
  hasPayloadIn(blob: number): boolean {
    const sql = `SELECT 1 ${IN_FILE} AND s.text > 0 LIMIT 1`;
    return prepared(this.#database, sql).get({ blob, last: this.#last }) !== undefined;
  }

  /**
   * The ids of the next documents after `doc` of which only the word stems are indexed. All are in the same segment
   * (separately stored part of the index), because `wordsOf` has to read each segment that they are in completely.
   */
  groupAfter(doc: number): readonly number[] {
    const sql = `SELECT id, length FROM docs WHERE id > :doc AND id <= :last ORDER BY id LIMIT ${GROUP.documents}`;
    const rows = prepared(this.#database, sql).all({ doc, last: this.#last });
    const end = Number(prepared(this.#database, SEGMENT_END).get(rows[0]?.["id"] ?? 0)?.["last"] ?? this.#last);
    const group: number[] = [];
    let words = 0;
    for (const { id, length } of rows) {
      if (words >= GROUP.words || Number(id) > end) break;
      group.push(Number(id));
      words += Number(length);
    }
    return group;
  }

  /** `undefined` if the document was removed. */
  row(doc: number): StoredRow | undefined {
    // The cast is safe, because the query's columns are the members of the type.
    return prepared(this.#database, ROW).get(doc) as StoredRow | undefined;
  }

  /**
   * The stored text of a document, in compressed pieces. Empty if the archive searches with OpenSearch, which then has the
   * texts.
   */
  passages(doc: number): readonly PackedPassage[] {
    return prepared(this.#database, PASSAGES_OF_DOCUMENT).all(doc * PASSAGE_IDS) as unknown as PackedPassage[];
  }

  /**
   * Returns the stored text and all indexed word stems of each of these documents. The index leads only from a word to its
   * documents, so this reads all words of the segment (separately stored part of the index) that has the documents.
   */
  wordsOf(group: readonly number[]): ReadonlyMap<number, StoredWords> {
    const stems = new Map(group.map((doc): [number, string[]] => [doc, []]));
    const range = { from: group[0] ?? 0, to: group.at(-1) ?? 0 };
    for (const entry of readEntries(this.#blocksOf(range))) {
      const reader = new ByteReader(entry.bytes.subarray(entry.docs, entry.positions));
      let term: string | undefined;
      // Each document id is followed by one byte with the word's ranking weight, which `reader.at += 1` skips.
      for (let doc = 0; !reader.isAtEnd && doc < range.to; reader.at += 1) {
        doc += reader.integer();
        if (!stems.has(doc)) continue;
        term ??= termOfEntry(entry);
        stems.get(doc)?.push(term);
      }
    }
    return new Map(group.map((doc) => [doc, { body: textOrNothing(this.passages(doc)), stems: stems.get(doc) ?? [] }]));
  }

  /**
   * Marks a document's text as extracted by an outdated version. It is then extracted from the archive file again when that
   * file is retried after a failure, or when a later version renews old texts. A document that replaces this one inherits
   * the mark.
   */
  markOutdated(doc: number): void {
    prepared(this.#database, "UPDATE docs SET reader = 0 WHERE id = ?").run(doc);
  }

  *#blocksOf(range: Readonly<Record<"from" | "to", number>>): Generator<Uint8Array, void> {
    for (const row of prepared(this.#database, BLOCKS).iterate(range)) yield row["block"] as Uint8Array;
  }
}
