/**
 * Counts the documents that the caller may see, and how many of them have a term. The length of a posting list is not that
 * number even if nothing is hidden, because withdrawn documents stay in the lists until they are purged.
 */
import { DOCUMENT_SAMPLE, HASH_SPACE, likelyBound, sampleOf } from "../../protocol/document-samples.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { formOfTerm } from "../index/term-names.ts";
import type { DocColumns, Kind } from "./doc-columns.ts";
import { docsOf } from "./doc-sets.ts";
import type { CollectionScope, UnitFrequencies } from "./index-query.ts";
import type { Unit } from "./resolve.ts";
import type { TermList } from "./term-lists.ts";
import { type ExcludedPages, hidesPages, type Visibility } from "./visibility.ts";

/** Maximum number of rule sets with cached counts. Usually there are two: for anonymous callers and token holders. */
const CACHED_RULE_SETS = 8;
/** Divides a timestamp into its day and its time of day, which is the last six digits. */
const DAY_UNIT = 1_000_000;
/** The latest visible time of a collection that is not requested. */
const NEVER = -1;

/** Samples of visible documents. */
interface Samples {
  readonly documents: Uint32Array;
  /** The number of visible documents with each term. */
  readonly terms: WeakMap<TermList, number>;
  readonly languages: readonly string[];
}

interface UnitCount {
  readonly terms: UnitFrequencies["units"][number];
  readonly sample: Uint32Array;
  readonly isEstimate: boolean;
}

/** The documents visible at a given time. */
export interface VisibleSet {
  readonly count: number;
  /** Non-zero for each visible document. */
  readonly isSeen: ArrayLike<number>;
  readonly samples: Pick<Samples, "documents" | "languages">;
}

interface VisibleDocuments {
  readonly count: number;
  /** 1 for each visible document. */
  readonly isVisible: Uint8Array;
  readonly samples: Samples;
}

/**
 * An embargo moves with the clock. It is rounded down to whole days, so that counts can be cached for a day and never
 * include a document under embargo.
 */
export const wholeDay = (cutoff: number | undefined): number | undefined =>
  cutoff === undefined ? undefined : Math.floor(cutoff / DAY_UNIT) * DAY_UNIT;

export class VisibleStatistics {
  readonly #excluded: ExcludedPages;
  readonly #columns: DocColumns;
  readonly #byRules = new Map<string, VisibleDocuments>();
  /** Samples for callers who may see every document. */
  #all: Samples | undefined;

  constructor(columns: DocColumns, excluded: ExcludedPages) {
    this.#excluded = excluded;
    this.#columns = columns;
  }

  /** Drops all counts. Call it when the index has changed. */
  forget(): void {
    this.#byRules.clear();
    this.#all = undefined;
  }

  /** Whether every document is visible. */
  isAll(scopes: readonly CollectionScope[]): boolean {
    const open = new Set(
      scopes.filter((scope) => scope.cutoff === undefined && !hidesPages(scope)).map(({ name }) => name),
    );
    return this.#columns.collections.values.every((name) => open.has(name));
  }

  /**
   * @param isLate - whether the deadline has passed. The first word is always counted; others then count as if every
   * document had them
   */
  of(scopes: readonly CollectionScope[], units: readonly Unit[], isLate: () => boolean): UnitFrequencies {
    const visible = this.isAll(scopes) ? undefined : this.#visible(scopes);
    const known = visible?.samples ?? this.#samplesOfAll();
    const documents = visible?.count ?? this.#columns.count;
    const isSeen = visible?.isVisible ?? this.#columns.page;
    const firstSeen = ({ terms }: Unit) => terms.find(({ docs }) => docs.some((doc) => isSeen[doc]))?.term;
    const counts = units.map((unit, at): UnitCount => {
      const everywhere = unit.unread ?? (at > 0 && isLate() ? firstSeen(unit) : undefined);
      return everywhere === undefined
        ? this.#count(unit, known, isSeen)
        : { terms: [{ term: formOfTerm(everywhere), df: documents }], sample: known.documents, isEstimate: true };
    });
    return {
      documents,
      units: counts.map(({ terms }) => terms),
      languages: known.languages,
      samples: { documents: known.documents, units: counts.map(({ sample }) => sample) },
      estimated: counts.some(({ isEstimate }) => isEstimate),
    };
  }

  #count({ terms }: Unit, known: Samples, isSeen: ArrayLike<number>): UnitCount {
    const { count, lowTies } = this.#columns;
    const counts = terms.map((list) => {
      const df = known.terms.get(list) ?? countSeen(list.docs, isSeen);
      known.terms.set(list, df);
      return { term: list.term, df };
    });
    const atMost = Math.min(
      count,
      counts.reduce((sum, { df }) => sum + df, 0),
    );
    return {
      terms: listedTerms(counts),
      sample: this.#sample((bound) => terms.map(({ docs }) => lowTies.among(docs, bound)), isSeen, atMost),
      isEstimate: false,
    };
  }

  /** Whether a document up to this id is visible. */
  seesAnyUpTo(scopes: readonly CollectionScope[], last: number): boolean {
    if (this.isAll(scopes)) return true;
    return this.#visible(scopes)
      .isVisible.subarray(0, last + 1)
      .includes(1);
  }

  /** The documents visible under exactly these rules, without rounding embargoes down to whole days. */
  seen(scopes: readonly CollectionScope[]): VisibleSet {
    const { page, count } = this.#columns;
    if (!this.isAll(scopes)) {
      const { isVisible, ...visible } = this.#findVisible(scopes);
      return { ...visible, isSeen: isVisible };
    }
    return { count, isSeen: page, samples: this.#samplesOfAll() };
  }

  #samplesOfAll(): Samples {
    const { page, count, kinds } = this.#columns;
    this.#all ??= this.#samplesOf(
      page,
      count,
      kinds.filter((kind) => kind.count > 0),
    );
    return this.#all;
  }

  /** @param kinds - those of the visible documents */
  #samplesOf(isSeen: ArrayLike<number>, count: number, kinds: readonly Kind[]): Samples {
    const { languages, lowTies, present } = this.#columns;
    const names = new Set(kinds.map(({ language }) => languages.value(language)));
    names.delete("");
    return {
      documents: this.#sample((bound) => [docsOf(lowTies.below(bound) ?? present)], isSeen, count),
      terms: new WeakMap(),
      languages: [...names].sort().slice(0, SEARCH_LIMITS.languages),
    };
  }

  /**
   * @param listsBelow - has at least the documents whose hashes are below a bound
   * @param atMost - number of visible documents in the lists; the lower it is, the fewer attempts are needed
   */
  #sample(
    listsBelow: (bound: number) => readonly Uint32Array[],
    isSeen: ArrayLike<number>,
    atMost: number,
  ): Uint32Array {
    for (let bound = likelyBound(atMost); ; bound = Math.min(HASH_SPACE, 4 * bound)) {
      const sample = sampleOf(hashesBelow(bound, listsBelow(bound), this.#columns.tie, isSeen));
      if (sample.length >= DOCUMENT_SAMPLE || bound >= HASH_SPACE) return sample;
    }
  }

  #visible(scopes: readonly CollectionScope[]): VisibleDocuments {
    const rules = scopes.map((scope) => ({ ...scope, cutoff: wholeDay(scope.cutoff) }));
    const key = JSON.stringify(rules);
    const known = this.#byRules.get(key);
    if (known !== undefined) return known;
    const visible = this.#findVisible(rules);
    if (this.#byRules.size >= CACHED_RULE_SETS) this.#byRules.clear();
    this.#byRules.set(key, visible);
    return visible;
  }

  #findVisible(rules: readonly CollectionScope[]): VisibleDocuments {
    const columns = this.#columns;
    const visibility = this.#excluded.visibility(rules, columns);
    const hidden = this.#excluded.of(rules)?.pages;
    const byCollection = this.#untilByCollection(rules);
    const until = Float64Array.from(columns.kinds, ({ collection }) => byCollection[collection] ?? NEVER);
    const isVisible = new Uint8Array(columns.maxDoc + 1);
    const hasKind = new Uint8Array(until.length);
    const count = markVisible(columns, { until, hidden, visibility }, isVisible, hasKind);
    const kinds = columns.kinds.filter((_kind, id) => hasKind[id] === 1);
    return { count, isVisible, samples: this.#samplesOf(isVisible, count, kinds) };
  }

  /** The latest visible capture time of each collection. */
  #untilByCollection(rules: readonly CollectionScope[]): Float64Array {
    const { collections } = this.#columns;
    const until = new Float64Array(collections.size).fill(NEVER);
    for (const { name, cutoff } of rules) {
      const collection = collections.find(name);
      if (collection !== undefined) until[collection] = cutoff ?? Number.POSITIVE_INFINITY;
    }
    return until;
  }
}

/** The commonest forms and stems, without their marks. A term that occurs only in hidden documents is not revealed. */
function listedTerms(counts: UnitCount["terms"]): UnitCount["terms"] {
  const listed = new Map<string, number>();
  for (const { term, df } of counts.toSorted((a, b) => b.df - a.df)) {
    if (df === 0 || listed.size === SEARCH_LIMITS.termsPerUnit) break;
    if (!listed.has(formOfTerm(term))) listed.set(formOfTerm(term), df);
  }
  return Array.from(listed, ([term, df]) => ({ term, df }));
}

interface Rules {
  /** The latest visible capture time, by kind. */
  readonly until: Float64Array;
  readonly hidden: Uint8Array | undefined;
  readonly visibility: Visibility;
}

/** A plain loop, because it runs for every id. @returns the number of visible documents */
function markVisible(
  columns: DocColumns,
  { until, hidden, visibility }: Rules,
  isVisible: Uint8Array,
  hasKind: Uint8Array,
): number {
  const { kind, page, maxDoc } = columns;
  let count = 0;
  for (let doc = 1; doc <= maxDoc; doc += 1) {
    const id = kind[doc] as number;
    const latest = until[id] as number;
    if (latest === NEVER || (latest !== Number.POSITIVE_INFINITY && columns.firstOf(doc) > latest)) continue;
    if (hidden?.[page[doc] as number] && visibility.newest(doc) === 0) continue;
    isVisible[doc] = 1;
    hasKind[id] = 1;
    count += 1;
  }
  return count;
}

/** Of the visible documents in some lists. */
function hashesBelow(
  bound: number,
  lists: readonly Uint32Array[],
  tie: Uint32Array,
  isSeen: ArrayLike<number>,
): Uint32Array {
  const hashes = new Uint32Array(lists.reduce((sum, { length }) => sum + length, 0));
  let count = 0;
  for (const docs of lists) {
    for (let at = 0; at < docs.length; at += 1) {
      const doc = docs[at] ?? 0;
      const hash = tie[doc] ?? 0;
      if (hash >= bound || (isSeen[doc] ?? 0) === 0) continue;
      hashes[count] = hash;
      count += 1;
    }
  }
  return hashes.subarray(0, count);
}

function countSeen(docs: Uint32Array, isSeen: ArrayLike<number>): number {
  let count = 0;
  for (let at = 0; at < docs.length; at += 1) count += Math.min(1, isSeen[docs[at] ?? 0] ?? 0);
  return count;
}
