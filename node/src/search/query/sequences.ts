/** Finds the documents in which words follow each other: phrases, and words in titles. */
import { POSITIONS, PositionBuffer } from "../index/postings.ts";
import { type DocSet, hasDoc } from "./doc-sets.ts";
import { lowerBound } from "./list-search.ts";
import type { PositionReader, TermList, TermLists } from "./term-lists.ts";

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

/** A word of a sequence. */
interface Step {
  readonly docs: Uint32Array;
  readonly positions: PositionReader;
  /** Number of words before it in the sequence. */
  readonly offset: number;
  /** Index of the current document in the list, or of the next one. */
  index: number;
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
    this.#moveTo(this.#rarest.index + 1);
    return isFound;
  }

  /** Skips removed documents. During an upgrade they come first, and could use up the time. */
  #moveTo(index: number): void {
    const { docs } = this.#rarest;
    let at = index;
    while (at < docs.length && !hasDoc(this.#present, docs[at] ?? 0)) at += 1;
    this.#rarest.index = at;
    this.doc = at < docs.length ? (docs[at] ?? END) : END;
  }

  #hasWords(): boolean {
    for (const step of this.#others) {
      step.index = lowerBound(step.docs, this.doc, step.index);
      if (step.index === step.docs.length || step.docs[step.index] !== this.doc) return false;
    }
    return true;
  }

  #isAdjacent(): boolean {
    const starts = this.#starts;
    const rarest = this.#rarest;
    const { all, count } = rarest.positions.at(rarest.index);
    starts.count = 0;
    for (let at = 0; at < count; at += 1) {
      const start = (all[at] ?? 0) - rarest.offset;
      if (start >= 0 && start < this.#end && start !== POSITIONS.nowhere) starts.add(start);
    }
    for (const step of this.#others) {
      if (starts.count === 0) return false;
      keepFollowed(starts, step.positions.at(step.index), step.offset);
    }
    return starts.count > 0;
  }
}

/** Keeps the starts that are followed by one of the ascending positions at the given distance. */
function keepFollowed(starts: PositionBuffer, { all: positions, count }: PositionBuffer, distance: number): void {
  const { all, count: before } = starts;
  let kept = 0;
  // The processor cannot predict which list advances, so the loop computes that instead of branching.
  for (let index = 0, at = 0; index < before && at < count; ) {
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
  forms: readonly (readonly TermList[])[],
  isInTitle: boolean,
  { lists, columns, isLate }: SequenceSource,
): Uint32Array {
  const sequences = forms.flatMap((form) => {
    const [rarest, ...others] = form
      .map((list, offset): Step => ({ docs: list.docs, positions: lists.positions(list), offset, index: 0 }))
      .toSorted((a, b) => a.docs.length - b.docs.length);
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
