/** Encodes the words of one document for `BatchPostings`. The result refers to nothing else, so any thread can read it. */
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import type { AnalysedFields } from "./impact.ts";
import { POSITIONS } from "./postings.ts";

/** The fields whose word positions are stored, in position order. Headings are part of the body. */
const POSITIONAL_FIELDS = ["title", "url", "body"] as const;
/** Lengths below this take one byte. */
const SHORT_BYTES = 0x80;

const long = new ByteWriter();

/**
 * Writes the number of a document's terms; the length and the bytes of each; and then for each the length of its packed
 * positions, those positions, and its impact.
 */
export function packPostings(
  { vocabulary, terms, words, impacts }: Pick<IndexDocument, "vocabulary" | "terms" | "words" | "impacts">,
  into: ByteWriter,
): void {
  into.integer(terms.length);
  vocabulary.terms.write(terms, into);
  const { positions, ends } = positionsOf(words, terms.length);
  for (let index = 0, from = 0; index < terms.length; index += 1) {
    const to = ends[index] ?? 0;
    const start = into.length;
    into.byte(0);
    writePositions(positions, from, to, into);
    const length = into.length - start - 1;
    if (length < SHORT_BYTES) into.buffer[start] = length;
    else writeLongLength(into, start);
    into.byte(impacts[index] ?? 0);
    from = to;
  }
}

function writePositions(positions: Uint32Array, from: number, to: number, into: ByteWriter): void {
  if (from === to) into.integer(POSITIONS.nowhere * 2 + 1);
  for (let at = from, before = 0; at < to; at += 1) {
    const position = positions[at] ?? 0;
    into.integer((position - before) * 2 + Number(at + 1 === to));
    before = position;
  }
}

/** Replaces the byte at `start` with the length of what follows it. */
function writeLongLength(into: ByteWriter, start: number): void {
  long.clear();
  long.append(into.view(start + 1));
  into.clear(start);
  into.integer(long.length);
  into.append(long.view());
}

/** A document's word positions, sorted by term, and the end offset of each term. */
function positionsOf(
  words: AnalysedFields,
  terms: number,
): { readonly positions: Uint32Array; readonly ends: Uint32Array } {
  const ends = new Uint32Array(terms + 1);
  for (const field of POSITIONAL_FIELDS) countWords(words[field], POSITIONS[field].words, ends);
  for (let at = 1; at < ends.length; at += 1) ends[at] = (ends[at] ?? 0) + (ends[at - 1] ?? 0);
  // Each entry is the offset for its term's next position, and so finally the term's end offset.
  const sorted = { positions: new Uint32Array(ends[terms] ?? 0), ends };
  for (const field of POSITIONAL_FIELDS) placeWords(words[field], POSITIONS[field], sorted);
  return sorted;
}

function countWords(words: readonly number[], most: number, ends: Uint32Array): void {
  for (let at = Math.min(words.length, most) - 1; at >= 0; at -= 1) {
    const next = (words[at] ?? 0) + 1;
    ends[next] = (ends[next] ?? 0) + 1;
  }
}

function placeWords(
  words: readonly number[],
  { from, words: most }: { readonly from: number; readonly words: number },
  { positions, ends }: ReturnType<typeof positionsOf>,
): void {
  const count = Math.min(words.length, most);
  for (let at = 0; at < count; at += 1) {
    const term = words[at] ?? 0;
    positions[ends[term] ?? 0] = from + at;
    ends[term] = (ends[term] ?? 0) + 1;
  }
}
