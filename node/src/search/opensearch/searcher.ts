/**
 * Runs queries against OpenSearch. OpenSearch finds, counts and roughly ranks all matches. The best ones are then
 * ranked by the code of the embedded index, so both engines give the same scores.
 */

import { createHash } from "node:crypto";
import { MIN_MATCHES } from "../../model/search/search-results.ts";
import { countOf, packSample } from "../../protocol/document-samples.ts";
import { type DateOrder, SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { COUNTED_VALUES, MERGED_FACET_VALUES } from "../query/facets.ts";
import type { ProfileResult } from "../query/index-profile.ts";
import type {
  Candidate,
  CandidateRange,
  CandidateResult,
  CollectionScope,
  IndexQuery,
  Level,
  ListPosition,
  MatchCounts,
  MatchList,
  MatchResult,
  PageRange,
  UnitFrequencies,
} from "../query/index-query.ts";
import {
  CLASS_FACTORS,
  classFactor,
  hitScore,
  RESCORED_HITS,
  rankHits,
  type Statistics,
  WINDOW,
  weightsOf,
} from "../query/ranking.ts";
import { chooseShown, diversify, matchesVisibleText } from "../query/shown-hits.ts";
import { stemLanguagesOf } from "../syntax/query-clauses.ts";
import { correctionsOf } from "./corrections.ts";
import { type CountAggregations, type Counting, countAggregations, countsOf } from "./counts.ts";
import { firstPages } from "./date-search.ts";
import { BORROWED_MARK, keyOf } from "./documents.ts";
import { permittedDocuments, visibleDocuments } from "./filters.ts";
import { scoreShortfall, scoringQueries, withUnsampledImpacts } from "./impacts.ts";
import { listMatches } from "./listing.ts";
import { bestTexts, candidateOf, type Match, matchOf, RANKED_ORDER, type RankedHit, rankedFields } from "./matches.ts";
import { withoutOrphans } from "./orphaned-revisits.ts";
import { HitReader } from "./presentation.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";
import { countedDocuments, frequenciesOf, lastDocumentOf, type Overview, Overviews } from "./statistics.ts";
import { levelsFor, matchingAt, matchingWords, needsForms, type ResolvedWords, resolveWords } from "./words.ts";

/** OpenSearch computes with 32-bit floats. */
const ROUNDING = 1 + 1e-6;
/** Texts that are compared to find the best one of each page. OpenSearch returns no more hits. */
const COMPARED_TEXTS = 10_000;
/** With more terms than this, only those that the statistics have found are scored, because OpenSearch limits clauses. */
const ALWAYS_SCORED_TERMS = 64;
const TITLES_PER_REQUEST = 5_000;

const CLASS_WEIGHTS = Object.entries(CLASS_FACTORS).map(([name, weight]) => ({
  filter: { term: { class: name } },
  weight,
}));

export interface TitlesInput extends Pick<CollectionScope, "withdrawnFiles"> {
  readonly collection: string;
  readonly urlkeys: readonly string[];
}

interface LevelResult {
  readonly level: Level;
  readonly counts: MatchCounts;
  /** The best text of each of the best pages. */
  readonly matches: readonly Match[];
  readonly documents: number;
  /** As in {@link CandidateResult}. */
  readonly rest: number | undefined;
}

interface Evaluated extends Pick<CandidateResult, "candidates" | "levels" | "statistics" | "rest"> {
  /** Texts that match at a stricter level than the best text of their page. */
  readonly rivals: readonly Candidate[];
  readonly reader: HitReader;
  readonly languages: readonly string[];
  readonly isSampled: boolean;
}

export class Searcher {
  readonly #overviews = new Overviews();

  async match(session: SearchSession, query: IndexQuery, { offset, limit }: PageRange): Promise<MatchResult> {
    const overview = await this.#overviews.of(session, countedDocuments(query.scopes));
    const upTo = query.upTo ?? (await lastDocumentOf(session, overview));
    const size = Math.max(query.order === undefined ? WINDOW : 0, offset + limit);
    const { candidates, levels, statistics, reader, languages } = await evaluate(
      session,
      { ...query, upTo },
      { overview, size, values: COUNTED_VALUES, reportsTerms: false },
    );
    const shown = (query.order === undefined ? diversify(candidates, offset + limit) : candidates).slice(
      offset,
      offset + limit,
    );
    const terms = new Set(statistics.units.flat().map(({ term }) => term));
    const [presented, corrections] = await Promise.all([
      reader.present(shown),
      session.isLate ? [] : correctionsOf(session, query, { languages, terms }),
    ]);
    const ranks = new Map(shown.map(({ doc, score, simhash }) => [doc, { score, simhash }]));
    return {
      ...(levels.at(-1) ?? NO_MATCHES),
      hits: presented.flatMap((document) => {
        const rank = ranks.get(document.doc);
        return rank === undefined ? [] : { ...document, ...rank };
      }),
      documents: statistics.documents,
      lastDocument: upTo,
      corrections,
      isCut: session.isCut,
      leftOut: [],
      ...inexactness(query, overview),
    };
  }

  async candidates(session: SearchSession, query: IndexQuery, range: CandidateRange): Promise<CandidateResult> {
    const overview = await this.#overviews.of(session, countedDocuments(query.scopes));
    const { reader, levels, statistics, rest, ...found } = await evaluate(session, query, {
      overview,
      size: range.limit,
      values: MERGED_FACET_VALUES,
      reportsTerms: true,
    });
    const texts = [...found.candidates, ...(range.isOnePerPage === true ? [] : found.rivals)];
    const candidates = texts.filter(matchesVisibleText);
    const shown = await reader.present(chooseShown({ candidates, levels }, range, query.order));
    // Time may have run out before the impacts of words outside the sample of a prefix were read.
    const isPrefixCut = found.isSampled && session.isLate && candidates.length < texts.length;
    const units = statistics.units.map((terms) => terms.slice(0, SEARCH_LIMITS.termsPerUnit));
    const limits = { isCut: session.isCut, leftOut: [], isPrefixCut, ...inexactness(query, overview) };
    return { candidates, shown, levels, statistics: { ...statistics, units }, rest, ...limits };
  }

  /** The next part of all matches, without ranking them. */
  async list(session: SearchSession, query: IndexQuery, after: ListPosition | undefined): Promise<MatchList> {
    const overview = await this.#overviews.of(session, countedDocuments(query.scopes));
    const words = matchingWords(query, { languages: overview.allLanguages, hasStemOnly: overview.hasStemOnly });
    return {
      ...(await listMatches(session, query, { words, after, hasRepeats: overview.hasRepeats })),
      ...(overview.seesStemOnly && { isUpgrading: true }),
      ...inexactness(query, overview),
    };
  }

  /** Without filters of words, hosts and pages: an archive of this size has most of them, so peers always query it. */
  async profile(
    session: SearchSession,
    scopes: readonly CollectionScope[],
    known: string | undefined,
  ): Promise<ProfileResult> {
    const visible = visibleDocuments({ scopes, from: undefined, to: undefined });
    const { documents, sample, languages } = await this.#overviews.of(session, visible);
    const profile = { documents, sample: packSample(sample), languages: [...languages] };
    const epoch = createHash("sha256").update(JSON.stringify(profile)).digest("hex");
    return { epoch, profile: epoch === known ? undefined : profile };
  }

  async titles(
    session: SearchSession,
    { collection, urlkeys, withdrawnFiles = [] }: TitlesInput,
  ): Promise<ReadonlyMap<string, string>> {
    const titles = new Map<string, string>();
    const visible = visibleDocuments({
      scopes: [{ name: collection, cutoff: undefined, withdrawnFiles }],
      from: undefined,
      to: undefined,
    });
    for (let from = 0; from < urlkeys.length; from += TITLES_PER_REQUEST) {
      const urlkey = urlkeys.slice(from, from + TITLES_PER_REQUEST).map(keyOf);
      const { hits } = await session.search<Hit<never, { urlkey: [string]; title?: [string] }>>({
        query: all(
          [visible, { terms: { urlkey } }, { term: { has_title: true } }],
          [{ term: { keys: BORROWED_MARK } }],
        ),
        size: urlkey.length,
        collapse: { field: "urlkey" },
        sort: [{ times: { order: "asc", mode: "min" } }],
        stored_fields: ["title"],
      });
      for (const { fields } of hits.hits) {
        if (fields.title !== undefined) titles.set(fields.urlkey[0], fields.title[0]);
      }
    }
    return titles;
  }
}

function inexactness(query: IndexQuery, { seesStemOnly }: Overview): Pick<MatchList, "isInexact"> {
  return seesStemOnly && needsForms(query) ? { isInexact: true } : {};
}

interface Evaluation {
  readonly overview: Overview;
  /** Numbers of candidates, and of values per facet. */
  readonly size: number;
  readonly values: number;
  /** Peers are told the frequency of each term. Ranking needs only that of each word. */
  readonly reportsTerms: boolean;
}

async function evaluate(
  session: SearchSession,
  query: IndexQuery,
  { overview, size, values, reportsTerms }: Evaluation,
): Promise<Evaluated> {
  const counted = countedDocuments(query.scopes);
  const languages = stemLanguagesOf(query, overview.allLanguages);
  const visible = visibleDocuments({ scopes: query.scopes, from: undefined, to: undefined });
  const words = await resolveWords(query, { session, languages, visible, hasStemOnly: overview.hasStemOnly });
  const { units } = words;
  const isSampled = units.some((unit) => unit.isSampled);
  const statistics = await frequenciesOf(session, units, {
    counted,
    overview,
    // The terms of a prefix were read from documents, so `withFewTerms` would keep them anyway.
    countsTermsOf: ({ prefixes }) => reportsTerms || (prefixes.length === 0 && hasManyTerms(words)),
  });
  const ranking = {
    documents: countOf(statistics.samples.documents),
    frequencies: statistics.samples.units.map(countOf),
  };
  const counting = { bounds: query, values, hasRepeats: overview.hasRepeats };
  const matching = matchingAt(levelsFor(query, words).at(-1) ?? 0, words);
  const permitted = await withoutOrphans(session, query, { permitted: permittedDocuments(query), matching });
  const search = { query, words: withFewTerms(words, statistics), ranking, size, counting, permitted };
  const tried = await tryLevels(session, search);
  const { best, rivals } = textsOf(tried, weightsOf(ranking));
  const found = await withUnsampledImpacts(session, best, { units, visible });
  const matches = [...found, ...rivals];
  const reader = new HitReader(session, query, { units, matches, hasRepeats: overview.hasRepeats });
  const candidates = query.order === undefined ? await rank(found, ranking, reader) : scored(found, ranking);
  const { isCut } = session;
  const levels = tried.map(({ level, counts }) => ({
    level,
    ...counts,
    totalIsLowerBound: counts.totalIsLowerBound || isCut,
  }));
  const rest = isCut || isSampled ? undefined : tried.at(-1)?.rest;
  return { candidates, rivals: scored(rivals, ranking), levels, statistics, rest, reader, languages, isSampled };
}

/** Tries the levels, strictest first, until enough pages match. */
async function tryLevels(session: SearchSession, search: LevelSearch): Promise<readonly LevelResult[]> {
  const { query, words } = search;
  const tried: LevelResult[] = [];
  for (const level of levelsFor(query, words)) {
    const result = await (query.order === undefined
      ? searchLevel(session, level, search)
      : searchByDate(session, query.order, search));
    // A looser level has all matches of a stricter one, unless its time ran out.
    if (result.documents < (tried.at(-1)?.documents ?? 0)) break;
    tried.push(result);
    if (result.counts.total >= MIN_MATCHES) break;
  }
  return tried;
}

const hasManyTerms = ({ units }: ResolvedWords): boolean =>
  units.flatMap(({ terms }) => terms).length > ALWAYS_SCORED_TERMS;

/** A Hebrew word has dozens of forms, most of which no page has. */
function withFewTerms(words: ResolvedWords, statistics: UnitFrequencies): ResolvedWords {
  if (!hasManyTerms(words)) return words;
  const units = words.units.map((unit, at) => {
    const found = new Set(statistics.units[at]?.map(({ term }) => term));
    return { ...unit, terms: unit.terms.filter(({ token }) => found.has(token)) };
  });
  return { ...words, units };
}

const NO_FACETS = { host: [], type: [], language: [], year: [], collection: [] };
const NO_MATCHES = { level: 0, total: 0, totalIsLowerBound: true, facets: NO_FACETS } as const;

interface LevelSearch {
  readonly query: IndexQuery;
  readonly words: ResolvedWords;
  readonly ranking: Statistics;
  readonly permitted: Query;
  readonly size: number;
  readonly counting: Counting;
  /** Restricts the hits, but not the counts. */
  readonly only?: Query;
}

/** Finds the pages first, and then their features together with the counts of all matches. */
async function searchByDate(session: SearchSession, order: DateOrder, search: LevelSearch): Promise<LevelResult> {
  const { words, permitted, size, counting } = search;
  const matching = all([matchingAt(0, words), permitted]);
  const first = await firstPages(session, { ...counting, order, matching, size });
  const found = await searchLevel(session, 0, { ...search, only: { terms: { doc: first.map(({ doc }) => doc) } } });
  const byDoc = new Map(found.matches.map((match) => [match.doc, match]));
  const matches = first.flatMap(({ doc }) => byDoc.get(doc) ?? []);
  return { ...found, matches, rest: first.length < size ? 0 : undefined };
}

/** With rough scores, in the same order. */
function scored(matches: readonly Match[], statistics: Statistics): readonly Candidate[] {
  const weights = weightsOf(statistics);
  return matches.map((match) => candidateOf(match, hitScore(match, weights), undefined));
}

/** Finds and scores the matches of a level. */
function scoredSearch(session: SearchSession, level: Level, { query, words, ranking, permitted }: LevelSearch) {
  const should = scoringQueries(words.units, weightsOf(ranking));
  const scored = { bool: { filter: [matchingAt(level, words), permitted], should, minimum_should_match: 0 } };
  // Without words, the class alone decides.
  const boostMode = words.units.length > 0 ? "multiply" : "replace";
  const body = {
    query: { function_score: { query: scored, functions: CLASS_WEIGHTS, boost_mode: boostMode } },
    sort: RANKED_ORDER,
    track_total_hits: false,
    stored_fields: "_none_",
    docvalue_fields: rankedFields(query, words.units.length),
    ...session.timeout,
  };
  return async <A = never>(more: object) => {
    const response = await session.search<RankedHit, A>(
      { ...body, ...more },
      { query: { include_named_queries_score: "true" } },
    );
    const matches = response.hits.hits.flatMap((hit) => matchOf(hit, query, level, words.units.length) ?? []);
    return { response, matches };
  };
}

/** Compares all texts of the pages for which OpenSearch may have chosen the wrong one. */
async function withBestTexts(
  session: SearchSession,
  level: Level,
  search: LevelSearch,
  matches: readonly Match[],
): Promise<readonly Match[]> {
  const page = matches.flatMap((match) => (match.isCertain ? [] : match.page));
  if (page.length === 0 || session.isLate) return matches;
  const permitted = all([search.permitted, { terms: { page } }]);
  const others = await scoredSearch(session, level, { ...search, permitted })({ size: COMPARED_TEXTS });
  return bestTexts([...matches, ...others.matches], weightsOf(search.ranking));
}

async function searchLevel(session: SearchSession, level: Level, search: LevelSearch): Promise<LevelResult> {
  const { words, ranking, size, counting, only } = search;
  const { response, matches } = await scoredSearch(
    session,
    level,
    search,
  )<CountAggregations>({
    size,
    ...(only && { post_filter: only }),
    ...(counting.hasRepeats && { collapse: { field: "page" } }),
    aggs: countAggregations(counting),
  });
  const { hits } = response.hits;
  const total = { value: response.aggregations.matching.doc_count };
  const counts = countsOf(response, counting);
  // Of a page with several matching texts only one is listed, and another archive's statistics could prefer another.
  const isOneEach = hits.length === total.value || response.aggregations.repeats.doc_count === 0;
  const bound = (hits.at(-1)?.sort[0] ?? 0) * ROUNDING + scoreShortfall(words.units, weightsOf(ranking));
  const lowest = hits.length === total.value || words.units.length === 0 ? 0 : bound;
  return {
    level,
    counts: hits.length < size && counting.hasRepeats ? { ...counts, total: hits.length } : counts,
    documents: total.value,
    matches: isOneEach || only !== undefined ? matches : await withBestTexts(session, level, search, matches),
    rest: isOneEach ? lowest : undefined,
  };
}

/** Each text once, with the strictest level at which it matches. */
function textsOf(tried: readonly LevelResult[], weights: Float64Array): Record<"best" | "rivals", readonly Match[]> {
  const docs = new Set<number>();
  const texts = tried.flatMap(({ matches }) => matches).filter(({ doc }) => !docs.has(doc) && docs.add(doc));
  const best = bestTexts(texts, weights);
  const levels = new Map(best.map(({ page, level }) => [page, level]));
  return { best, rivals: texts.filter(({ page, level }) => level < (levels.get(page) ?? 0)) };
}

async function rank(
  matches: readonly Match[],
  statistics: Statistics,
  reader: HitReader,
): Promise<readonly Candidate[]> {
  const ranked = () =>
    rankHits(matches, statistics, {
      impacts: ({ impacts }) => impacts,
      factor: (match) => classFactor(match.class),
      depth: ({ depth }) => depth,
      tie: ({ tie }) => tie,
      key: (match) => match,
      positionFeatures: ({ doc }) => reader.positionFeatures(doc),
    });
  // The first pass has no positions yet, so it orders by rough scores.
  const rescored = statistics.frequencies.length === 0 ? [] : ranked().slice(0, RESCORED_HITS);
  await reader.findPositions(rescored.map(({ hit }) => hit));
  return ranked().map(({ hit, score }) => candidateOf(hit, score, reader.positionFeatures(hit.doc)));
}
