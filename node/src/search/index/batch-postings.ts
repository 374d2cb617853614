/**
 * Inverts a batch of documents in memory: from the words of each document to the documents of each word. The documents
 * are kept as they come. At the end, one pass measures the lists of all terms, and another fills them.
 */

import { ByteReader } from "./byte-reader.ts";
import { copyBytes, integerBytes, putInteger } from "./byte-writer.ts";
import { FoundWords } from "./found-words.ts";
import { sortedTerms } from "./sorted-terms.ts";
import { BlockEntry } from "./term-blocks.ts";
import { TermTable } from "./term-table.ts";
import { prefetched } from "./word-table.ts";

/** Documents are stored in chunks of about this many postings, so that nothing is copied when a batch grows. */
const CHUNK_POSTINGS = 128 * 1_024;
/** The first is small, because most batches are. */
const FIRST_CHUNK_POSTINGS = 4_096;
/** Space for the record of a posting. Most take four bytes. */
const RECORD_BYTES = 6;
/** The objects of a stored document. */
const DOCUMENT_BYTES = 256;

/** Numbers per term while the lists are built. They are adjacent because cache misses dominate the cost. */
const STATE = 4;
/** The size of its documents and of its positions; later, where the next of each is written. */
const DOCS = 0;
const POSITIONS = 1;
const LAST_DOC = 2;
const COUNT = 3;

interface StoredDocument {
  readonly doc: number;
  /** The numbers of its terms. */
  readonly terms: Uint32Array;
  /** For each term, the length of its positions, those positions, and its impact. */
  readonly records: Uint8Array;
}

const found = new FoundWords();

export class BatchPostings {
  readonly #terms = new TermTable();
  readonly #documents: StoredDocument[] = [];
  /** What is left of the current chunks. */
  #freeTerms = new Uint32Array(FIRST_CHUNK_POSTINGS);
  #freeRecords = new Uint8Array(FIRST_CHUNK_POSTINGS * RECORD_BYTES);
  #bytes = 0;

  /** Number of documents in the batch. */
  get size(): number {
    return this.#documents.length;
  }

  /** Memory used by the postings and their terms. */
  get bytes(): number {
    return this.#bytes + this.#terms.memoryBytes;
  }

  /**
   * @param doc - id of the document, higher than all before
   * @param packed - by `packPostings`
   */
  add(doc: number, packed: Uint8Array): void {
    const reader = new ByteReader(packed);
    const count = reader.integer();
    found.length = 0;
    for (let index = 0; index < count; index += 1) {
      const length = reader.integer();
      found.addTerm(packed, reader.at, reader.at + length);
      reader.at += length;
    }
    const { terms, records } = this.#allocate(count, packed.length - reader.at);
    this.#terms.numbersOf(packed, found, terms);
    records.set(packed.subarray(reader.at));
    this.#documents.push({ doc, terms, records });
  }

  /** Yields every term with its documents, in term order. An entry is valid until the next iteration. */
  *entries(): Generator<BlockEntry> {
    const sorted = sortedTerms(this.#terms);
    const state = new Uint32Array(STATE * sorted.length);
    for (const document of this.#documents) measure(document, state);
    const { bytes, bounds } = layOut(this.#terms, sorted, state);
    for (const document of this.#documents) fill(document, state, bytes);
    const entry = new BlockEntry(bytes);
    for (let at = 0; at < bounds.length; at += STATE) {
      entry.term = entry.end;
      entry.termEnd = bounds[at] ?? 0;
      entry.docs = entry.termEnd;
      entry.positions = bounds[at + 1] ?? 0;
      entry.end = bounds[at + 2] ?? 0;
      entry.count = bounds[at + COUNT] ?? 0;
      yield entry;
    }
  }

  #allocate(postings: number, recordBytes: number): Omit<StoredDocument, "doc"> {
    if (postings > this.#freeTerms.length) this.#freeTerms = new Uint32Array(postings + CHUNK_POSTINGS);
    if (recordBytes > this.#freeRecords.length) {
      this.#freeRecords = new Uint8Array(recordBytes + CHUNK_POSTINGS * RECORD_BYTES);
    }
    const terms = this.#freeTerms.subarray(0, postings);
    const records = this.#freeRecords.subarray(0, recordBytes);
    this.#freeTerms = this.#freeTerms.subarray(postings);
    this.#freeRecords = this.#freeRecords.subarray(recordBytes);
    this.#bytes += terms.byteLength + recordBytes + DOCUMENT_BYTES;
    return { terms, records };
  }
}

/** Adds the postings of a document to the sizes of their lists. */
function measure({ doc, terms, records }: StoredDocument, state: Uint32Array): void {
  const reader = new ByteReader(records);
  for (let index = 0; index < terms.length; index += 1) {
    const at = (terms[index] ?? 0) * STATE;
    const length = reader.integer();
    reader.at += length + 1;
    state[at + DOCS] = (state[at + DOCS] ?? 0) + integerBytes(doc - (state[at + LAST_DOC] ?? 0)) + 1;
    state[at + POSITIONS] = (state[at + POSITIONS] ?? 0) + length;
    state[at + LAST_DOC] = doc;
    state[at + COUNT] = (state[at + COUNT] ?? 0) + 1;
  }
}

interface Layout {
  /** In term order: each term, and space for its documents and its positions. */
  readonly bytes: Uint8Array;
  /** In the same order: where each of these three ends, and the number of documents. */
  readonly bounds: Uint32Array;
}

/** Turns the sizes in `state` into offsets. */
function layOut({ bytes: names, starts }: TermTable, sorted: Uint32Array, state: Uint32Array): Layout {
  let size = starts[sorted.length] ?? 0;
  for (let at = 0; at < state.length; at += STATE) size += (state[at + DOCS] ?? 0) + (state[at + POSITIONS] ?? 0);
  const bytes = new Uint8Array(size);
  const bounds = new Uint32Array(state.length);
  for (let index = 0, end = 0; index < sorted.length; index += 1) {
    const term = sorted[index] ?? 0;
    const at = term * STATE;
    const docs = copyBytes(names, starts[term] ?? 0, starts[term + 1] ?? 0, bytes, end);
    const positions = docs + (state[at + DOCS] ?? 0);
    end = positions + (state[at + POSITIONS] ?? 0);
    bounds[index * STATE] = docs;
    bounds[index * STATE + 1] = positions;
    bounds[index * STATE + 2] = end;
    bounds[index * STATE + COUNT] = state[at + COUNT] ?? 0;
    state[at + DOCS] = docs;
    state[at + POSITIONS] = positions;
    state[at + LAST_DOC] = 0;
  }
  return { bytes, bounds };
}

/** Writes the postings of a document to their lists, in the format of `postings.ts`. */
function fill({ doc, terms, records }: StoredDocument, state: Uint32Array, bytes: Uint8Array): void {
  let bits = 0;
  // Without a branch, so that the cache misses overlap.
  for (let index = 0; index < terms.length; index += 1) {
    const at = (terms[index] ?? 0) * STATE;
    bits |= (bytes[state[at + DOCS] ?? 0] ?? 0) | (bytes[state[at + POSITIONS] ?? 0] ?? 0);
  }
  prefetched[0] = bits;
  const reader = new ByteReader(records);
  for (let index = 0; index < terms.length; index += 1) {
    const at = (terms[index] ?? 0) * STATE;
    const length = reader.integer();
    const end = reader.at + length;
    state[at + POSITIONS] = copyBytes(records, reader.at, end, bytes, state[at + POSITIONS] ?? 0);
    const impact = putInteger(bytes, state[at + DOCS] ?? 0, doc - (state[at + LAST_DOC] ?? 0));
    bytes[impact] = records[end] ?? 0;
    state[at + DOCS] = impact + 1;
    state[at + LAST_DOC] = doc;
    reader.at = end + 1;
  }
}
