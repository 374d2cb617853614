/**
 * Selects the matches that can be among the top hits. Matches are scored by their impacts, and a heap keeps the best.
 * A match is skipped if its impact for the weightiest word is too low for the heap, whatever its other impacts are.
 * The heap holds pages, each with its best text, so that a page with many texts displaces no other.
 */

import { IMPACT_MAX } from "../index/impact.ts";
import type { DocColumns } from "./doc-columns.ts";
import { ENTRIES_PER_SEARCH, lowerBound } from "./list-search.ts";
import { impactShare, presenceFactor, roughScore } from "./ranking.ts";
import type { Unit } from "./resolve.ts";
import { rivalsAmong, type TextScores } from "./rival-texts.ts";
import { withScratchBytes } from "./scratch-bytes.ts";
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

interface TopOptions extends Pick<TextScores, "compareTexts"> {
  /** Weight of each unit of the query. */
  readonly weights: Float64Array;
  /** At most this many pages are chosen by their scores. */
  readonly limit: number;
  /** Set if the hits are ranked again with other weights. The matches of stricter levels, whose few pages are all chosen. */
  readonly stricter?: readonly Uint32Array[] | undefined;
  readonly columns: DocColumns;
  /** Whether the deadline has passed. Matches not scored by then are left out. */
  readonly isLate: () => boolean;
}

export interface BestMatches {
  /** The best text of each chosen page. */
  readonly best: readonly ScoredDocument[];
  /** Further texts of these pages, which other weights or a stricter level could prefer. */
  readonly rivals: readonly ScoredDocument[];
  /** The highest rough score that any other match can have, unless a chosen text dominates it; 0 when there is none. */
  readonly rest: number;
}

/** Further texts that are chosen for their scores. With them, a response stays within the protocol's number of hits. */
const MAX_FURTHER_TEXTS = 100;

/** Skips the matches whose impact for the weightiest unit is too low for a score. */
class ImpactFloor {
  readonly #weights: Float64Array;
  readonly #unit: number;
  /** The highest impacts that a match below the floor can have, except that the unit has the floor itself. */
  readonly #impacts: number[];
  readonly #kept = new Uint32Array(MAX_DOCS_PER_BATCH);
  readonly deciding: UnitImpacts | undefined;

  constructor(unitsImpacts: readonly UnitImpacts[], { weights }: TopOptions) {
    const isFound = unitsImpacts.map(({ unit }) => unit.terms.length > 0);
    const usable = Array.from(weights, (weight, unit) => (isFound[unit] ? weight : -1));
    this.#weights = weights;
    this.#unit = usable.indexOf(Math.max(...usable));
    this.#impacts = isFound.map((found, unit) => (found && unit !== this.#unit ? IMPACT_MAX : 0));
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
    readImpacts(this.deciding, docs, floor);
    return floor === 0 ? docs : this.#kept.subarray(0, this.#keep(docs, this.deciding.best, floor));
  }

  #keep(docs: Uint32Array, best: Uint8Array, floor: number): number {
    const kept = this.#kept;
    let count = 0;
    for (let at = 0; at < docs.length; at += 1) {
      const doc = docs[at] ?? 0;
      if ((best[doc] ?? 0) < floor) continue;
      kept[count] = doc;
      count += 1;
    }
    return count;
  }
}

function emptyImpacts(units: readonly Unit[], lend: () => Uint8Array): readonly UnitImpacts[] {
  return units.map((unit) => ({ unit, best: unit.terms.length === 0 ? new Uint8Array() : lend() }));
}

const scored = (doc: number, unitsImpacts: readonly UnitImpacts[]): ScoredDocument => ({
  doc,
  impacts: unitsImpacts.map(({ best }) => best[doc] ?? 0),
});

/** Scores matches and keeps the best. */
class MatchScorer {
  readonly #unitsImpacts: readonly UnitImpacts[];
  readonly #best: TopPages;
  readonly #scores: RoughScores;
  readonly #floor: ImpactFloor;
  readonly #options: TopOptions;
  readonly #texts: TextScores;

  constructor(unitsImpacts: readonly UnitImpacts[], options: TopOptions) {
    const { columns, weights, compareTexts } = options;
    this.#unitsImpacts = unitsImpacts;
    this.#floor = new ImpactFloor(unitsImpacts, options);
    this.#options = options;
    this.#best = new TopPages(options);
    const impacts = unitsImpacts.map(({ best }) => best);
    this.#scores = new RoughScores(impacts, weights, MAX_DOCS_PER_BATCH);
    this.#texts = {
      compareTexts,
      scoreOf: (doc) =>
        (impacts.length === 0 ? 1 : roughScore(scored(doc, unitsImpacts).impacts, weights)) * columns.factorOf(doc),
      dominates: (doc, other) =>
        impacts.every((best) => (best[doc] ?? 0) >= (best[other] ?? 0)) &&
        columns.factorOf(doc) >= columns.factorOf(other),
    };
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
    this.#best.offerAll(docs, scores);
  }

  /** @param matches - all that were scored, highest id first */
  chosen(matches: Uint32Array): BestMatches {
    const { stricter, columns } = this.#options;
    const best = new Map(Array.from(this.#best.docs, (doc) => [columns.hitPages.ids[doc] ?? 0, doc]));
    const further = stricter === undefined ? { docs: [], rest: this.#best.rest } : this.#furtherTexts(matches, best);
    const rivals = new Set(further.docs);
    // The loosest level comes first, because its best text is the best of all.
    for (const doc of stricter?.toReversed().flatMap((docs) => this.#rivalsOfAll(docs)) ?? []) {
      const page = columns.hitPages.ids[doc] ?? 0;
      if (!best.has(page)) best.set(page, doc);
      else if (best.get(page) !== doc) rivals.add(doc);
    }
    return {
      best: Array.from(best.values(), (doc) => scored(doc, this.#unitsImpacts)),
      rivals: Array.from(rivals, (doc) => scored(doc, this.#unitsImpacts)),
      rest: this.#unitsImpacts.length === 0 ? 0 : further.rest,
    };
  }

  /** The texts that could be the best of their pages, each page's best one first. */
  #rivalsOfAll(docs: Uint32Array): readonly number[] {
    return [...this.#readByPage(docs).values()].flatMap((texts) => rivalsAmong(texts, this.#texts).rivals);
  }

  /** @param best - the best text of each chosen page */
  #furtherTexts(matches: Uint32Array, best: ReadonlyMap<number, number>): { docs: number[]; rest: number } {
    const { columns, isLate } = this.#options;
    const { scoreOf, dominates } = this.#texts;
    let { rest } = this.#best;
    // With one word, all weights prefer the same text.
    if (columns.isOneEach || this.#unitsImpacts.length < 2) return { docs: [], rest };
    const found: number[] = [];
    for (const [page, texts] of this.#readByPage(textsOfPages(matches, best, columns))) {
      const open = texts.filter((doc) => !dominates(best.get(page) ?? 0, doc));
      if (open.length > 0 && isLate()) break;
      const among = rivalsAmong(open, this.#texts);
      found.push(...among.rivals);
      rest = Math.max(rest, among.rest);
    }
    const docs = found.filter((doc) => scoreOf(doc) > rest).sort((a, b) => scoreOf(b) - scoreOf(a));
    const [next] = docs.splice(MAX_FURTHER_TEXTS);
    return { docs, rest: next === undefined ? rest : scoreOf(next) };
  }

  /** Reads the impacts of some documents, and groups them by page. @param docs - highest id first */
  #readByPage(docs: Uint32Array): ReadonlyMap<number, number[]> {
    for (const unitImpacts of this.#unitsImpacts) readImpacts(unitImpacts, docs);
    return Map.groupBy(docs, (doc) => this.#options.columns.hitPages.ids[doc] ?? 0);
  }
}

/** The matches of those pages that have several texts. A plain loop, because it runs for every match. */
function textsOfPages(matches: Uint32Array, pages: ReadonlyMap<number, unknown>, columns: DocColumns): Uint32Array {
  const found: number[] = [];
  for (let at = 0; at < matches.length; at += 1) {
    const doc = matches[at] ?? 0;
    const page = columns.hitPages.ids[doc] ?? 0;
    if (!columns.hasOneText(page) && pages.has(page)) found.push(doc);
  }
  return Uint32Array.from(found);
}

/** @param docs - all matches, highest id first */
export function bestMatches(docs: Uint32Array, units: readonly Unit[], options: TopOptions): BestMatches {
  return withScratchBytes(options.columns.maxDoc + 1, (lend) => {
    const scorer = new MatchScorer(
      emptyImpacts(units, () => lend(options.columns.usedRanges)),
      options,
    );
    const step = Math.min(MAX_DOCS_PER_BATCH, Math.ceil(IMPACTS_PER_BATCH / Math.max(1, units.length)));
    let from = 0;
    for (; from < docs.length && (from === 0 || !options.isLate()); from += step) {
      scorer.score(docs.subarray(from, from + step));
    }
    return scorer.chosen(docs.subarray(0, from));
  });
}

/** A few documents with their impacts, in the same order. */
export function withImpacts(docs: readonly number[], units: readonly Unit[], columns: DocColumns): ScoredDocument[] {
  return withScratchBytes(columns.maxDoc + 1, (lend) => {
    const unitsImpacts = emptyImpacts(units, () => lend(columns.usedRanges));
    const wanted = Uint32Array.from(docs).sort().reverse();
    for (const unitImpacts of unitsImpacts) readImpacts(unitImpacts, wanted);
    return docs.map((doc) => scored(doc, unitsImpacts));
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

/** Keeps the best text of the `limit` best pages in a heap, whose root is the worst of them. */
class TopPages {
  readonly #docs: Uint32Array;
  readonly #scores: Float64Array;
  readonly #ties: Uint32Array;
  readonly #columns: DocColumns;
  readonly #compareTexts: TopOptions["compareTexts"];
  /** Where each page is in the heap; `undefined` if no page has several texts. */
  readonly #places: Map<number, number> | undefined;
  #count = 0;
  #offered = 0;

  constructor({ limit, columns, compareTexts }: TopOptions) {
    this.#docs = new Uint32Array(limit);
    this.#scores = new Float64Array(limit);
    this.#ties = columns.tie;
    this.#columns = columns;
    this.#compareTexts = compareTexts;
    this.#places = columns.isOneEach ? undefined : new Map();
  }

  get docs(): Uint32Array {
    return this.#docs.subarray(0, this.#count);
  }

  get rest(): number {
    return this.#offered > this.#count ? Math.max(0, this.minScore) : 0;
  }

  /** Offers many documents. Most are worse than all that are kept whatever their class, and a plain loop skips them. */
  offerAll(docs: Uint32Array, scores: Float64Array): void {
    let minScore = this.minScore;
    for (let at = 0; at < docs.length; at += 1) {
      const score = scores[at] ?? 0;
      if (score < minScore) continue;
      const doc = docs[at] ?? 0;
      this.#take(doc, score * this.#columns.factorOf(doc));
      minScore = this.minScore;
    }
    this.#offered += docs.length;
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
    const page = this.#columns.hitPages.ids;
    const place = this.#places?.get(page[doc] ?? 0);
    if (place !== undefined) {
      const order = (this.#scores[place] ?? 0) - score || this.#compareTexts(doc, this.#docs[place] ?? 0);
      if (order < 0) this.#siftDown(place, doc, score);
      return;
    }
    if (this.#count < this.#docs.length) {
      this.#count += 1;
      this.#siftUp(this.#count - 1, doc, score);
      return;
    }
    const worst = this.#docs[0] ?? 0;
    if (!this.#isWorse(worst, this.#scores[0] ?? 0, doc, score)) return;
    this.#places?.delete(page[worst] ?? 0);
    this.#siftDown(0, doc, score);
  }

  #isWorse(doc: number, score: number, other: number, otherScore: number): boolean {
    return score === otherScore ? (this.#ties[doc] ?? 0) > (this.#ties[other] ?? 0) : score < otherScore;
  }

  #put(at: number, doc: number, score: number): void {
    this.#docs[at] = doc;
    this.#scores[at] = score;
    this.#places?.set(this.#columns.hitPages.ids[doc] ?? 0, at);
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

  /** Replaces an entry with a better one. */
  #siftDown(from: number, doc: number, score: number): void {
    let at = from;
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
