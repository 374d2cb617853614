/** Writes a document inside the writer's transaction: its row to the database, its words and text to a text store. */

import type { DatabaseSync } from "node:sqlite";
import { BatchPostings } from "./batch-postings.ts";
import { ByteReader } from "./byte-reader.ts";
import { Omissions } from "./omissions.ts";
import { type ContentEncoder, embeddedContent, type PackedDocument } from "./packed-document.ts";
import { PASSAGE_IDS } from "./passages.ts";
import type { SegmentWriter } from "./segments.ts";
import { textClassOf } from "./text-class.ts";
import { tieBreakerOf } from "./tie-breaker.ts";

/** Where a document belongs. */
export interface DocumentLocation {
  readonly page: number;
  readonly urlkey: string;
  /** Sequence number of the blob that contains it. */
  readonly blob: number;
  readonly digest: string;
  /** 14 digits as a number. */
  readonly timestamp: number;
  readonly rev: number;
  /** `undefined`: it has to be looked up. */
  readonly status: number | undefined;
}

/** Positional parameters bind faster. `OR FAIL` saves the statement journal: after an error, the batch is rolled back. */
const statements = (database: DatabaseSync) => ({
  addDoc: database.prepare(
    `INSERT OR FAIL INTO docs(page, digest, url, host, mime, language, title, title_words, length, depth, first, last, simhash_a,
       simhash_b, tie, blob, rev, main_words, status, class, shown_title, reader, text_hash)
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  ),
});

export class DocumentWriter {
  readonly omissions: Omissions;
  readonly #sql: ReturnType<typeof statements>;
  readonly #texts: TextStore;
  readonly #readerVersion: number;

  constructor(database: DatabaseSync, texts: TextStore, readerVersion: number) {
    this.#readerVersion = readerVersion;
    this.#sql = statements(database);
    this.#texts = texts;
    this.omissions = new Omissions(database);
  }

  /**
   * @param retries - how often it was read again because text was missing
   * @returns its id, and its length in terms; it can be found once the batch is flushed and committed
   */
  add(
    location: DocumentLocation,
    document: PackedDocument,
    retries = 0,
  ): { readonly doc: number; readonly length: number } {
    const { titleWords, bodyWords } = document;
    const { page, digest, timestamp, blob, rev, status } = location;
    const length = titleWords + bodyWords;
    const [simhashA, simhashB] = document.simhash;
    const { lastInsertRowid } = this.#sql.addDoc.run(
      page,
      digest,
      document.url,
      document.host,
      document.mime,
      document.language ?? null,
      document.title,
      titleWords,
      length,
      document.depth,
      timestamp,
      timestamp,
      simhashA,
      simhashB,
      tieBreakerOf(location),
      blob,
      rev,
      document.mainWords ?? null,
      status ?? null,
      textClassOf({ ...document, title: document.shownTitle ?? document.title }, status),
      document.shownTitle ?? null,
      this.#readerVersion,
      document.textHash,
    );
    const doc = Number(lastInsertRowid);
    this.#texts.add(doc, document);
    if (document.omission !== undefined) this.omissions.add({ doc, page }, document.omission, retries);
    return { doc, length };
  }
}

/**
 * Where the words and the text of documents go: into the embedded index, or into the outbox for OpenSearch. All methods
 * are called inside the writer's transaction.
 */
export interface TextStore {
  readonly encode: ContentEncoder;
  /** Bytes that were added since the last flush. */
  readonly pendingBytes: number;
  /** @param doc - id of the document, higher than all before */
  add(doc: number, document: PackedDocument): void;
  /** Completes the batch before it is committed. */
  flush(): void;
  /** Drops the batch, because its transaction failed. */
  forget(): void;
}

/** Stores passages for snippets, and writes the words of all documents of a batch as one segment. */
export function embeddedTexts(database: DatabaseSync, segments: SegmentWriter): TextStore {
  const addPassage = database.prepare("INSERT INTO passages(id, word, bytes, text) VALUES (?, ?, ?, ?)");
  let postings = new BatchPostings();
  let first = 0;
  let last = 0;
  const forget = (): void => {
    postings = new BatchPostings();
  };
  return {
    get pendingBytes() {
      return postings.bytes;
    },
    encode: embeddedContent,
    add: (doc, { content }) => {
      const reader = new ByteReader(content);
      const passages = reader.integer();
      for (let number = 0; number < passages; number += 1) {
        const word = reader.integer();
        const bytes = reader.integer();
        const packed = reader.take(reader.integer());
        addPassage.run(doc * PASSAGE_IDS + number, word, bytes, packed);
      }
      if (postings.size === 0) first = doc;
      last = doc;
      postings.add(doc, content.subarray(reader.at));
    },
    flush: () => {
      if (postings.size > 0) segments.add(postings, first, last);
      forget();
    },
    forget,
  };
}
