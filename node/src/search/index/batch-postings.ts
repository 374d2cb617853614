/**
 * Inverts a batch of documents in memory: from the words of each document to the documents of each word. The numbers
 * are kept in flat lists, because a batch has several hundred thousand of them.
 */

import { ByteReader } from "./byte-reader.ts";
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import type { AnalysedFields } from "./impact.ts";
import { POSITIONS, PostingsWriter, skipPositions } from "./postings.ts";
import { sortedTerms } from "./sorted-terms.ts";
import type { TermPostings } from "./term-blocks.ts";
import { prefetched, type TermNames, TermNumbers } from "./term-numbers.ts";

/** The fields whose word positions are stored, in position order. Headings are part of the body. */
const POSITIONAL_FIELDS = ["title", "url", "body"] as const;

/** Records that are loaded into the processor's cache together, which overlaps their cache misses. */
const PREFETCHED_RECORDS = 256;

/** Writes the number of a document's terms, their numbers, and then the impact and the positions of each. */
export function packPostings(
  { terms, words, impacts }: Pick<IndexDocument, "terms" | "words" | "impacts">,
  into: ByteWriter,
): void {
  into.integer(terms.length);
  for (const term of terms) into.integer(term);
  const { positions, ends } = positionsOf(words, terms.length);
  for (let index = 0, at = 0; index < terms.length; index += 1) {
    const end = ends[index] ?? 0;
    into.byte(impacts[index] ?? 0);
    if (at === end) into.integer(POSITIONS.nowhere * 2 + 1);
    for (let before = 0; at < end; at += 1) {
      const position = positions[at] ?? 0;
      into.integer((position - before) * 2 + Number(at + 1 === end));
      before = position;
    }
  }
}

export class BatchPostings {
  /** Numbers the terms within this batch. */
  readonly #numbers = new TermNumbers();
  readonly #terms = this.#numbers.terms;
  /** These numbers plus one, indexed by those of a vocabulary; 0 for terms not seen yet. Each thread has a vocabulary. */
  readonly #ofVocabulary = new WeakMap<TermNames, Uint32Array>();
  /** For each term in each document of the batch, the term and where its record begins. */
  #postings = new Uint32Array(65_536);
  #used = 0;
  /**
   * Each record has the document (its id minus the first id), the impact and the packed positions. Records are read in
   * a different order than they are written, which is fast only if each posting is contiguous.
   */
  readonly #records = new ByteWriter(65_536);
  #firstDoc = 0;
  #documents = 0;

  /** Number of documents in the batch. */
  get size(): number {
    return this.#documents;
  }

  /** Memory used by the postings. */
  get bytes(): number {
    return this.#records.length + this.#used * Uint32Array.BYTES_PER_ELEMENT;
  }

  /**
   * @param doc - id of the document, higher than all before
   * @param packed - by {@link packPostings}
   */
  add(doc: number, packed: Uint8Array, vocabulary: TermNames): void {
    if (this.#documents === 0) this.#firstDoc = doc;
    this.#documents += 1;
    const reader = new ByteReader(packed);
    const from = this.#used;
    const to = from + 2 * reader.integer();
    if (to > this.#postings.length) this.#reserve(to - from);
    this.#used = to;
    const postings = this.#postings;
    for (let at = from; at < to; at += 2) postings[at] = reader.integer();
    this.#renumber(from, vocabulary);
    for (let at = from, start = reader.at; at < to; at += 2) {
      const end = skipPositions(packed, start + 1);
      postings[at + 1] = this.#records.length;
      this.#records.integer(doc - this.#firstDoc);
      this.#records.copy(packed, start, end);
      start = end;
    }
  }

  /** Yields every term with its documents, in term order. The lists are valid until the next iteration. */
  *lists(): Generator<TermPostings> {
    const sorted = sortedTerms(this.#terms);
    const { records, ends } = this.#byTerm(sorted);
    const all = { records, bytes: this.#records.view() };
    const writer = new PostingsWriter();
    let from = 0;
    for (const id of sorted) {
      const to = ends[id] ?? 0;
      writer.clear();
      this.#write(writer, all, from, to);
      const { docs, positions } = writer.lists;
      yield { term: this.#terms[id] ?? "", count: to - from, isApart: false, docs, positions };
      from = to;
    }
  }

  #write(writer: PostingsWriter, all: SortedRecords, from: number, to: number): void {
    const { records, bytes } = all;
    for (let index = from; index < to; index += 1) {
      if (index % PREFETCHED_RECORDS === 0) prefetch(all, index);
      let at = records[index] ?? 0;
      let doc = (bytes[at] ?? 0) & 0x7f;
      for (let shift = 7; (bytes[at] ?? 0) >= 0x80; shift += 7) {
        at += 1;
        doc |= ((bytes[at] ?? 0) & 0x7f) << shift;
      }
      writer.add(this.#firstDoc + doc, bytes[at + 1] ?? 0);
      writer.positions.copy(bytes, at + 2, skipPositions(bytes, at + 2));
    }
  }

  #reserve(more: number): void {
    // In large steps: memory that is not written yet costs nothing, but a replaced array stays until it is collected.
    const larger = new Uint32Array(Math.max(10 * this.#postings.length, this.#used + more));
    larger.set(this.#postings);
    this.#postings = larger;
  }

  /** Replaces a vocabulary's term numbers with those of this batch, in the postings from `from` on. */
  #renumber(from: number, vocabulary: TermNames): void {
    const postings = this.#postings;
    const ids = this.#idsOf(vocabulary);
    const unseen: number[] = [];
    // Without a branch, so that the cache misses overlap.
    let count = 0;
    for (let at = from; at < this.#used; at += 2) {
      const term = postings[at] ?? 0;
      unseen[count] = term;
      count += Number(ids[term] === 0);
    }
    unseen.length = count;
    const numbers = this.#numbers.numbersOf(unseen.map((term) => vocabulary.terms[term] ?? ""));
    for (let at = 0; at < count; at += 1) ids[unseen[at] ?? 0] = (numbers[at] ?? 0) + 1;
    for (let at = from; at < this.#used; at += 2) postings[at] = (ids[postings[at] ?? 0] ?? 0) - 1;
  }

  #idsOf(vocabulary: TermNames): Uint32Array {
    const ids = this.#ofVocabulary.get(vocabulary);
    if (ids !== undefined && ids.length >= vocabulary.terms.length) return ids;
    const larger = new Uint32Array(2 * vocabulary.terms.length);
    larger.set(ids ?? []);
    this.#ofVocabulary.set(vocabulary, larger);
    return larger;
  }

  /** Start offsets of the records, sorted by term and document, and the end of each term's entries in that list. */
  #byTerm(sorted: Uint32Array): { readonly records: Uint32Array; readonly ends: Uint32Array } {
    const postings = this.#postings.subarray(0, this.#used);
    const ends = new Uint32Array(sorted.length);
    for (let at = 0; at < postings.length; at += 2) {
      const term = postings[at] ?? 0;
      ends[term] = (ends[term] ?? 0) + 1;
    }
    let start = 0;
    for (const term of sorted) {
      const count = ends[term] ?? 0;
      ends[term] = start;
      start += count;
    }
    // Each entry is the offset for its term's next record, and so finally the term's end offset.
    const records = new Uint32Array(postings.length / 2);
    for (let at = 0; at < postings.length; at += 2) {
      const term = postings[at] ?? 0;
      records[ends[term] ?? 0] = postings[at + 1] ?? 0;
      ends[term] = (ends[term] ?? 0) + 1;
    }
    return { records, ends };
  }
}

interface SortedRecords {
  /** Start offsets in `bytes`. */
  readonly records: Uint32Array;
  readonly bytes: Uint8Array;
}

function prefetch({ records, bytes }: SortedRecords, from: number): void {
  const to = Math.min(records.length, from + PREFETCHED_RECORDS);
  let bits = 0;
  for (let index = from; index < to; index += 1) bits |= bytes[records[index] ?? 0] ?? 0;
  prefetched[0] = bits;
}

/** Converts list lengths into start offsets (prefix sums). */
function toPrefixSums(counts: Uint32Array): void {
  for (let at = 1; at < counts.length; at += 1) counts[at] = (counts[at] ?? 0) + (counts[at - 1] ?? 0);
}

/** A document's word positions, sorted by term, and the end offset of each term. */
function positionsOf(
  words: AnalysedFields,
  terms: number,
): { readonly positions: Uint32Array; readonly ends: Uint32Array } {
  const placed = POSITIONAL_FIELDS.map((field) => ({
    from: POSITIONS[field].from,
    known: words[field].slice(0, POSITIONS[field].words),
  }));
  const ends = new Uint32Array(terms + 1);
  for (const { known } of placed) for (const term of known) ends[term + 1] = (ends[term + 1] ?? 0) + 1;
  toPrefixSums(ends);
  // Each entry is the offset for its term's next position, and so finally the term's end offset.
  const positions = new Uint32Array(ends[terms] ?? 0);
  for (const { known, from } of placed) {
    for (let at = 0; at < known.length; at += 1) {
      const term = known[at] ?? 0;
      positions[ends[term] ?? 0] = from + at;
      ends[term] = (ends[term] ?? 0) + 1;
    }
  }
  return { positions, ends };
}
