/**
 * Validates a peer's response before anything in it is used. Texts are shortened and escaped again, URLs must be web
 * addresses, and the features of a hit must fit the query. Hits that do not pass are dropped, and so are those that this
 * archive withholds.
 */

import { surt } from "../../archive/captures/surt.ts";
import type { FacetName } from "../../archive/services/search-services.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import { MIN_MATCHES } from "../../model/search/search-results.ts";
import { type Omission, parseOmission } from "../../model/search/text-omissions.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import {
  type FeaturesMessage,
  type LevelMessage,
  type OtherHitMessage,
  SEARCH_LIMITS,
  type SearchResponseMessage,
  SearchResponseSchema,
  type SearchResultMessage,
  type StatsMessage,
} from "../../protocol/search-messages.ts";
import { type HitKey, SCORER } from "../../search/query/ranking.ts";
import { escapeHtml } from "../../search/query/snippet.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";

/** When a page was captured, 14 digits. */
export interface LeafCaptures {
  readonly count: number;
  readonly first: string;
  readonly last: string;
  /** All of them; absent when they are not known. */
  readonly times?: readonly string[] | undefined;
}

/** How a hit is displayed. */
export interface LeafPresentation {
  readonly url: string;
  readonly timestamp: string;
  readonly title: string;
  /** HTML that is safe to show. */
  readonly snippet: string;
  readonly omission?: Omission;
  readonly mime: string;
  readonly language: string | undefined;
  readonly collection: string;
  readonly captures: LeafCaptures;
}

export interface LeafHit {
  readonly urlkey: string;
  /** Set for a second page with that key, whose URL differs in case. */
  readonly spelling?: number | undefined;
  readonly digest: string;
  readonly host: string;
  /** Absent when the hits cannot be ranked together with those of others. */
  readonly features: FeaturesMessage | undefined;
  /** The title that its features describe. */
  readonly indexedTitle?: string | undefined;
  /** Hash of the archive file that holds the capture; absent when its node does not report it. */
  readonly file?: string | undefined;
  /** Its values in the facets; absent when its node does not report them. */
  readonly facets?: OtherHitMessage["facets"] | undefined;
  /** The time of its capture; absent for hits that were only sent to be ranked by relevance. */
  readonly timestamp?: string | undefined;
  /** The time of its capture, for such hits; a plain peer may omit it. */
  readonly newest?: string | undefined;
  /** The years in which its page is counted; absent when its node does not report them. */
  readonly years?: readonly number[] | undefined;
  /** The key of the URL in `shown`, if it was computed. Unlike `urlkey`, it is not the peer's claim. */
  readonly shownKey?: string | undefined;
  /** Rank in its node's own order. */
  readonly rank: number;
  /** Absent for hits that were only sent to be ranked. */
  readonly shown: LeafPresentation | undefined;
}

/** A key for one text of one page, which is the same in every archive. */
export function keyOf({ urlkey, digest }: HitKey): string {
  return `${urlkey}\n${digest}`;
}

/** A validated response of one index. */
export interface Leaf {
  readonly nodeId: string;
  readonly hits: readonly LeafHit[];
  /** Absent when the hits cannot be ranked together with those of others. */
  readonly stats: StatsMessage | undefined;
  readonly levels: readonly LevelMessage[];
  readonly total: { readonly value: number; readonly relation: "eq" | "gte" } | undefined;
  /**
   * Highest rough score, by its own statistics, that a match can have which it left out; 0 when it left out none.
   * Absent when not known.
   */
  readonly rest?: number | undefined;
  /** The order of its hits. Absent if it knows neither dates, `depth` nor `show`. */
  readonly sort?: string | undefined;
  /** False when it does not serve its captures to other archives. */
  readonly showsCaptures: boolean;
  /** Parts of the query that it did not search for. */
  readonly leftOut?: readonly string[] | undefined;
  /** Whether a prefix stands for more words than it searched for. */
  readonly isPrefixCut?: boolean | undefined;
  /** Whether it confirmed that it matched quoted words and prefixes as written. */
  readonly isAsWritten?: boolean | undefined;
  /** True if it lacks the feature `word-forms`, and so matches and ranks all words by their stems. */
  readonly isByStems?: boolean;
  /** Those of the named collections that it has; absent when not known. */
  readonly collections?: readonly string[] | undefined;
  /** Absent if it sends none. */
  readonly origins?: SearchResponseMessage["origins"];
  /** The collections for which it has no complete index. Absent: it names none. */
  readonly unindexed?: SearchResponseMessage["unindexed"];
  /** True if its counts may include pages that this archive does not show. */
  readonly mayCountWithheld?: boolean;
}

const isSearchResponse = lazyValidator(SearchResponseSchema);
const TITLE_CHARS = 300;
const SNIPPET_CHARS = 600;
const DEFAULT_COLLECTION = "default";

export interface Expected {
  readonly nodeId: string;
  /** Number of results that were requested. */
  readonly size: number;
  readonly depth?: number | undefined;
  /** Number of words in the query. */
  readonly units: number;
}

export interface ValidatedResponse {
  readonly leaf: Leaf;
  /** Number of hits dropped as invalid. */
  readonly dropped: number;
  readonly timedOut: boolean;
}

/** Returns `undefined` when the body is not a search response. */
export function validateResponse(body: unknown, expected: Expected): ValidatedResponse | undefined {
  if (!isSearchResponse(body)) return undefined;
  const response: SearchResponseMessage = body;
  const { nodeId, size } = expected;
  // A peer sends all hits of stricter levels, even if fewer were requested. They are always fewer than
  // `MIN_MATCHES`.
  const results = response.results.slice(0, Math.max(size, MIN_MATCHES));
  const others = (response.others ?? []).slice(0, Math.max(SEARCH_LIMITS.hits, expected.depth ?? 0) - results.length);
  const isComparable = isRankable(response, expected.units);
  const hits = [
    ...results.map((result, rank) => resultHit(result, rank, isComparable ? expected.units : undefined)),
    ...(isComparable ? others.map((other) => otherHit(other, expected.units)) : []),
  ];
  const kept = hits.filter((hit) => hit !== undefined);
  return {
    leaf: {
      nodeId,
      hits: kept,
      stats: isComparable ? response.stats : undefined,
      levels: response.levels ?? [],
      total: response.total,
      sort: response.sort,
      showsCaptures: showsCaptures(response),
      leftOut: response.left_out,
      isPrefixCut: response.prefix_cut,
      isAsWritten: response.as_written,
      collections: response.collections,
      origins: response.origins,
      ...(response.unindexed && { unindexed: response.unindexed }),
      // Hits that were left out could have had any rank, so the order is not known to be exact.
      rest: kept.length === response.results.length + (response.others?.length ?? 0) ? response.rest : undefined,
    },
    dropped: hits.length - kept.length,
    timedOut: response.timed_out === true,
  };
}

/** @param collection - as that archive stores it */
export const isUnindexedAt = (leaf: Leaf | undefined, collection: string): boolean =>
  leaf?.unindexed?.some(({ name }) => name === collection) === true;

/** Archives that serve captures to others list all capture times of a page, unless there are too many. */
function showsCaptures({ results }: SearchResponseMessage): boolean {
  return results.some(
    ({ captures }) =>
      captures !== undefined && (captures.times !== undefined || captures.count > SEARCH_LIMITS.captureTimes),
  );
}

/** Whether its hits can be put in one order with ours: by the same rules, with features and statistics. */
function isRankable({ stats, results }: SearchResponseMessage, units: number): boolean {
  if (stats === undefined || stats.analyzer !== ANALYZER || stats.scorer !== SCORER) return false;
  if (results.some(({ features }) => features === undefined)) return false;
  const fits = stats.units.length === units && stats.units.flat().every(({ df }) => df <= stats.docs);
  return fits || (stats.docs === 0 && results.length === 0);
}

function resultHit(result: SearchResultMessage, rank: number, units: number | undefined): LeafHit | undefined {
  const url = webUrl(result.url);
  if (url === undefined) return undefined;
  const { urlkey, digest, file, timestamp, years } = result;
  const shown = presentationOf(result);
  const facets = { type: shown.mime, language: shown.language ?? "", year: shown.timestamp.slice(0, 4) };
  const features = units === undefined ? undefined : result.features;
  const shownKey = surt(result.url);
  const hit = {
    urlkey,
    spelling: result.spelling,
    digest,
    host: url.hostname,
    features,
    facets,
    timestamp,
    years,
    file,
    rank,
    shown,
    shownKey,
    indexedTitle: titleOf(result.title),
  };
  if (units === undefined || features === undefined) return hit;
  // A peer could attach its own URL to another archive's best page: same key and digest, but a different link.
  const isOfPage = hostKey(shownKey) === hostKey(urlkey);
  return isOfPage && isPlausible(features, units) ? hit : undefined;
}

/** The host in a key, whether or not `www.` is dropped there. */
function hostKey(urlkey: string): string {
  return (urlkey.split(")", 1)[0] ?? "").replace(/,www\d*(?=:|$)/, "");
}

function otherHit(other: OtherHitMessage, units: number): LeafHit | undefined {
  const { urlkey, digest, host, features, facets, timestamp, newest, years } = other;
  if (!isPlausible(features, units)) return undefined;
  return {
    urlkey,
    spelling: other.spelling,
    digest,
    host,
    features,
    facets,
    timestamp,
    newest,
    years,
    file: undefined,
    rank: Number.MAX_SAFE_INTEGER,
    shown: undefined,
    shownKey: undefined,
  };
}

function isPlausible({ impacts, title }: FeaturesMessage, units: number): boolean {
  if (impacts.length !== units || (units > 0 && impacts.every((impact) => impact === 0))) return false;
  return title === undefined || (title.units.length <= title.length && title.units.every((unit) => unit < units));
}

/** Protocols of the pages in full-text indexes. */
const PROTOCOLS: ReadonlySet<string> = new Set(["http:", "https:", "ftp:"]);

function webUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  return url !== null && PROTOCOLS.has(url.protocol) ? url : undefined;
}

function presentationOf(result: SearchResultMessage): LeafPresentation {
  const { url, timestamp, title, mime, language, collection, captures } = result;
  const omission = parseOmission(result.omission);
  return {
    url,
    timestamp,
    title: titleOf(result.shown_title ?? title),
    snippet: cleanSnippet(result.snippet),
    ...(omission && { omission }),
    mime: mime ?? "",
    language: language === undefined ? undefined : truncate(language, TITLE_CHARS),
    collection: collection ?? DEFAULT_COLLECTION,
    captures: captures ?? { count: 1, first: timestamp, last: timestamp, times: [timestamp] },
  };
}

/** A page's title, truncated for display. */
export function titleOf(title: string): string {
  return truncate(title, TITLE_CHARS);
}

function truncate(text: string, chars: number): string {
  return text.slice(0, chars).toWellFormed();
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&#39;": "'",
};

const ESCAPED = `(?:[^&<>"']|&(?:amp|lt|gt|quot|#39);)`;
const CLEAN_SNIPPET = new RegExp(`^(?:${ESCAPED}|<mark>${ESCAPED}+</mark>)*$`);

/** HTML in which the only markup is `<mark>`, whatever it was before. */
export function cleanSnippet(html: string): string {
  if (html.length <= SNIPPET_CHARS && CLEAN_SNIPPET.test(html) && html.isWellFormed()) return html;
  let left = SNIPPET_CHARS;
  return html
    .split(/(<mark>[^<]*<\/mark>)/)
    .map((part, index) => {
      const isMark = index % 2 === 1;
      const inner = isMark ? part.slice("<mark>".length, -"</mark>".length) : part;
      const text = truncate(
        inner.replace(/&(?:amp|lt|gt|quot|#39);/g, (entity) => ENTITIES[entity] ?? entity),
        left,
      );
      left -= text.length;
      if (text === "") return "";
      return isMark ? `<mark>${escapeHtml(text)}</mark>` : escapeHtml(text);
    })
    .join("");
}

/**
 * For an archive with restrictions, which cannot check the matches that a peer counts and does not send. Their number
 * becomes an estimate, and their hosts are not named.
 */
export function withUncheckedMatches(leaf: Leaf): Leaf {
  const hosts = new Set(leaf.hits.map(({ host }) => host));
  const levels = leaf.levels.map((entry) => ({
    ...entry,
    facets: { ...entry.facets, host: entry.facets.host.filter(({ value }) => hosts.has(value)) },
  }));
  return { ...leaf, levels, mayCountWithheld: true };
}

/** Removes the hits that this archive does not show from a peer's response and its counts. */
export async function withoutWithheld(leaf: Leaf, withheld: Withheld, signal: AbortSignal): Promise<Leaf> {
  // The peer may have given the hit the key of another page.
  const pages = leaf.hits.map((hit) => ({
    hit,
    file: hit.file,
    lacksFile: hit.shown !== undefined && hit.file === undefined,
    digest: hit.digest,
    timestamp: hit.shown?.timestamp ?? hit.timestamp,
    urlkey: hit.shown === undefined ? hit.urlkey : (hit.shownKey ?? surt(hit.shown.url)),
  }));
  const found = await withheld(pages, signal);
  return withoutRemoved(leaf, new Set([...found].map(({ hit }) => hit)));
}

/** Also takes the hits out of the counts. */
export function withoutRemoved(leaf: Leaf, removed: ReadonlySet<LeafHit>): Leaf {
  if (removed.size === 0) return leaf;
  return {
    ...leaf,
    mayCountWithheld: true,
    hits: leaf.hits.filter((hit) => !removed.has(hit)),
    levels: leaf.levels.map((entry) => withoutHits(entry, leaf.hits, removed)),
    total: leaf.total && { ...leaf.total, value: shownCount(leaf.total.value, leaf.hits, removed) },
  };
}

/**
 * Takes the withheld hits out of the counts of a level, so that neither totals nor facets reveal them. A facet keeps only
 * the values of hits that are shown, because its other values may be those of withheld pages that were not sent.
 */
function withoutHits(entry: LevelMessage, hits: readonly LeafHit[], removed: ReadonlySet<LeafHit>): LevelMessage {
  const sent = hits.filter(({ features }) => (features?.level ?? 0) <= entry.level);
  const facet = (name: FacetName, values = entry.facets[name] ?? []) => {
    const byValue = hitsByValue(sent, name);
    return values
      .map(({ value, count }) => ({ value, count: shownCount(count, byValue.get(value) ?? [], removed) }))
      .filter(({ count }) => count > 0);
  };
  return {
    ...entry,
    total: { ...entry.total, value: shownCount(entry.total.value, sent, removed) },
    facets: {
      host: facet("host"),
      type: facet("type"),
      language: facet("language"),
      year: facet("year"),
      ...(entry.facets.collection && { collection: facet("collection") }),
      ...(entry.facets.unlisted && { unlisted: facet("collection", entry.facets.unlisted) }),
    },
  };
}

function valuesOf(hit: LeafHit, name: FacetName): readonly (string | undefined)[] {
  if (name === "host") return [hit.host];
  if (name === "collection") return [hit.shown?.collection];
  return name === "year" && hit.years !== undefined ? hit.years.map(String) : [hit.facets?.[name]];
}

/** The hits with each value of a facet. Those whose value is not known are under `undefined`. */
export function hitsByValue(
  hits: readonly LeafHit[],
  name: FacetName,
): ReadonlyMap<string | undefined, readonly LeafHit[]> {
  const byValue = new Map<string | undefined, LeafHit[]>();
  for (const hit of hits) {
    for (const value of valuesOf(hit, name)) {
      const same = byValue.get(value);
      if (same === undefined) byValue.set(value, [hit]);
      else same.push(hit);
    }
  }
  return byValue;
}

/** Assumes that the same share is withheld of the matches that were not sent. Exact if all were sent. */
function shownCount(count: number, sent: readonly LeafHit[], removed: ReadonlySet<LeafHit>): number {
  const shown = sent.filter((hit) => !removed.has(hit)).length;
  return shown === 0 ? 0 : Math.ceil((count * shown) / sent.length);
}
