/** Finds the documents in which words follow each other: phrases, and words in titles. */
import { POSITIONS, PositionBuffer } from "../index/postings.ts";
import { type DocSet, hasDoc } from "./doc-sets.ts";
import { lowerBound } from "./list-search.ts";
import type { PositionReader, TermList, TermLists } from "./term-lists.ts";
import type { WordSequence } from "./term-uses.ts";

const TITLE_END = POSITIONS.title.from + POSITIONS.title.words;
/** Beyond all positions, and all documents. */
const END = 2 ** 30 - 1;
/** Documents between deadline checks. */
const DEADLINE_CHECK_INTERVAL = 1_024;

export interface SequenceSource {
  readonly lists: TermLists;
  readonly columns: { readonly present: DocSet };
  /** Whether the deadline has passed. What was found so far is then returned. */
  readonly isLate: () => boolean;
}

interface Cursor {
  readonly docs: Uint32Array;
  readonly positions: PositionReader;
  /** Index of the current document in the list, or of the next one. */
  index: number;
}

/** A word of a sequence. It has a list for each term that counts as the word. */
class Step {
  /** Number of words before it in the sequence. */
  readonly offset: number;
  /** Of all its lists. */
  readonly length: number;
  readonly #cursors: readonly Cursor[];
  readonly #merged = new PositionBuffer();

  constructor(terms: readonly TermList[], offset: number, lists: TermLists) {
    this.offset = offset;
    this.length = terms.reduce((sum, { docs }) => sum + docs.length, 0);
    this.#cursors = terms.map((list) => ({ docs: list.docs, positions: lists.positions(list), index: 0 }));
  }

  /** Moves to its first document from this one on, and returns it; `END` if there is none. */
  seek(doc: number): number {
    let first = END;
    for (const cursor of this.#cursors) {
      cursor.index = lowerBound(cursor.docs, doc, cursor.index);
      if (cursor.index < cursor.docs.length) first = Math.min(first, cursor.docs[cursor.index] ?? END);
    }
    return first;
  }

  /** Its positions in the document to which it has moved, ascending. */
  positionsIn(doc: number): PositionBuffer {
    const merged = this.#merged;
    merged.count = 0;
    let found = merged;
    for (const { docs, positions, index } of this.#cursors) {
      if (index === docs.length || docs[index] !== doc) continue;
      if (found.count === 0) found = positions.at(index);
      else found = mergeInto(merged, found, positions.at(index));
    }
    return found;
  }
}

/** Merges from the end, so `first` may be the target itself. */
function mergeInto(target: PositionBuffer, first: PositionBuffer, second: PositionBuffer): PositionBuffer {
  let [left, right] = [first.count, second.count];
  while (target.all.length < left + right) target.grow();
  target.count = left + right;
  for (let at = target.count - 1; at >= 0; at -= 1) {
    const isLeft = right === 0 || (left > 0 && (first.all[left - 1] ?? 0) > (second.all[right - 1] ?? 0));
    if (isLeft) left -= 1;
    else right -= 1;
    target.all[at] = (isLeft ? first.all[left] : second.all[right]) ?? 0;
  }
  return target;
}

/** Goes through the documents that have the rarest word of a sequence, which rules out most documents and positions. */
class Sequence {
  readonly #rarest: Step;
  readonly #others: readonly Step[];
  /** The sequence must start before this position. */
  readonly #end: number;
  readonly #present: DocSet;
  readonly #starts = new PositionBuffer();
  /** The current document; `END` after the last. */
  doc = END;

  constructor(rarest: Step, others: readonly Step[], isInTitle: boolean, present: DocSet) {
    this.#rarest = rarest;
    this.#others = others;
    this.#end = isInTitle ? TITLE_END - others.length : END;
    this.#present = present;
    this.#moveTo(0);
  }

  /** Tests the current document, and moves on to the next. */
  takeDoc(): boolean {
    const isFound = this.#hasWords() && this.#isAdjacent();
    this.#moveTo(this.doc + 1);
    return isFound;
  }

  /** Skips removed documents. During an upgrade they come first, and could use up the time. */
  #moveTo(first: number): void {
    let doc = this.#rarest.seek(first);
    while (doc !== END && !hasDoc(this.#present, doc)) doc = this.#rarest.seek(doc + 1);
    this.doc = doc;
  }

  #hasWords(): boolean {
    for (const step of this.#others) if (step.seek(this.doc) !== this.doc) return false;
    return true;
  }

  #isAdjacent(): boolean {
    const starts = this.#starts;
    const rarest = this.#rarest;
    const { all, count } = rarest.positionsIn(this.doc);
    starts.count = 0;
    for (let at = 0; at < count; at += 1) {
      const start = (all[at] ?? 0) - rarest.offset;
      if (start >= 0 && start < this.#end && start !== POSITIONS.nowhere) starts.add(start);
    }
    for (const step of this.#others) {
      if (starts.count === 0) return false;
      keepFollowed(starts, step.positionsIn(this.doc), step.offset);
    }
    return starts.count > 0;
  }
}

/** Keeps the starts that are followed by one of the ascending positions at the given distance. */
function keepFollowed(starts: PositionBuffer, { all: positions, count }: PositionBuffer, distance: number): void {
  const { all, count: before } = starts;
  let kept = 0;
  // The processor cannot predict which list advances, so the loop computes that instead of branching.
  for (let index = 0, at = 0; index < before && at < count;) {
    const start = all[index] ?? 0;
    const ahead = ((positions[at] ?? 0) - start - distance) | 0;
    if (ahead === 0) {
      all[kept] = start;
      kept += 1;
    }
    const isBehind = ahead >>> 31;
    at += isBehind;
    index += 1 - isBehind;
  }
  starts.count = kept;
}

/**
 * The documents with any of some sequences, ids ascending; a document may be listed repeatedly. All sequences advance
 * together, so that the positions of a word that they share are read once.
 */
export function sequenceMatches(
  forms: readonly WordSequence<TermList>[],
  isInTitle: boolean,
  { lists, columns, isLate }: SequenceSource,
): Uint32Array {
  const sequences = forms.flatMap((form) => {
    const [rarest, ...others] = form
      .map((terms, offset) => new Step(terms, offset, lists))
      .toSorted((a, b) => a.length - b.length);
    return rarest === undefined ? [] : [new Sequence(rarest, others, isInTitle, columns.present)];
  });
  const found: number[] = [];
  do {
    testDocs(sequences, DEADLINE_CHECK_INTERVAL, found);
  } while (sequences.some(({ doc }) => doc !== END) && !isLate());
  return new Uint32Array(found);
}

/** Tests a number of documents, lowest id first. */
function testDocs(sequences: readonly Sequence[], count: number, found: number[]): void {
  for (let left = count; left > 0; left -= 1) {
    let next = sequences[0];
    if (next === undefined) return;
    for (const sequence of sequences) if (sequence.doc < next.doc) next = sequence;
    const { doc } = next;
    if (doc === END) return;
    if (next.takeDoc()) found.push(doc);
  }
}
