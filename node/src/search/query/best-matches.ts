/**
 * Selects the matches that can be among the top hits. Matches are scored by their impacts, and a heap keeps the best.
 * A match is skipped if its impact for the weightiest word is too low for the heap, whatever its other impacts are.
 * When a page has several texts, a text is left out if another text of the page is better in every word.
 */

import { IMPACT_MAX } from "../index/impact.ts";
import type { DocColumns } from "./doc-columns.ts";
import { ENTRIES_PER_SEARCH, lowerBound } from "./list-search.ts";
import { impactShare, presenceFactor, roughScore } from "./ranking.ts";
import type { Unit } from "./resolve.ts";
import { asNumbers, withScratchBytes } from "./scratch-bytes.ts";
import type { TermList } from "./term-lists.ts";

/** A document with the best impact of each unit of the query. */
export interface ScoredDocument {
  readonly doc: number;
  readonly impacts: readonly number[];
}

/** Impacts read between deadline checks, about 2 ms. The first batch is always read. */
const IMPACTS_PER_BATCH = 262_144;
const MAX_DOCS_PER_BATCH = 4_096;

/** Best impact of a unit in each document; 0 = the document does not have it, or was not read. */
interface UnitImpacts {
  readonly unit: Unit;
  readonly best: Uint8Array;
}

/**
 * Reads the impacts in some documents, and possibly in others.
 *
 * @param wanted - highest id first
 * @param least - lower impacts may be left unread
 */
function readImpacts({ unit, best }: UnitImpacts, wanted: Uint32Array, least = 0): void {
  if (wanted.length === 0) return;
  for (const list of unit.terms) {
    const from = lowerBound(list.docs, wanted.at(-1) ?? 0);
    const to = lowerBound(list.docs, (wanted[0] ?? 0) + 1, from);
    if (to - from > ENTRIES_PER_SEARCH * wanted.length) searchImpacts(list, wanted, from, best);
    else copyImpacts(list, { from, to, least }, best);
  }
}

function copyImpacts(
  { docs, impacts }: TermList,
  { from, to, least }: Readonly<Record<"from" | "to" | "least", number>>,
  best: Uint8Array,
): void {
  for (let at = from; at < to; at += 1) {
    const impact = impacts[at] ?? 0;
    if (impact < least) continue;
    const doc = docs[at] ?? 0;
    if (impact > (best[doc] ?? 0)) best[doc] = impact;
  }
}

function searchImpacts({ docs, impacts }: TermList, wanted: Uint32Array, from: number, best: Uint8Array): void {
  let at = from;
  for (let index = wanted.length - 1; index >= 0; index -= 1) {
    const doc = wanted[index] ?? 0;
    at = lowerBound(docs, doc, at);
    if (at < docs.length && docs[at] === doc) best[doc] = Math.max(best[doc] ?? 0, impacts[at] ?? 0);
  }
}

/**
 * Finds texts that cannot be shown because another text of their page is at least as good in every word. Of equal ones,
 * the one with the lower tie-breaker stays.
 */
class TextsOfPages {
  readonly #unitsImpacts: readonly UnitImpacts[];
  readonly #columns: DocColumns;
  /** The text of each page with which the others are compared; 0 = none so far. */
  readonly #best: Int32Array;

  constructor(unitsImpacts: readonly UnitImpacts[], columns: DocColumns, lend: (bytes: number) => Uint8Array) {
    this.#unitsImpacts = unitsImpacts;
    this.#columns = columns;
    this.#best = asNumbers(lend(columns.isOneEach ? 0 : (columns.maxPage + 1) * Int32Array.BYTES_PER_ELEMENT));
  }

  /** Whether a better text of the page is known. If not, and the text dominates the known one, it replaces it. */
  isDominated(doc: number): boolean {
    const page = this.#columns.page[doc] ?? 0;
    if (this.#columns.hasOneText(page)) return false;
    const known = this.#best[page] ?? 0;
    if (known === doc) return false;
    if (known !== 0 && this.#dominates(known, doc) && !this.#winsTie(doc, known)) return true;
    if (known === 0 || this.#dominates(doc, known)) this.#best[page] = doc;
    return false;
  }

  /** Whether a text's class, and its impact for every word, are at least as good as another's. */
  #dominates(doc: number, other: number): boolean {
    for (const { best } of this.#unitsImpacts) if ((best[doc] ?? 0) < (best[other] ?? 0)) return false;
    return this.#columns.factorOf(doc) >= this.#columns.factorOf(other);
  }

  #winsTie(doc: number, known: number): boolean {
    const { tie } = this.#columns;
    return this.#dominates(doc, known) && (tie[doc] ?? 0) < (tie[known] ?? 0);
  }
}

interface TopOptions {
  /** Weight of each unit of the query. */
  readonly weights: Float64Array;
  /** At most this many documents are chosen by their scores. */
  readonly limit: number;
  /** A few documents that are chosen in addition, regardless of their scores. */
  readonly always: readonly number[];
  readonly columns: DocColumns;
  /** Whether the deadline has passed. Matches not scored by then are left out. */
  readonly isLate: () => boolean;
}

/** Skips the matches whose impact for the weightiest unit is too low for a score. */
class ImpactFloor {
  readonly #weights: Float64Array;
  readonly #unit: number;
  /** The highest impacts that a match below the floor can have, except that the unit has the floor itself. */
  readonly #impacts: number[];
  readonly #kept = new Uint32Array(MAX_DOCS_PER_BATCH);
  /** Set if a weak text can decide which other texts of its page are compared. With one unit, it cannot. */
  readonly #pages: DocColumns | undefined;
  readonly deciding: UnitImpacts | undefined;

  constructor(unitsImpacts: readonly UnitImpacts[], { weights, columns }: TopOptions) {
    const isFound = unitsImpacts.map(({ unit }) => unit.terms.length > 0);
    const usable = Array.from(weights, (weight, unit) => (isFound[unit] ? weight : -1));
    this.#weights = weights;
    this.#unit = usable.indexOf(Math.max(...usable));
    this.#impacts = isFound.map((found, unit) => (found && unit !== this.#unit ? IMPACT_MAX : 0));
    this.#pages = columns.isOneEach || unitsImpacts.length === 1 ? undefined : columns;
    this.deciding = unitsImpacts[this.#unit];
  }

  /**
   * The documents that may reach a score, valid until the next call. Reads their impacts for the deciding unit.
   *
   * @param score - at least that of the previous call
   */
  reaching(score: number, docs: Uint32Array): Uint32Array {
    if (this.deciding === undefined) return docs;
    const impacts = this.#impacts;
    let floor = impacts[this.#unit] ?? 0;
    while (floor < IMPACT_MAX && roughScore(impacts, this.#weights) < score) {
      floor += 1;
      impacts[this.#unit] = floor;
    }
    readImpacts(this.deciding, docs, this.#pages === undefined ? floor : 0);
    return floor === 0 ? docs : this.#kept.subarray(0, this.#keep(docs, this.deciding.best, floor));
  }

  #keep(docs: Uint32Array, best: Uint8Array, floor: number): number {
    const kept = this.#kept;
    const pages = this.#pages;
    let count = 0;
    for (let at = 0; at < docs.length; at += 1) {
      const doc = docs[at] ?? 0;
      if ((best[doc] ?? 0) < floor && (pages === undefined || pages.hasOneText(pages.page[doc] ?? 0))) continue;
      kept[count] = doc;
      count += 1;
    }
    return count;
  }
}

/** Scores matches and keeps the best. */
class MatchScorer {
  readonly #unitsImpacts: readonly UnitImpacts[];
  readonly #texts: TextsOfPages;
  readonly #best: TopDocuments;
  readonly #scores: RoughScores;
  readonly #floor: ImpactFloor;
  readonly #columns: DocColumns;

  constructor(units: readonly Unit[], options: TopOptions, lend: (bytes?: number) => Uint8Array) {
    const { columns, weights, limit } = options;
    const nothing = new Uint8Array();
    this.#unitsImpacts = units.map((unit) => ({ unit, best: unit.terms.length === 0 ? nothing : lend() }));
    this.#texts = new TextsOfPages(this.#unitsImpacts, columns, lend);
    this.#floor = new ImpactFloor(this.#unitsImpacts, options);
    this.#columns = columns;
    this.#best = new TopDocuments(limit, columns.tie);
    const impacts = this.#unitsImpacts.map(({ best }) => best);
    this.#scores = new RoughScores(impacts, weights, MAX_DOCS_PER_BATCH);
  }

  /** @param matches - highest id first */
  score(matches: Uint32Array): void {
    const docs = this.#floor.reaching(this.#best.minScore, matches);
    this.#best.skip(matches.length - docs.length);
    for (const unitImpacts of this.#unitsImpacts)
      if (unitImpacts !== this.#floor.deciding) readImpacts(unitImpacts, docs);
    const scores = this.#scores.of(docs);
    // Without words, the class alone decides.
    if (this.#unitsImpacts.length === 0) scores.fill(1);
    if (this.#columns.isOneEach) this.#best.offerAll(docs, scores, this.#columns);
    else this.#offerTexts(docs, scores);
  }

  #offerTexts(docs: Uint32Array, scores: Float64Array): void {
    for (let at = 0; at < docs.length; at += 1) {
      const doc = docs[at] ?? 0;
      if (!this.#texts.isDominated(doc)) this.#best.offer(doc, (scores[at] ?? 0) * this.#columns.factorOf(doc));
    }
  }

  /** @param always - documents that are chosen in addition to the best */
  chosen(always: readonly number[]): { readonly best: readonly ScoredDocument[]; readonly rest: number } {
    const added = Uint32Array.from(always).sort().reverse();
    for (const unitImpacts of this.#unitsImpacts) readImpacts(unitImpacts, added);
    // Some were kept before the best text of their page was seen.
    const docs = new Set([...[...this.#best.docs].filter((doc) => !this.#texts.isDominated(doc)), ...always]);
    const impactsOf = (doc: number): readonly number[] => this.#unitsImpacts.map(({ best }) => best[doc] ?? 0);
    const rest = this.#unitsImpacts.length === 0 ? 0 : this.#best.rest;
    return { best: Array.from(docs, (doc) => ({ doc, impacts: impactsOf(doc) })), rest };
  }
}

/**
 * @param docs - all matches, highest id first
 * @returns the best matches, and the highest rough score that any other match can have; 0 when there is none
 */
export function bestMatches(docs: Uint32Array, units: readonly Unit[], options: TopOptions) {
  return withScratchBytes(options.columns.maxDoc + 1, (lend) => {
    const scorer = new MatchScorer(units, options, lend);
    const step = Math.min(MAX_DOCS_PER_BATCH, Math.ceil(IMPACTS_PER_BATCH / Math.max(1, units.length)));
    for (let from = 0; from < docs.length && (from === 0 || !options.isLate()); from += step) {
      scorer.score(docs.subarray(from, from + step));
    }
    return scorer.chosen(options.always);
  });
}

/** Computes `roughScore` for many documents at once: word by word, in plain loops, because a query may have a million matches. */
export class RoughScores {
  readonly #impacts: readonly Uint8Array[];
  /** What each impact adds to a score, for each unit. */
  readonly #shares: readonly Float64Array[];
  /** The factor for each number of units that a document has. */
  readonly #factors: Float64Array;
  readonly #sums: Float64Array;
  readonly #present: Uint16Array;

  /**
   * @param impacts - of each unit by document; empty for a unit that no document has
   * @param weights - of each unit
   * @param batchSize - documents that are scored by one call
   */
  constructor(impacts: readonly Uint8Array[], weights: Float64Array, batchSize: number) {
    const units = impacts.length;
    this.#impacts = impacts;
    this.#shares = Array.from(weights, (weight) =>
      new Float64Array(IMPACT_MAX + 1).map((_none, impact) => impactShare(impact, weight)),
    );
    this.#factors = new Float64Array(units + 1).map((_none, present) => presenceFactor(present, units));
    this.#sums = new Float64Array(batchSize);
    this.#present = new Uint16Array(batchSize);
  }

  /** Scores of documents in their order, valid until the next call. */
  of(docs: Uint32Array): Float64Array {
    const sums = this.#sums.subarray(0, docs.length).fill(0);
    const present = this.#present.subarray(0, docs.length).fill(0);
    for (const [unit, impacts] of this.#impacts.entries()) {
      const shares = this.#shares[unit];
      if (shares !== undefined && impacts.length > 0) addShares(docs, { impacts, shares }, { sums, present });
    }
    const factors = this.#factors;
    for (let at = 0; at < sums.length; at += 1) sums[at] = (sums[at] ?? 0) * (factors[present[at] ?? 0] ?? 0);
    return sums;
  }
}

function addShares(
  docs: Uint32Array,
  { impacts, shares }: { readonly impacts: Uint8Array; readonly shares: Float64Array },
  { sums, present }: { readonly sums: Float64Array; readonly present: Uint16Array },
): void {
  for (let at = 0; at < docs.length; at += 1) {
    const impact = impacts[docs[at] ?? 0] ?? 0;
    if (impact === 0) continue;
    sums[at] = (sums[at] ?? 0) + (shares[impact] ?? 0);
    present[at] = (present[at] ?? 0) + 1;
  }
}

/** Keeps the `limit` best documents in a heap, whose root is the worst of them. */
class TopDocuments {
  readonly #docs: Uint32Array;
  readonly #scores: Float64Array;
  readonly #ties: Uint32Array;
  #count = 0;
  #offered = 0;

  /** @param ties - by document: the lower value wins a tie */
  constructor(limit: number, ties: Uint32Array) {
    this.#docs = new Uint32Array(limit);
    this.#scores = new Float64Array(limit);
    this.#ties = ties;
  }

  get docs(): Uint32Array {
    return this.#docs.subarray(0, this.#count);
  }

  get rest(): number {
    return this.#offered > this.#count ? (this.#scores[0] ?? 0) : 0;
  }

  /** Offers many documents. Most are worse than all that are kept whatever their class, and a plain loop skips them. */
  offerAll(docs: Uint32Array, scores: Float64Array, columns: DocColumns): void {
    let minScore = this.minScore;
    for (let at = 0; at < docs.length; at += 1) {
      const score = scores[at] ?? 0;
      if (score < minScore) continue;
      const doc = docs[at] ?? 0;
      this.#take(doc, score * columns.factorOf(doc));
      minScore = this.minScore;
    }
    this.#offered += docs.length;
  }

  offer(doc: number, score: number): void {
    this.#offered += 1;
    this.#take(doc, score);
  }

  /** Notes documents whose scores are known to be too low. */
  skip(count: number): void {
    this.#offered += count;
  }

  /** A document with a lower score is not kept. */
  get minScore(): number {
    return this.#count < this.#docs.length ? Number.NEGATIVE_INFINITY : (this.#scores[0] ?? 0);
  }

  #take(doc: number, score: number): void {
    if (this.#count < this.#docs.length) {
      this.#count += 1;
      this.#siftUp(this.#count - 1, doc, score);
      return;
    }
    if (this.#isWorse(this.#docs[0] ?? 0, this.#scores[0] ?? 0, doc, score)) this.#siftDown(doc, score);
  }

  #isWorse(doc: number, score: number, other: number, otherScore: number): boolean {
    return score === otherScore ? (this.#ties[doc] ?? 0) > (this.#ties[other] ?? 0) : score < otherScore;
  }

  #put(at: number, doc: number, score: number): void {
    this.#docs[at] = doc;
    this.#scores[at] = score;
  }

  #siftUp(from: number, doc: number, score: number): void {
    let at = from;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = this.#docs[parent] ?? 0;
      const aboveScore = this.#scores[parent] ?? 0;
      if (!this.#isWorse(doc, score, above, aboveScore)) break;
      this.#put(at, above, aboveScore);
      at = parent;
    }
    this.#put(at, doc, score);
  }

  /** Replaces the root. */
  #siftDown(doc: number, score: number): void {
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= this.#count) break;
      if (child + 1 < this.#count && this.#isChildWorse(child + 1, child)) child += 1;
      const below = this.#docs[child] ?? 0;
      const belowScore = this.#scores[child] ?? 0;
      if (!this.#isWorse(below, belowScore, doc, score)) break;
      this.#put(at, below, belowScore);
      at = child;
    }
    this.#put(at, doc, score);
  }

  #isChildWorse(a: number, b: number): boolean {
    return this.#isWorse(this.#docs[a] ?? 0, this.#scores[a] ?? 0, this.#docs[b] ?? 0, this.#scores[b] ?? 0);
  }
}
