/**
 * Writes a document inside the writer's transaction: its row to the database, its words and text to a text store. A
 * payload whose text its page already has only adds its captures to that document.
 */

import type { DatabaseSync } from "node:sqlite";
import { BatchPostings } from "./batch-postings.ts";
import { ByteReader } from "./byte-reader.ts";
import { isTransient, Omissions } from "./omissions.ts";
import { packDigest } from "./packed-digest.ts";
import { type ContentEncoder, embeddedContent, type PackedDocument } from "./packed-document.ts";
import { PASSAGE_IDS } from "./passages.ts";
import type { SegmentWriter } from "./segments.ts";
import type { HeldPayload, Sightings, StoredSighting } from "./sightings.ts";
import { noteSpelling } from "./spellings.ts";
import { textClassOf } from "./text-class.ts";
import { tieBreakerOf } from "./tie-breaker.ts";

/** A payload of a page that no document has. */
export interface NewPayload {
  readonly page: number;
  /** The page has neither documents nor captures yet, so none are looked for. */
  readonly isNewPage?: boolean;
  readonly urlkey: string;
  /** Sequence number of a blob that contains it. */
  readonly blob: number;
  readonly digest: string;
  /** At least one. */
  readonly captures: readonly StoredSighting[];
  readonly rev: number;
  /** `undefined`: it has to be looked up. */
  readonly status: number | undefined;
  /** How often it was read again because text was missing. */
  readonly retries?: number;
  /** The version that extracted its text, if that is not the newest. */
  readonly reader?: number | undefined;
}

export interface WrittenPayload extends HeldPayload {
  /** Of its document, in terms; `undefined` if the document was there before. */
  readonly length: number | undefined;
}

/** Bytes of the hash of a text that identify a shared document. */
const KEY_BYTES = 20;

/** The value of the column `text_hash`. It is only compared with that of the same payload. */
export const checksumOf = ({ textHash }: PackedDocument): number => Number.parseInt(textHash.slice(0, 8), 16);

/**
 * The value of the column `digest` in the document that payloads with this text share. `undefined` if the payload needs
 * one of its own: a borrowed text is hidden with its original, a partial one is read again, and captures without any
 * text are listed for the curator.
 */
function sharedKeyOf({ captures, status = 200 }: NewPayload, document: PackedDocument): Buffer | undefined {
  const { omission, bodyWords, textHash } = document;
  const isBorrowed = captures.every(({ text }) => text === 0);
  if (isBorrowed || isTransient(omission) || (omission !== undefined && bodyWords === 0)) return undefined;
  const key = Buffer.from(textHash, "hex").subarray(0, KEY_BYTES);
  // The status decides the class of a text, so an error page must not pass for a capture of the page itself.
  return status === 200 ? key : Buffer.concat([key, Buffer.from(String(status))]);
}

/** The status that a value of the column `digest` stands for. An unshared document counts as 200. */
export function statusInKey(key: unknown): number {
  return key instanceof Uint8Array && key.length > KEY_BYTES
    ? Number(Buffer.from(key.subarray(KEY_BYTES)).toString())
    : 200;
}

function periodOf(captures: readonly StoredSighting[]): readonly [first: number, last: number] {
  let [first, last] = [Number.POSITIVE_INFINITY, 0];
  for (const { timestamp } of captures) [first, last] = [Math.min(first, timestamp), Math.max(last, timestamp)];
  return [first, last];
}

/** Positional parameters bind faster. `OR FAIL` saves the statement journal: after an error, the batch is rolled back. */
const statements = (database: DatabaseSync) => ({
  addDoc: database.prepare(
    `INSERT OR FAIL INTO docs(page, digest, url, host, mime, language, title, title_words, length, depth, first, last, simhash_a,
       simhash_b, tie, blob, rev, main_words, status, class, shown_title, reader, text_hash)
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  ),
  shared: database.prepare("SELECT id FROM docs WHERE page = ? AND digest = ?"),
  widenDoc: database.prepare(
    "UPDATE docs SET first = min(first, ?), last = max(last, ?), rev = ?, status = iif(status > ?, NULL, status) WHERE id = ?",
  ),
  keepReader: database.prepare("UPDATE docs SET reader = min(reader, :reader) WHERE id = :doc"),
});

export class DocumentWriter {
  readonly omissions: Omissions;
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  readonly #texts: TextStore;
  readonly #sightings: Sightings;
  readonly #readerVersion: number;

  constructor(database: DatabaseSync, texts: TextStore, sightings: Sightings, readerVersion: number) {
    this.#readerVersion = readerVersion;
    this.#database = database;
    this.#sql = statements(database);
    this.#texts = texts;
    this.#sightings = sightings;
    this.omissions = new Omissions(database);
  }

  /** The payload can be found once the batch is flushed and committed. */
  add(payload: NewPayload, document: PackedDocument): WrittenPayload {
    const { page, digest, captures, reader } = payload;
    const key = sharedKeyOf(payload, document);
    if (payload.isNewPage === true) return this.#addDocument(payload, document, key);
    const doc = key && (this.#sql.shared.get(page, key)?.["id"] as number | undefined);
    if (doc === undefined) return this.#addDocument(payload, document, key);
    if (captures.some((capture) => this.#sightings.isTaken({ page, doc }, capture))) {
      return this.#addDocument(payload, document, undefined);
    }
    const held = { page, doc, stored: packDigest(digest) };
    this.addCaptures(held, payload);
    if (reader !== undefined) this.#sql.keepReader.run({ reader, doc });
    return { ...held, length: undefined };
  }

  /** If their status is lower than that of the document, the document is classified again. */
  addCaptures(held: HeldPayload, { captures, rev, status }: Pick<NewPayload, "captures" | "rev" | "status">): void {
    for (const capture of captures) this.#sightings.add(held, capture);
    this.#sql.widenDoc.run(...periodOf(captures), rev, status ?? 200, held.doc);
  }

  /** @param key - `undefined` for an unshared document */
  #addDocument(payload: NewPayload, document: PackedDocument, key: Buffer | undefined): WrittenPayload {
    const { titleWords, bodyWords } = document;
    const { page, digest, captures, blob, rev, status, retries = 0 } = payload;
    const length = titleWords + bodyWords;
    const [simhashA, simhashB] = document.simhash;
    const { lastInsertRowid } = this.#sql.addDoc.run(
      page,
      key ?? digest,
      document.url,
      document.host,
      document.mime,
      document.language ?? null,
      document.title,
      titleWords,
      length,
      document.depth,
      ...periodOf(captures),
      simhashA,
      simhashB,
      tieBreakerOf(payload),
      blob,
      rev,
      document.mainWords ?? null,
      status ?? null,
      textClassOf({ ...document, title: document.shownTitle ?? document.title }, status),
      document.shownTitle ?? null,
      payload.reader ?? this.#readerVersion,
      checksumOf(document),
    );
    const doc = Number(lastInsertRowid);
    const held = { page, doc, stored: key === undefined ? null : packDigest(digest), length };
    for (const capture of captures) this.#sightings.add(held, capture, payload.isNewPage);
    if (payload.isNewPage !== true) noteSpelling(this.#database, { doc, page, url: document.url });
    this.#texts.add(doc, document);
    if (document.omission !== undefined) this.omissions.add({ doc, page }, document.omission, retries);
    return held;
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
