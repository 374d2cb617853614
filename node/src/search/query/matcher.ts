/**
 * Runs queries on one database connection. All matches are found, counted and scored, and the best ones are then
 * rescored with position features. A query sees the same state of the database from its start to its end.
 */

import type { DatabaseSync } from "node:sqlite";
import { consistently } from "../../archive/storage/database.ts";
import { countOf } from "../../protocol/document-samples.ts";
import { PAGE_HASHES, packPageHashes } from "../../protocol/page-hashes.ts";
import type { DateOrder } from "../../protocol/search-messages.ts";
import { POSITIONS } from "../index/postings.ts";
import { lastStemOnlyDoc } from "../index/schema.ts";
import { formOfTerm } from "../index/term-names.ts";
import { yearOf } from "../index/year-unit.ts";
import { needsWrittenForms, stemLanguagesOf } from "../syntax/query-clauses.ts";
import { bestMatches, type ScoredDocument, withImpacts } from "./best-matches.ts";
import { conditionFilter } from "./condition-filter.ts";
import { firstByDate } from "./date-order.ts";
import { DocColumns } from "./doc-columns.ts";
import { anyFilter, docFilters, type PagesOf } from "./doc-filter.ts";
import { hasDocUpTo } from "./doc-sets.ts";
import { COUNTED_VALUES, countFacets, MERGED_FACET_VALUES, yearsOfPages } from "./facets.ts";
import { PositionFeatureReader } from "./features.ts";
import { type InventoryResult, inventoryOf } from "./index-inventory.ts";
import { type ProfileResult, profileOf } from "./index-profile.ts";
import type {
  Candidate,
  CandidateRange,
  CandidateResult,
  CollectionScope,
  Correction,
  IndexQuery,
  Level,
  ListedMatch,
  ListPosition,
  MatchCounts,
  MatchList,
  MatchResult,
  PageRange,
  RankedDocument,
  UnitFrequencies,
} from "./index-query.ts";
import { BROKEN_LIST } from "./index-query.ts";
import { groupMatches, type Matches, matchLevels } from "./level-matches.ts";
import { OpenedCaptures } from "./opened-captures.ts";
import { Presenter } from "./presenter.ts";
import {
  type HitKey,
  type PositionFeatures,
  type RankedHit,
  type RankingSource,
  rankHits,
  roughScore,
  type Statistics,
  WINDOW,
  weightsOf,
} from "./ranking.ts";
import { type LoadedQuery, loadQuery, queryBudgetBytes, type Unit } from "./resolve.ts";
import { type SeenDocuments, seenDocuments } from "./seen-documents.ts";
import { onePerPayload } from "./shown-captures.ts";
import { chooseShown, diversify, matchesVisibleText } from "./shown-hits.ts";
import { hasSeparateSites } from "./site-overlap.ts";
import { misspeltWords, nearestWord } from "./spelling.ts";
import { summaryEpochs } from "./summary-epochs.ts";
import { TermLists, termStatements } from "./term-lists.ts";
import { ExcludedPages, NEVER_LATE, Visibility } from "./visibility.ts";
import { VisibleStatistics } from "./visible-statistics.ts";

/** Years of hits are listed for up to this many matching documents. */
const MAX_LISTED_YEARS = 5_000;
/** Matches in one part of a list. Each part runs the query again. */
const LISTED = 5_000;
/** A part also ends after reading this many captures, because a payload can have thousands of revisits. */
const LISTED_CAPTURES = 100_000;
/** Time beyond the deadline allowed for computing position features of the best hits. */
const RESCORING_MS = 10;
/** The stems of a word are searched for in at most this many languages. An index has fewer, so none is left out. */
const QUERY_LANGUAGES = 256;

interface Evaluated {
  /** Matches of each level that was tried. Those of the last level are used. */
  readonly tried: readonly Matches[];
  readonly features: PositionFeatureReader;
  readonly last: Matches;
  readonly visibility: Visibility;
  readonly statistics: UnitFrequencies;
  readonly opened: OpenedCaptures;
  /** The best text of each page. */
  readonly ranked: readonly RankedHit<ScoredDocument>[];
  /** Further texts of these pages, if they were asked for. */
  readonly rivals: readonly RankedHit<ScoredDocument>[];
  readonly reader: CandidateReader;
  /** As in {@link CandidateResult}. */
  readonly rest: number | undefined;
  /** Whether a document passes the query's access rules and filters. */
  readonly isSeen: (doc: number) => boolean;
  /** Time ran out before every match was found and scored. */
  readonly isCut: boolean;
  readonly leftOut: readonly string[];
  readonly isPrefixCut: boolean;
}

const statements = (database: DatabaseSync) => ({
  ...termStatements(database),
  key: keyStatement(database),
  listed: database.prepare(
    "SELECT collection, urlkey, url FROM docs JOIN pages ON pages.id = docs.page WHERE docs.id = ?",
  ),
  pagesIn: database.prepare("SELECT id FROM pages WHERE collection = ? AND urlkey >= ? AND urlkey < ?"),
  urlkeys: database.prepare("SELECT urlkey FROM json_each(?) wanted CROSS JOIN pages ON pages.id = wanted.value"),
  dataVersion: database.prepare("PRAGMA data_version"),
});

export class Matcher {
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  readonly #statistics: VisibleStatistics;
  readonly #excluded: ExcludedPages;
  readonly #nowMs: () => number;
  readonly #budgetBytes: number | undefined;
  readonly #presenter: Presenter;
  readonly columns = new DocColumns();
  readonly #lists: TermLists;
  #dataVersion = -1;
  /** 0 once all documents have written forms. */
  #lastStemOnlyDoc = 0;

  /** @param budgetBytes - memory limit for the lists of one query; by default it follows the size of the index */
  constructor(database: DatabaseSync, nowMs: () => number, budgetBytes?: number) {
    this.#database = database;
    this.#nowMs = nowMs;
    this.#budgetBytes = budgetBytes;
    this.#sql = statements(database);
    this.#excluded = new ExcludedPages(database, this.columns);
    this.#statistics = new VisibleStatistics(this.columns, this.#excluded);
    this.#presenter = new Presenter(database, this.columns, this.#excluded);
    this.#lists = new TermLists(this.#sql);
  }

  /** A page of hits, one for each page of the archive, with total and facets. */
  match(query: IndexQuery, { offset, limit }: PageRange, deadlineMs: number): MatchResult {
    return this.#inTransaction(() => {
      // The whole window is reordered. With only a part of it, early and late pages of results would have different orders.
      const wanted = query.order === undefined ? Math.max(WINDOW, offset + limit) : offset + limit;
      const evaluated = this.#evaluate(query, { limit: wanted, needsRivals: false }, deadlineMs);
      const { last, ranked, reader, statistics } = evaluated;
      const pages = ranked.map((hit) => reader.document(hit));
      const shown = (query.order === undefined ? diversify(pages, offset + limit) : pages).slice(
        offset,
        offset + limit,
      );
      const scores = new Map(shown.map(({ doc, score, simhash }) => [doc, { score, simhash }]));
      return {
        hits: this.#presenter
          .present(query, evaluated, [...scores.keys()])
          .flatMap((document) => ({ ...document, ...(scores.get(document.doc) ?? UNRANKED) })),
        ...this.#counts(last, evaluated, COUNTED_VALUES),
        level: last.level,
        documents: statistics.documents,
        lastDocument: query.upTo ?? this.columns.maxDoc,
        corrections: this.#corrections(query, evaluated, deadlineMs),
        isCut: evaluated.isCut,
        leftOut: evaluated.leftOut,
        isPrefixCut: evaluated.isPrefixCut,
        ...this.#exactness(query),
      };
    });
  }

  /**
   * The best documents with their features and the statistics of this index, so that they can be ranked among the
   * documents of other indexes.
   */
  candidates(query: IndexQuery, range: CandidateRange, deadlineMs: number): CandidateResult {
    return this.#inTransaction(() => {
      const evaluated = this.#evaluateRange(query, range, deadlineMs);
      const { tried, statistics, ranked, rivals, reader, visibility, rest, isCut, leftOut, isPrefixCut } = evaluated;
      const levelOf = levelsByDocument(tried);
      const last = tried.at(-1)?.level ?? 0;
      const levels = tried.map((matches) => {
        const counts = this.#counts(matches, evaluated, MERGED_FACET_VALUES);
        const isDistinct = counts.facets.collection.length > 1 && hasSeparateSites(matches.docs, this.columns);
        return { level: matches.level, ...counts, ...(isDistinct && { isDistinct }) };
      });
      const isFew = (levels.at(-1)?.total ?? 0) <= range.limit && evaluated.last.docs.length <= MAX_LISTED_YEARS;
      const years = isFew ? yearsOfPages(evaluated.last, this.columns, visibility) : undefined;
      const candidates = [...ranked, ...rivals]
        .filter(({ hit }) => matchesVisibleText(hit))
        .map((hit): Candidate => {
          const { doc } = hit.hit;
          const candidate = reader.candidate(hit, levelOf.get(doc) ?? last, query.order);
          if (years === undefined) return candidate;
          const ofPage = years.get(candidate.page);
          return Object.assign(candidate, { years: ofPage && [...ofPage].sort((a, b) => a - b) });
        });
      const chosen = chooseShown({ candidates, levels }, range, query.order).map(({ doc }) => doc);
      const shown = this.#presenter.present(query, evaluated, chosen);
      const mayHash = range.needsPageHashes === true && this.#nowMs() <= deadlineMs;
      const pageHashes = mayHash ? this.#pageHashes(evaluated, levels.at(-1)) : undefined;
      return {
        candidates,
        shown,
        levels,
        pageHashes,
        // Documents with only stems have other impacts and tie-breakers than they have in other indexes.
        statistics: this.#seesStemOnly(query) ? { ...statistics, estimated: true } : statistics,
        rest,
        isCut,
        leftOut,
        isPrefixCut,
        ...this.#exactness(query),
      };
    });
  }

  /** `undefined` if the ranked documents include all pages, or the pages are too many or not all known. */
  #pageHashes({ last, ranked }: Evaluated, counts: MatchCounts | undefined): string | undefined {
    if (counts === undefined || counts.totalIsLowerBound || counts.total > PAGE_HASHES.pages) return undefined;
    if (counts.total <= ranked.length) return undefined;
    const { page, hitPages } = this.columns;
    // Hashes are those of keys, which do not tell spellings apart.
    if (last.docs.some((doc) => hitPages.spellingOf(doc) !== undefined)) return undefined;
    const pages = new Set(last.docs.map((doc) => page[doc] ?? 0));
    return packPageHashes(this.#sql.urlkeys.all(JSON.stringify([...pages])).map((row) => String(row["urlkey"])));
  }

  /** The next part of all matches, without ranking them. @param index - identifies the database */
  list(
    query: IndexQuery,
    { index, after }: { readonly index: string; readonly after: ListPosition | undefined },
    deadlineMs: number,
  ): MatchList {
    return this.#inTransaction(() => {
      const hidden = this.#excluded.of(query.scopes);
      const visibility = new Visibility(this.#database, this.columns, query, hidden, NEVER_LATE);
      let isCut = false;
      const isLate = (): boolean => {
        isCut ||= this.#nowMs() > deadlineMs;
        return isCut;
      };
      const { tried, leftOut, isPrefixCut } = this.#find(query, visibility, isLate);
      const { level, docs: all } = tried.at(-1) ?? NO_MATCHES;
      const { arrivals } = this.columns;
      const fileOf = (doc: number): number => (query.isByFile === true ? arrivals.fileOf(doc) : 0);
      const docs = listedOf(query, all, this.columns, visibility);
      if (after !== undefined && (after.index !== index || after.level !== level)) return BROKEN_LIST;
      const rest =
        after === undefined
          ? docs
          : docs.filter((doc) => (fileOf(doc) - after.file || arrivals.of(doc) - after.doc) < 0);
      const { matches, last } = this.#part(query, rest, visibility);
      return {
        matches,
        next: last === undefined ? undefined : { index, level, file: fileOf(last), doc: arrivals.of(last) },
        isCut: isCut || leftOut.length > 0,
        isPrefixCut,
        ...(this.#seesStemOnly(query) && { isUpgrading: true }),
        ...this.#exactness(query),
      };
    });
  }

  /** @returns the matches of the first documents, and the last of these documents unless no others follow */
  #part({ order, isFirstPerPage }: IndexQuery, docs: Uint32Array, visibility: Visibility) {
    const matches: ListedMatch[] = [];
    let read = 0;
    for (const [at, doc] of docs.entries()) {
      if (matches.length >= LISTED || read >= LISTED_CAPTURES) return { matches, last: docs[at - 1] };
      const page = this.#sql.listed.get(doc) as Pick<ListedMatch, "collection" | "urlkey" | "url">;
      if (isFirstPerPage === true) {
        const one = visibility.captureOf(doc, order);
        const since = visibility.timeOf(doc, "oldest");
        if (one !== undefined) matches.push({ ...page, digest: one.digest, timestamp: one.timestamp, since });
        continue;
      }
      const captures = visibility.captures(doc);
      read += captures.length;
      for (const { timestamp, digest } of onePerPayload(captures, order)) matches.push({ ...page, digest, timestamp });
    }
    return { matches, last: undefined };
  }

  /**
   * A summary of this index for peers.
   *
   * @param known - `epoch` of the profile that the caller has; if it is current, no new one is built
   * @param deadlineMs - after this, words are left out of the profile
   */
  profile(scopes: readonly CollectionScope[], known: string | undefined, deadlineMs: number): ProfileResult {
    return this.#inTransaction(() => {
      const { columns } = this;
      const epoch = JSON.stringify([columns.rev, columns.count, scopes]);
      const { isDue, unlessCompleted } = summaryEpochs(epoch, known);
      if (!isDue) return { epoch: unlessCompleted, profile: undefined };
      const seen = this.#statistics.seen(scopes);
      const bounds = { scopes, from: undefined, to: undefined };
      const visibility = new Visibility(this.#database, columns, bounds, this.#excluded.of(scopes));
      let isCut = false;
      const isLate = (): boolean => {
        isCut ||= this.#nowMs() > deadlineMs;
        return isCut;
      };
      const profile = profileOf({ database: this.#database, columns, seen, visibility, isLate });
      return { epoch: isCut ? unlessCompleted : epoch, profile };
    });
  }

  /** What a search of one collection sees. @param known - as for {@link profile} */
  inventory(scope: CollectionScope, known: string, deadlineMs: number): InventoryResult {
    return this.#inTransaction(() => {
      const { columns } = this;
      const epoch = JSON.stringify([columns.rev, columns.count, scope]);
      const { isDue, unlessCompleted } = summaryEpochs(epoch, known);
      if (!isDue) return { epoch: unlessCompleted, inventory: undefined };
      const isLate = (): boolean => this.#nowMs() > deadlineMs;
      const source = { database: this.#database, columns, excluded: this.#excluded, isLate };
      const inventory = inventoryOf(source, scope);
      return { epoch: inventory.parts === undefined ? unlessCompleted : epoch, inventory };
    });
  }

  /** Loads what was committed since the last query; cheap when nothing was. */
  refresh(): void {
    const version = Number(this.#sql.dataVersion.get()?.["data_version"]);
    if (version === this.#dataVersion) return;
    this.columns.refresh(this.#database);
    const last = Math.min(lastStemOnlyDoc(this.#database), this.columns.maxDoc);
    this.#lastStemOnlyDoc = hasDocUpTo(this.columns.present, last) ? last : 0;
    this.#excluded.forget();
    this.#statistics.forget();
    this.#lists.forget();
    this.#dataVersion = version;
  }

  /** Runs within one transaction. Otherwise a segment could be merged into another one between two reads. */
  #inTransaction<T>(read: () => T): T {
    return consistently(this.#database, () => {
      this.refresh();
      this.#lists.trim();
      return read();
    });
  }

  #read(query: IndexQuery, isLate: () => boolean): LoadedQuery {
    return loadQuery(query, this.#lists, {
      languages: stemLanguagesOf(query, this.columns.commonLanguages(QUERY_LANGUAGES)),
      lastStemOnlyDoc: this.#lastStemOnlyDoc,
      columns: this.columns,
      documents: this.columns.usedIds,
      seen: this.#seen(query),
      isLate,
      budgetBytes: this.#budgetBytes ?? queryBudgetBytes(this.columns.count),
    });
  }

  #exactness(query: IndexQuery): Pick<CandidateResult, "isInexact"> {
    return needsWrittenForms(query) && this.#seesStemOnly(query) ? { isInexact: true } : {};
  }

  #seesStemOnly({ scopes }: IndexQuery): boolean {
    return this.#lastStemOnlyDoc > 0 && this.#statistics.seesAnyUpTo(scopes, this.#lastStemOnlyDoc);
  }

  #seen({ scopes }: IndexQuery): SeenDocuments | undefined {
    return this.#statistics.isAll(scopes) ? undefined : seenDocuments(scopes, this.columns, this.#excluded);
  }

  #find(query: IndexQuery, visibility: Visibility, isLate: () => boolean) {
    const { columns } = this;
    const { resolved, leftOut, isPrefixCut } = this.#read(query, isLate);
    const lists = this.#lists;
    const units = resolved.groups.flatMap((group) => group.units);
    // In an order by date, pages that lack words would be mixed with the others.
    const groups = resolved.groups
      .filter(({ isUnread }) => !isUnread)
      .map((group) => (query.order === undefined ? group : { ...group, relaxable: false }));
    const wanted = { ...resolved, groups };
    const pagesOf: PagesOf = ({ keyFrom, keyTo }) =>
      query.scopes.flatMap(({ name }) => this.#sql.pagesIn.all(name, keyFrom, keyTo).map((row) => Number(row["id"])));
    const filters = docFilters(query, columns, pagesOf);
    const meetsCondition =
      query.condition &&
      conditionFilter(query.condition, {
        maxDoc: columns.maxDoc,
        docsOf: (clause) => {
          const group = resolved.tested.get(clause);
          return group === undefined ? [] : groupMatches(group, { lists, columns, isLate });
        },
        filterOf: (requested) => anyFilter(requested, columns, pagesOf),
        isLate,
      });
    const tests = meetsCondition === undefined ? filters : [...filters, meetsCondition];
    const tried = matchLevels(wanted, { lists, columns, visibility, filters: tests, isLate });
    return { tried, units, filters, leftOut, isPrefixCut };
  }

  #evaluateRange(query: IndexQuery, { limit, isOnePerPage }: CandidateRange, deadlineMs: number): Evaluated {
    const evaluated = this.#evaluate(query, { limit, needsRivals: true }, deadlineMs);
    if (isOnePerPage !== true || evaluated.rivals.length === 0) return evaluated;
    return { ...evaluated, rivals: [], rest: undefined };
  }

  #evaluate(query: IndexQuery, wanted: Pick<Selection, "limit" | "needsRivals">, deadlineMs: number): Evaluated {
    const { columns } = this;
    // `isLate` is called only where a true result omits something, so `isCut` shows whether matches may be missing.
    let isCut = false;
    const isLate = (): boolean => {
      isCut ||= this.#nowMs() > deadlineMs;
      return isCut;
    };
    const hidden = this.#excluded.of(query.scopes);
    const visibility = new Visibility(this.#database, columns, query, hidden, isLate);
    const opened = new OpenedCaptures(new Visibility(this.#database, columns, query, hidden, NEVER_LATE), query.order);
    const { tried, units, filters, leftOut, isPrefixCut } = this.#find(query, visibility, isLate);
    const lists = this.#lists;
    const last = tried.at(-1) ?? NO_MATCHES;
    const isSeen = (doc: number) => filters.every((passes) => passes(doc)) && visibility.inNewestYear(doc) !== 0;
    const statistics = this.#statistics.of(query.scopes, units, isLate);
    const { documents, units: samples } = statistics.samples;
    const ranking = { documents: countOf(documents), frequencies: samples.map(countOf) };
    const features = new PositionFeatureReader(units, lists);
    const isOver = (): boolean => {
      const isTooLate = this.#nowMs() > deadlineMs + RESCORING_MS;
      isCut ||= isTooLate;
      return isTooLate;
    };
    const reader = new CandidateReader(this.#sql.key, columns, { features, opened, isLate: isOver });
    const selection = { ...wanted, tried, units, ranking, columns, isLate, compareTexts: opened.compareTexts };
    const chosen =
      query.order === undefined ? byRelevance(selection, reader) : inDateOrder(selection, query.order, visibility);
    const rest = isCut || leftOut.length > 0 || visibility.undecided > 0 ? undefined : chosen.rest;
    const found = { tried, last, isSeen, isCut, leftOut, isPrefixCut };
    return { ...found, ...chosen, features, visibility, opened, statistics, rest, reader };
  }

  /** Suggests only words of pages that the query may show, so that nothing about hidden pages is revealed. */
  #corrections(query: IndexQuery, { isSeen, statistics }: Evaluated, deadlineMs: number): Correction[] {
    if (statistics.units.every((terms) => terms.length > 0)) return [];
    const lists = this.#lists;
    const known = new Set(statistics.units.flat().map(({ term }) => term));
    const misspelt = misspeltWords(query, {
      lists,
      languages: this.columns.commonLanguages(QUERY_LANGUAGES),
      isKnown: (term) => known.has(term),
      seen: this.#seen(query),
      isLate: () => this.#nowMs() > deadlineMs,
    });
    const written = (term: string): readonly string[] => {
      const list = lists.find(term);
      if (list === undefined) return [];
      const seen: number[] = [];
      for (let at = 0; at < list.docs.length && seen.length < PAGES_PER_SPELLING; at += 1) {
        if (isSeen(list.docs[at] ?? 0)) seen.push(at);
      }
      const positions = lists.positions(list);
      return seen.flatMap((at) => {
        const { all } = positions.at(at);
        const doc = list.docs[at] ?? 0;
        const first = all[0] ?? POSITIONS.nowhere;
        const last = all.at(-1) ?? first;
        return [...new Set([first, last])].map((position) => this.#presenter.wordAt(doc, position) ?? formOfTerm(term));
      });
    };
    return misspelt.flatMap(({ word, terms }) => {
      const replacement = nearestWord(word, terms.flatMap(written));
      return replacement === undefined ? [] : [{ word, replacement }];
    });
  }

  #counts(matches: Matches, { visibility, isCut, leftOut, isPrefixCut }: Evaluated, values: number): MatchCounts {
    const { total, facets } = countFacets(matches, this.columns, visibility, values);
    return { total, totalIsLowerBound: isCut || isPrefixCut || leftOut.length > 0 || visibility.undecided > 0, facets };
  }
}

/**
 * Number of pages read to find a term's word endings: a search for "isolatoin" should suggest "isolation", not
 * "isolate".
 */
const PAGES_PER_SPELLING = 4;
const UNRANKED = { score: 0, simhash: [0, 0] } as const;
const NO_MATCHES: Matches = { level: 0, docs: new Uint32Array(), newest: undefined };

interface Selection {
  readonly tried: readonly Matches[];
  readonly units: readonly Unit[];
  readonly ranking: Statistics;
  /** Number of pages. */
  readonly limit: number;
  /** Whether the hits are ranked again with other weights, which may prefer other texts of their pages. */
  readonly needsRivals: boolean;
  readonly compareTexts: OpenedCaptures["compareTexts"];
  readonly columns: DocColumns;
  readonly isLate: () => boolean;
}

type Selected = Pick<Evaluated, "ranked" | "rivals" | "rest">;

function roughly(hit: ScoredDocument, weights: Float64Array, columns: DocColumns): RankedHit<ScoredDocument> {
  return { hit, score: roughScore(hit.impacts, weights) * columns.factorOf(hit.doc) };
}

function byRelevance({ tried, units, ranking, needsRivals, ...options }: Selection, reader: CandidateReader): Selected {
  // Stricter levels have few pages, or no looser one would have been tried.
  const stricter = needsRivals ? tried.slice(0, -1).map(({ docs }) => docs) : undefined;
  const { docs } = tried.at(-1) ?? NO_MATCHES;
  const weights = weightsOf(ranking);
  const { best, rivals, rest } = bestMatches(docs, units, { ...options, weights, stricter });
  const ranked = rankHits(best, ranking, reader);
  reader.readRivals(rivals);
  return { ranked, rivals: rivals.map((hit) => roughly(hit, weights, options.columns)), rest };
}

/** One document of each page. Only the chosen ones are scored, and only roughly. */
function inDateOrder(selection: Selection, order: DateOrder, visibility: Visibility): Selected {
  const { tried, units, ranking, columns, limit, compareTexts } = selection;
  const { docs, newest } = tried.at(-1) ?? NO_MATCHES;
  const timeOf = (doc: number): number => {
    if (order === "oldest") return visibility.oldest(doc);
    return newest === undefined ? columns.lastOf(doc) : visibility.newest(doc);
  };
  const first = firstByDate(docs, { order, limit, columns, compareTexts, timeAt: (at) => timeOf(docs[at] ?? 0) });
  const weights = weightsOf(ranking);
  return {
    ranked: withImpacts(first, units, columns).map((hit) => roughly(hit, weights, columns)),
    rivals: [],
    rest: first.length < limit ? 0 : undefined,
  };
}

/** The strictest level at which each document matches. Documents that match only at the last level are not listed. */
function levelsByDocument(tried: readonly Matches[]): ReadonlyMap<number, Level> {
  const levels = new Map<number, Level>();
  for (const { level, docs } of tried.slice(0, -1)) {
    for (const doc of docs) if (!levels.has(doc)) levels.set(doc, level);
  }
  return levels;
}

/** All documents, or the first of each page: by date, or else by arrival. The last to arrive comes first. */
function listedOf(query: IndexQuery, all: Uint32Array, columns: DocColumns, visibility: Visibility) {
  const { arrivals } = columns;
  const { ids: page, maxId: maxPage } = columns.hitPages;
  const { isFirstPerPage, order } = query;
  const docs = query.isByFile === true ? arrivals.sortedByFile(all) : arrivals.sorted(all);
  if (isFirstPerPage !== true) return docs;
  const first = new Uint32Array(maxPage + 1);
  const placeOf = (doc: number): number => (order === "newest" ? -1 : 1) * visibility.timeOf(doc, order);
  for (const doc of docs) {
    const known = first[page[doc] ?? 0] ?? 0;
    if (order === undefined || known === 0 || placeOf(doc) <= placeOf(known)) first[page[doc] ?? 0] = doc;
  }
  return docs.filter((doc) => first[page[doc] ?? 0] === doc);
}

type KeyRow = [urlkey: string, simhashA: number, simhashB: number];

const keyStatement = (database: DatabaseSync) => {
  const key = database.prepare(
    "SELECT urlkey, simhash_a, simhash_b FROM docs JOIN pages ON pages.id = docs.page WHERE docs.id = ?",
  );
  key.setReturnArrays(true);
  return key;
};

/** Reads its simhash on demand: only the first hits are compared. */
class StoredHit implements RankedDocument {
  readonly doc: number;
  readonly score: number;
  readonly host: string;
  readonly #read: () => KeyRow;
  #simhash: RankedDocument["simhash"] | undefined;

  constructor({ doc, score, host }: Omit<RankedDocument, "simhash">, read: () => KeyRow) {
    this.doc = doc;
    this.score = score;
    this.host = host;
    this.#read = read;
  }

  get simhash(): RankedDocument["simhash"] {
    this.#simhash ??= this.#read().slice(1) as [number, number];
    return this.#simhash;
  }
}

/** Reads the document attributes that ranking needs, lazily and at most once each. */
class CandidateReader implements RankingSource<ScoredDocument> {
  readonly #key: ReturnType<typeof keyStatement>;
  readonly #columns: DocColumns;
  readonly #features: PositionFeatureReader;
  readonly #opened: OpenedCaptures;
  readonly #isLate: () => boolean;
  readonly #cache = new Map<number, PositionFeatures>();

  /** @param isLate - whether the deadline has passed; position features are then no longer computed */
  constructor(
    key: ReturnType<typeof keyStatement>,
    columns: DocColumns,
    { features, opened, isLate }: Pick<Evaluated, "features" | "opened"> & { readonly isLate: () => boolean },
  ) {
    this.#key = key;
    this.#columns = columns;
    this.#features = features;
    this.#opened = opened;
    this.#isLate = isLate;
  }

  impacts(hit: ScoredDocument): readonly number[] {
    return hit.impacts;
  }

  factor({ doc }: ScoredDocument): number {
    return this.#columns.factorOf(doc);
  }

  depth({ doc }: ScoredDocument): number {
    return this.#columns.depth[doc] ?? 0;
  }

  tie({ doc }: ScoredDocument): number {
    return this.#columns.tie[doc] ?? 0;
  }

  key({ doc }: ScoredDocument): HitKey {
    return { urlkey: this.#row(doc)[0], digest: this.#opened.digestOf(doc) };
  }

  #row(doc: number): KeyRow {
    // node:sqlite types rows as objects; setReturnArrays makes them arrays.
    return this.#key.get(doc) as unknown as KeyRow;
  }

  positionFeatures({ doc }: ScoredDocument): PositionFeatures | undefined {
    if (this.#isLate()) return undefined;
    const positionFeatures = this.#features.positionFeatures(doc, this.#columns.titleWords[doc] ?? 0);
    this.#cache.set(doc, positionFeatures);
    return positionFeatures;
  }

  /** Reads the position features of those whose pages have been rescored. */
  readRivals(rivals: readonly ScoredDocument[]): void {
    const page = this.#columns.hitPages.ids;
    const rescored = new Set(Array.from(this.#cache.keys(), (doc) => page[doc]));
    for (const rival of rivals) if (rescored.has(page[rival.doc])) this.positionFeatures(rival);
  }

  document({ hit: { doc }, score }: RankedHit<ScoredDocument>): RankedDocument {
    const { host, hosts } = this.#columns;
    return new StoredHit({ doc, score, host: hosts.value(host[doc] ?? 0) }, () => this.#row(doc));
  }

  candidate({ hit, score }: RankedHit<ScoredDocument>, level: Level, order: DateOrder | undefined): Candidate {
    const { doc } = hit;
    const { host, hosts, mimes, languages } = this.#columns;
    const kind = this.#columns.kindOf(doc);
    const [urlkey, ...simhash] = this.#row(doc);
    const time = this.#opened.timeOf(doc);
    return {
      doc,
      score,
      host: hosts.value(host[doc] ?? 0),
      simhash,
      urlkey,
      digest: this.#opened.digestOf(doc),
      newest: order === undefined ? time : undefined,
      timestamp: order === undefined ? undefined : time,
      page: this.#columns.hitPages.ids[doc] ?? 0,
      spelling: this.#columns.hitPages.spellingOf(doc),
      level,
      impacts: hit.impacts,
      class: kind.class,
      depth: this.depth(hit),
      facets: {
        type: mimes.value(kind.mime),
        language: languages.value(kind.language),
        year: String(yearOf(this.#opened.newestOf(doc))),
      },
      positionFeatures: this.#cache.get(hit.doc),
    };
  }
}
