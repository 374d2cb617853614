/**
 * Searches this node's index for a federated search. Hits include features and statistics, so that the requesting node
 * (possibly this one) can rank them with those of other indexes. At the deadline it returns partial results.
 */

import type { LeafQuery, LeafSearchService } from "../archive/archive.ts";
import type { Facet } from "../archive/services/search-services.ts";
import { timestampText } from "../model/captures/timestamp.ts";
import { lazyValidator } from "../platform/lazy-validator.ts";
import { type Clock, Deadline } from "../platform/lifecycle/deadline.ts";
import { untilAborted } from "../platform/lifecycle/unless-aborted.ts";
import { packSample } from "../protocol/document-samples.ts";
import {
  type FeaturesMessage,
  type LevelMessage,
  type OtherHitMessage,
  OtherHitSchema,
  SEARCH_LIMITS,
  type SearchResponseMessage,
  type SearchResultMessage,
  SearchResultSchema,
  type StatsMessage,
} from "../protocol/search-messages.ts";
import { toSearchError } from "./errors.ts";
import { OwnInventory } from "./own-inventory.ts";
import { OwnProfile } from "./own-profile.ts";
import {
  type Candidate,
  type CandidateResult,
  type CollectionScope,
  type IndexQuery,
  type PresentedDocument,
  SCORING_SHARE,
} from "./query/index-query.ts";
import { SCORER } from "./query/ranking.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";
import { parsePeerQuery } from "./query-parser.ts";
import { isMatchedByStems, needsWrittenForms } from "./syntax/query-clauses.ts";
import { ANALYZER } from "./text/analyzer.ts";

export interface LeafSearchDeps {
  readonly index: Pick<FullTextIndex, "candidates" | "profile" | "inventory">;
  /** The current visibility rules of a collection; `undefined` if it does not exist. */
  readonly scopeOf: (collection: string) => CollectionScope | undefined;
  /** See `LeafSearchService`. Absent: all collections have a complete index. */
  readonly unindexed?: LeafSearchService["unindexed"];
  readonly clock: Clock;
}

/** Minimum number of hits returned in score order. With fewer, fewer rankings could be proven exact. */
const RANKED_HITS = 150;
/** The hits of a response take at most this many bytes. The rest is left for statistics and facets. */
const HITS_BYTES = 400_000;
const DEEP_HITS_BYTES = 640_000;
/** Size limit for the page hashes and the document samples of all words. Above it, only counts of words are sent. */
const SAMPLES_CHARS = 350_000;
const TITLE_CHARS = 1_000;

const isSearchResult = lazyValidator(SearchResultSchema);
const isOtherHit = lazyValidator(OtherHitSchema);

export function createLeafSearch(deps: LeafSearchDeps): LeafSearchService {
  const { clock, scopeOf, unindexed = async (): Promise<readonly string[]> => [] } = deps;
  const profile = new OwnProfile(deps.index, clock.monotonicMs);
  const inventory = new OwnInventory(deps.index, clock.monotonicMs);
  const scopesOf = (collections: readonly string[]) => collections.flatMap((name) => scopeOf(name) ?? []);
  return {
    parse: parsePeerQuery,
    profile: (collections, signal) => profile.of(scopesOf(collections), signal),
    unindexed,
    inventory: async (collections, signal) => {
      const omitted = await unindexed(collections, signal);
      return inventory.of(scopesOf(collections.filter((name) => !omitted.includes(name))), signal);
    },
    ask: async (request, signal) => {
      const startedMs = clock.monotonicMs();
      const took = () => ({ took_ms: Math.round(clock.monotonicMs() - startedMs) });
      const scopes = scopesOf(request.collections);
      const query = { ...request.query, scopes, languages: request.languages ?? [] };
      if (scopes.length === 0) return { ...emptyResponse(request), rest: 0, ...took(), timed_out: false };
      using deadline = new Deadline(clock, request.budgetMs, signal);
      try {
        const response = await respond(deps.index, request, query, deadline);
        signal.throwIfAborted();
        return { ...(response ?? { ...emptyResponse(request), timed_out: true }), ...took() };
      } catch (error) {
        if (deadline.signal.aborted && !signal.aborted)
          return { ...emptyResponse(request), ...took(), timed_out: true };
        throw toSearchError(error);
      }
    },
  };
}

/** `undefined` if the deadline passed before there was any result. */
async function respond(
  index: LeafSearchDeps["index"],
  request: LeafQuery,
  query: IndexQuery,
  { leftMs, signal }: Deadline,
): Promise<SearchResponseMessage | undefined> {
  const { size, depth, show, features } = request;
  const limit = Math.max(RANKED_HITS, 2 * size, depth ?? 0);
  const range = {
    limit,
    isOnePerPage: depth !== undefined,
    shown: size,
    wanted: show,
    isRankedAgain: features,
    needsPageHashes: features && request.pageHashes,
    softMs: leftMs * SCORING_SHARE,
  };
  const found = await untilAborted(index.candidates(query, range, signal), signal);
  return found && { ...toMessage(request, found), timed_out: found.isCut };
}

/** Confirms the options that earlier versions ignore. A request of the original protocol gets no further member. */
function appliedOptions(
  { query, features }: LeafQuery,
  isInexact = false,
): Pick<SearchResponseMessage, "sort" | "condition" | "as_written"> {
  const { order, condition, gaps } = query;
  return {
    ...((order !== undefined || features) && { sort: order ?? "relevance" }),
    ...((condition ?? gaps) !== undefined && { condition: true }),
    ...(!isInexact && needsWrittenForms(query) && { as_written: true }),
  };
}

/** An empty result: nothing is visible, or time ran out. */
function emptyResponse(request: LeafQuery): SearchResponseMessage {
  const { stats } = request;
  const samples = { docs: "", units: [] };
  const none = { epoch: "", docs: 0, units: [], samples, analyzer: ANALYZER, scorer: SCORER };
  return {
    total: { value: 0, relation: "gte" },
    ...appliedOptions(request),
    ...(stats ? { stats: none } : {}),
    levels: [],
    results: [],
  };
}

function toMessage(request: LeafQuery, found: CandidateResult): SearchResponseMessage {
  const candidates = new Map(found.candidates.map((candidate) => [candidate.doc, candidate]));
  const shown = new Set(found.shown.map(({ doc }) => doc));
  const last = found.levels.at(-1);
  const results = found.shown.flatMap((document) => {
    const candidate = candidates.get(document.doc);
    return candidate === undefined ? [] : toResult(candidate, document, request.features);
  });
  const others = found.candidates.filter(({ doc }) => !shown.has(doc)).map(toOther);
  const sent = sendable(
    results,
    request.features ? others : [],
    request.depth === undefined ? HITS_BYTES : DEEP_HITS_BYTES,
  );
  // A hit that is not sent could have had any rank, so `rest` is sent only with all hits.
  const isAll = sent.results.length + sent.others.length === results.length + others.length;
  return {
    total: { value: last?.total ?? 0, relation: last?.totalIsLowerBound === false ? "eq" : "gte" },
    ...appliedOptions(request, found.isInexact),
    ...(request.stats ? { stats: statsOf(found, request.query) } : {}),
    ...(request.features ? { levels: levelsOf(found) } : {}),
    ...(found.leftOut.length === 0 ? {} : { left_out: [...found.leftOut] }),
    ...(found.isPrefixCut ? { prefix_cut: true } : {}),
    results: sent.results,
    ...(request.features ? { others: sent.others } : {}),
    ...(request.features && isAll && found.rest !== undefined ? { rest: found.rest } : {}),
  };
}

/**
 * Keeps the hits that peers accept, up to the size limit. Some archived pages have extremely long addresses. A
 * single hit beyond a limit of the protocol would invalidate the whole response, and a response that is too long would
 * make this node look broken.
 */
function sendable(results: readonly SearchResultMessage[], others: readonly OtherHitMessage[], maxBytes: number) {
  const valid = { results: results.filter(isSearchResult), others: others.filter(isOtherHit) };
  if (maxBytesOf(valid) <= maxBytes) return valid;
  let bytesLeft = maxBytes;
  const fits = (hit: object): boolean => {
    bytesLeft -= Buffer.byteLength(JSON.stringify(hit));
    return bytesLeft >= 0;
  };
  return { results: valid.results.filter(fits), others: valid.others.filter(fits) };
}

/** An upper bound for the size as JSON, which is much cheaper than the size. An escaped character takes six bytes. */
function maxBytesOf(value: unknown): number {
  if (typeof value === "string") return 6 * value.length + 2;
  if (typeof value !== "object" || value === null) return 25;
  let bytes = 2;
  if (Array.isArray(value)) for (const item of value) bytes += 1 + maxBytesOf(item);
  else for (const name in value) bytes += name.length + 4 + maxBytesOf((value as Record<string, unknown>)[name]);
  return bytes;
}

/** Avoids spreading objects, because it runs for every hit. */
function toOther(candidate: Candidate): OtherHitMessage {
  const { urlkey, digest, host, facets, timestamp, newest } = candidate;
  const other: OtherHitMessage = { urlkey, digest, host, features: featuresOf(candidate) };
  if (facets !== undefined && facets.type.length <= SEARCH_LIMITS.valueChars) other.facets = facets;
  if (candidate.spelling !== undefined) other.spelling = candidate.spelling;
  if (timestamp !== undefined) other.timestamp = timestampText(timestamp);
  if (newest !== undefined) other.newest = timestampText(newest);
  return Object.assign(other, yearsOf(candidate));
}

const sentTitle = (title: string): string => title.slice(0, TITLE_CHARS).toWellFormed();

function toResult(candidate: Candidate, document: PresentedDocument, features: boolean): SearchResultMessage {
  const { urlkey, spelling, digest, score } = candidate;
  const { url, snippet, host, language, collection, file, captures, omission } = document;
  const title = sentTitle(document.title);
  // Those who rank by features also check them, together with the title.
  const indexedTitle = features ? document.indexedTitle : undefined;
  const mime = document.mime.slice(0, SEARCH_LIMITS.valueChars);
  return {
    url,
    urlkey,
    ...(spelling === undefined ? {} : { spelling }),
    timestamp: timestampText(document.timestamp),
    digest,
    ...(indexedTitle === undefined ? { title } : { title: sentTitle(indexedTitle), shown_title: title }),
    snippet,
    score,
    host,
    mime,
    collection,
    ...(language === undefined ? {} : { language }),
    ...(file === undefined ? {} : { file }),
    ...(omission === undefined ? {} : { omission }),
    captures: {
      count: captures.count,
      first: timestampText(captures.first),
      last: timestampText(captures.last),
      ...(captures.times === undefined ? {} : { times: captures.times.map(timestampText) }),
    },
    ...(features ? { features: featuresOf(candidate), ...yearsOf(candidate) } : {}),
  };
}

function yearsOf({ years }: Candidate): Pick<OtherHitMessage, "years"> {
  return years === undefined || years.length > SEARCH_LIMITS.facetValues ? {} : { years: [...years] };
}

function featuresOf({
  level,
  impacts,
  class: textClass,
  depth,
  simhash,
  positionFeatures,
}: Candidate): FeaturesMessage {
  const features: FeaturesMessage = {
    level,
    impacts: [...impacts],
    depth,
    simhash: hexOf(simhash[0]) + hexOf(simhash[1]),
  };
  if (textClass !== "page") features.class = textClass;
  if (positionFeatures === undefined) return features;
  features.proximity = positionFeatures.proximity;
  features.title = { units: [...positionFeatures.title.units], length: positionFeatures.title.length };
  return features;
}

const BYTE_HEX = Array.from({ length: 256 }, (_none, byte) => byte.toString(16).padStart(2, "0"));

/** `toString(16)` is slow for numbers of 32 bits. */
const hexOf = (value: number): string =>
  `${BYTE_HEX[value >>> 24]}${BYTE_HEX[(value >>> 16) & 255]}${BYTE_HEX[(value >>> 8) & 255]}${BYTE_HEX[value & 255]}`;

function statsOf({ statistics, pageHashes = "" }: CandidateResult, query: LeafQuery["query"]): StatsMessage {
  const { documents, units, samples, languages } = statistics;
  // The samples of a caller that knows only stems are of other numbers, so it counts a page twice if it has it too.
  const estimated = statistics.estimated || isMatchedByStems(query);
  const packed = samples.units.map(packSample);
  const fits = packed.reduce((sum, { length }) => sum + length, pageHashes.length) <= SAMPLES_CHARS;
  return {
    epoch: "",
    docs: documents,
    units: units.map((terms) => [...terms]),
    analyzer: ANALYZER,
    scorer: SCORER,
    languages: [...languages],
    samples: { docs: packSample(samples.documents), units: fits ? packed : [] },
    ...(estimated ? { estimated } : {}),
  };
}

/** Estimated counts are far nearer to the truth than this. */
const BELOW_ESTIMATE = 0.9;

/** The pages of one collection have different URLs. */
function urlsAmong(total: number, collections: readonly Facet[]): number {
  if (collections.length <= 1) return total;
  return Math.max(
    ...collections.map(({ count, isEstimate }) => (isEstimate === true ? Math.floor(count * BELOW_ESTIMATE) : count)),
  );
}

function levelsOf({ levels, pageHashes }: CandidateResult): LevelMessage[] {
  const messages = levels.map(toLevel);
  const last = messages.at(-1);
  if (last !== undefined && pageHashes !== undefined) last.page_hashes = pageHashes;
  return messages;
}

function toLevel({
  level,
  total,
  totalIsLowerBound,
  facets,
  isDistinct,
}: CandidateResult["levels"][number]): LevelMessage {
  const short = (values: readonly Facet[]) =>
    values.flatMap(({ value, count }) => (value.length <= SEARCH_LIMITS.valueChars ? { value, count } : []));
  return {
    level,
    total: { value: total, relation: totalIsLowerBound ? "gte" : "eq" },
    urls: isDistinct === true ? total : urlsAmong(total, facets.collection),
    facets: {
      host: short(facets.host).slice(0, SEARCH_LIMITS.facetValues),
      type: short(facets.type),
      language: short(facets.language),
      year: short(facets.year),
      collection: short(facets.collection),
    },
  };
}
