/**
 * Inverts a batch of documents in memory: from the words of each document to the documents of each word. The numbers
 * are kept in flat lists, because a batch has several hundred thousand of them.
 */
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import type { AnalysedFields } from "./impact.ts";
import { POSITIONS, PostingsWriter, skipPositions } from "./postings.ts";
import { sortedTerms } from "./sorted-terms.ts";
import type { TermPostings } from "./term-blocks.ts";
import type { Vocabulary } from "./vocabulary.ts";

/** The fields whose word positions are stored, in position order. Headings are part of the body. */
const POSITIONAL_FIELDS = ["title", "url", "body"] as const;

type PostedDocument = Pick<IndexDocument, "terms" | "words" | "impacts" | "vocabulary">;

export class BatchPostings {
  /** Indexed by term number within this batch. */
  readonly #terms: string[] = [];
  /** Term numbers by term; built only if the batch has documents from several vocabularies. */
  #numbers: Map<string, number> | undefined;
  /** Term numbers plus one, indexed by vocabulary number; 0 for terms not seen yet. */
  #ofVocabulary = new Uint32Array(65_536);
  #vocabulary: Vocabulary | undefined;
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

  /** @param doc - id of the document, higher than all before */
  add(doc: number, { terms, words, impacts, vocabulary }: PostedDocument): void {
    if (this.#documents === 0) this.#firstDoc = doc;
    this.#documents += 1;
    if (this.#vocabulary !== vocabulary) this.#change(vocabulary);
    if (this.#used + 2 * terms.length > this.#postings.length) this.#reserve(2 * terms.length);
    const { positions, ends } = positionsOf(words, terms.length);
    for (let index = 0; index < terms.length; index += 1) {
      this.#postings[this.#used] = this.#idOf(terms[index] ?? 0);
      this.#postings[this.#used + 1] = this.#records.length;
      this.#used += 2;
      this.#records.integer(doc - this.#firstDoc);
      this.#records.byte(impacts[index] ?? 0);
      this.#pack(positions, index === 0 ? 0 : (ends[index - 1] ?? 0), ends[index] ?? 0);
    }
  }

  /** Yields every term with its documents, in term order. The lists are valid until the next iteration. */
  *lists(): Generator<TermPostings> {
    const { records, ends } = this.#byTerm();
    const writer = new PostingsWriter();
    for (const id of sortedTerms(this.#terms)) {
      const ofTerm = records.subarray(id === 0 ? 0 : ends[id - 1], ends[id]);
      writer.clear();
      this.#write(writer, ofTerm);
      yield { term: this.#terms[id] ?? "", count: ofTerm.length, isApart: false, ...writer.lists };
    }
  }

  /** @param records - their start offsets */
  #write(writer: PostingsWriter, records: Uint32Array): void {
    const bytes = this.#records.view();
    for (let index = 0; index < records.length; index += 1) {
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
    const larger = new Uint32Array(Math.max(2 * this.#postings.length, this.#used + more));
    larger.set(this.#postings);
    this.#postings = larger;
  }

  #idOf(term: number): number {
    const known = this.#ofVocabulary[term] ?? 0;
    if (known !== 0) return known - 1;
    if (term >= this.#ofVocabulary.length) {
      const larger = new Uint32Array(Math.max(term + 1, this.#ofVocabulary.length * 2));
      larger.set(this.#ofVocabulary);
      this.#ofVocabulary = larger;
    }
    const id = this.#idOfName(this.#vocabulary?.termOf(term) ?? "");
    this.#ofVocabulary[term] = id + 1;
    return id;
  }

  #change(vocabulary: Vocabulary): void {
    if (this.#vocabulary !== undefined) this.#numbers ??= new Map(this.#terms.map((term, id) => [term, id]));
    this.#ofVocabulary.fill(0);
    this.#vocabulary = vocabulary;
  }

  #idOfName(term: string): number {
    const known = this.#numbers?.get(term);
    if (known !== undefined) return known;
    const id = this.#terms.push(term) - 1;
    this.#numbers?.set(term, id);
    return id;
  }

  #pack(positions: Uint32Array, from: number, to: number): void {
    if (from === to) this.#records.integer(POSITIONS.nowhere * 2 + 1);
    let before = 0;
    for (let at = from; at < to; at += 1) {
      const position = positions[at] ?? 0;
      this.#records.integer((position - before) * 2 + (at + 1 === to ? 1 : 0));
      before = position;
    }
  }

  /** Start offsets of the records, sorted by term and document, and the end of each term's entries in that list. */
  #byTerm(): { readonly records: Uint32Array; readonly ends: Uint32Array } {
    const postings = this.#postings.subarray(0, this.#used);
    const ends = new Uint32Array(this.#terms.length + 1);
    for (let at = 0; at < postings.length; at += 2) {
      const behind = (postings[at] ?? 0) + 1;
      ends[behind] = (ends[behind] ?? 0) + 1;
    }
    toPrefixSums(ends);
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
    ...POSITIONS[field],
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
