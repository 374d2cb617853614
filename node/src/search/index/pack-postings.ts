/** Encodes the words of one document for `BatchPostings`. The result refers to nothing else, so any thread can read it. */
import { reusedArray } from "../text/reused-array.ts";
import { ByteWriter } from "./byte-writer.ts";
import type { IndexDocument } from "./document.ts";
import { POSITIONS } from "./postings.ts";
import { STEM_MARK } from "./term-names.ts";

/** The fields whose word positions are stored, in position order. Headings are part of the body. */
const POSITIONAL_FIELDS = ["title", "url", "body"] as const;
/** Lengths below this take one byte. */
const SHORT_BYTES = 0x80;

const long = new ByteWriter();
const emptyImpacts = reusedArray(Uint8Array);
const emptySlots = reusedArray(Uint32Array);
const emptyEnds = reusedArray(Uint32Array);
const emptyPositions = reusedArray(Uint32Array);
const emptyPairs = reusedArray(Uint32Array);

type Words = Pick<IndexDocument, "vocabulary" | "terms" | "words" | "impacts" | "written" | "isInflected">;

/**
 * Writes the number of a document's terms; the length and the bytes of each; and then for each the length of its packed
 * positions, those positions, and its impact. The terms are the written forms, and then the stems of inflected words.
 */
export function packPostings(document: Words, into: ByteWriter): void {
  const { vocabulary, terms, impacts, written, isInflected } = document;
  const forms = written.terms.length;
  const stems: number[] = [];
  const allImpacts = emptyImpacts(forms + terms.length);
  allImpacts.set(written.impacts);
  const slots = emptySlots(terms.length);
  for (let stem = 0; stem < terms.length; stem += 1) {
    if (isInflected[stem] !== true) continue;
    slots[stem] = forms + stems.length;
    allImpacts[forms + stems.length] = impacts[stem] ?? 0;
    stems.push(terms[stem] ?? 0);
  }
  const count = forms + stems.length;
  into.integer(count);
  vocabulary.terms.write(written.terms, into);
  vocabulary.terms.write(stems, into, STEM_MARK.charCodeAt(0));
  const { positions, ends } = positionsOf(document, slots, count);
  for (let index = 0, from = 0; index < count; index += 1) {
    const to = ends[index] ?? 0;
    const start = into.length;
    into.byte(0);
    writePositions(positions, from, to, into);
    const length = into.length - start - 1;
    if (length < SHORT_BYTES) into.buffer[start] = length;
    else writeLongLength(into, start);
    into.byte(allImpacts[index] ?? 0);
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

/**
 * A document's word positions, sorted by term, and the end offset of each term.
 *
 * @param slots - the index of each stem among the written terms
 */
function positionsOf(
  document: Words,
  slots: Uint32Array,
  terms: number,
): { readonly positions: Uint32Array; readonly ends: Uint32Array } {
  const occurrences = occurrencesOf(document, slots);
  const ends = emptyEnds(terms + 1);
  for (let at = 0; at < occurrences.length; at += 2) {
    const next = (occurrences[at] ?? 0) + 1;
    ends[next] = (ends[next] ?? 0) + 1;
  }
  for (let at = 1; at < ends.length; at += 1) ends[at] = (ends[at] ?? 0) + (ends[at - 1] ?? 0);
  // Each entry is the offset for its term's next position, and so finally the term's end offset.
  const positions = emptyPositions(ends[terms] ?? 0);
  for (let at = 0; at < occurrences.length; at += 2) {
    const term = occurrences[at] ?? 0;
    positions[ends[term] ?? 0] = occurrences[at + 1] ?? 0;
    ends[term] = (ends[term] ?? 0) + 1;
  }
  return { positions, ends };
}

/** Pairs of a term's index and a position, in the order of the positions. An inflected word has two. */
function occurrencesOf({ terms, words, written }: Words, slots: Uint32Array): Uint32Array {
  const pairs = emptyPairs(4 * (words.title.length + words.url.length + words.body.length));
  let used = 0;
  for (const field of POSITIONAL_FIELDS) {
    const [stems, forms] = [words[field], written.words[field]];
    const { from, words: most } = POSITIONS[field];
    const count = Math.min(forms.length, most);
    for (let at = 0; at < count; at += 1) {
      const form = forms[at] ?? 0;
      const stem = stems[at] ?? 0;
      pairs[used] = form;
      pairs[used + 1] = from + at;
      pairs[used + 2] = slots[stem] ?? 0;
      pairs[used + 3] = from + at;
      used += written.terms[form] === terms[stem] ? 2 : 4;
    }
  }
  return pairs.subarray(0, used);
}
