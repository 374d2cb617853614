/** Finds the pages that match a search in the order in which the archive got them, whatever the dates of their captures. */
import type { ParsedQuery, SearchHit } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import type {
  Finding,
  Findings,
  MatchedPage,
  MatchedPages,
  WatchedSearch,
} from "../../../archive/services/watch-service.ts";
import { timestampText } from "../../../model/captures/timestamp.ts";
import { withAllWords } from "../../../search/match-listing.ts";
import { parseQuery } from "../../../search/query-parser.ts";
import { gapAt } from "../../../search/syntax/year-gaps.ts";
import { historyOf, versionsOf } from "./page-history.ts";
import type { HeldCapture, WatchParts } from "./parts.ts";
import { type IsOldPage, upgradeGuard } from "./upgrade-matches.ts";

const NEWEST = 50;
/** Matches that are read to find them. */
const MIN_READ = 1_000;
/** Hits for the pages of `NEWEST`, which other collections may have too. */
const MAX_HITS = 200;
const MAX_SEARCHES = 20;
/** Versions of a page among which the one that arrived first is looked for. */
const MAX_VERSIONS = 10;

const keyOf = (collection: string, urlkey: string): string => `${collection} ${urlkey}`;

/** A search with few matches adds pages that lack some of its words. They are no news, and would vanish again. */
function strictQuery(search: WatchedSearch): ParsedQuery {
  return withAllWords(parseQuery(search.q, search));
}

export async function* matchedPages(
  { matches }: WatchParts,
  search: WatchedSearch,
  signal: AbortSignal,
  parsed = strictQuery(search),
): AsyncGenerator<MatchedPages, void> {
  for await (const part of matches({ ...search, parsed, isFirstPerPage: true, isByFile: true }, signal)) {
    const pages = part.matches.map(({ since, ...match }) => ({
      ...match,
      key: keyOf(match.collection, match.urlkey),
      timestamp: timestampText(since ?? match.timestamp),
    }));
    yield { pages, isCut: part.isCut, isPrefixCut: part.isPrefixCut === true, isUpgrading: part.isUpgrading === true };
  }
}

export async function newMatches(parts: WatchParts, search: WatchedSearch, signal: AbortSignal): Promise<Findings> {
  const byKey = new Map<string, MatchedPage>();
  let read = 0;
  let isComplete = true;
  for await (const { pages, isCut, isPrefixCut } of matchedPages(parts, search, signal)) {
    isComplete &&= !isCut && !isPrefixCut;
    for (const page of pages) {
      byKey.delete(page.key);
      byKey.set(page.key, page);
    }
    read += pages.length;
    if (read >= MIN_READ) break;
  }
  const newest = await newestOf(parts, search, [...byKey.values()], signal);
  const described = await describeMatches(parts, search, newest, signal);
  const isOld = await guardOf(parts, search, NEWEST, signal);
  const findings: Finding[] = [];
  for (const finding of described) if (!(await isOld?.(finding.key, finding.availableAt))) findings.push(finding);
  const hasOlder = byKey.size > NEWEST || read >= MIN_READ || findings.length < described.length;
  return { findings, isComplete: isComplete && described.length === newest.length, hasOlder, isPending: false };
}

/**
 * The index lists the pages of copies too early, because an erasure has added those files late. So pages are dated until enough
 * of them are in no copy: all further ones are older than these.
 */
async function newestOf(
  parts: WatchParts,
  search: WatchedSearch,
  pages: readonly MatchedPage[],
  signal: AbortSignal,
): Promise<readonly MatchedPage[]> {
  if (pages.length <= NEWEST) return pages;
  const query = strictQuery(search);
  const dated: (Times & { readonly page: MatchedPage })[] = [];
  let inOrder = 0;
  for (const page of pages) {
    const { hashes, ...times } = await timesOf(parts, page, query, signal);
    dated.push({ page, ...times });
    if (!(await parts.hasCopies(page.collection, hashes, signal))) inOrder += 1;
    if (inOrder === NEWEST) break;
  }
  if (inOrder < dated.length) dated.sort((one, other) => other.availableAt.localeCompare(one.availableAt));
  return dated.slice(0, NEWEST).map(({ page }) => page);
}

/** `undefined` if the archive has always had written forms. */
async function guardOf(
  parts: WatchParts,
  search: WatchedSearch,
  limit: number,
  signal: AbortSignal,
): Promise<IsOldPage | undefined> {
  const upgradedMs = await parts.upgradeTime.ms(signal);
  if (upgradedMs === undefined) return undefined;
  const matchesOf = (query: ParsedQuery) => matchedPages(parts, search, signal, query);
  return upgradeGuard(upgradedMs, { q: search.q, query: strictQuery(search), limit, matchesOf });
}

export async function oldPageTest(
  parts: WatchParts,
  search: WatchedSearch,
  limit: number,
  signal: AbortSignal,
): Promise<(page: MatchedPage) => Promise<boolean>> {
  const isOld = await guardOf(parts, search, limit, signal);
  return async (page) => isOld?.(page.key, (await firstTimesOf(parts, search, page, signal)).availableAt) ?? false;
}

export async function describeMatches(
  parts: WatchParts,
  search: WatchedSearch,
  pages: readonly MatchedPage[],
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const shown = await hitsOf(parts, search, pages, signal);
  const findings: Finding[] = [];
  let hasCopies = false;
  for (const page of pages) {
    const hit = shown.get(hitKey(page));
    if (hit === undefined) continue;
    const { key, collection, url } = page;
    const { isInCopies, ...times } = await firstTimesOf(parts, search, page, signal);
    hasCopies ||= isInCopies;
    findings.push({ kind: "match", key, collection, url, title: hit.title, snippet: hit.snippet, ...times });
  }
  return hasCopies ? findings.sort(newestFirst) : findings;
}

/** The order of arrival, where that of the files no longer tells it. */
const newestFirst = (one: Finding, other: Finding): number =>
  other.availableAt.localeCompare(one.availableAt) || other.timestamp.localeCompare(one.timestamp);

const hitKey = ({ collection, url }: Pick<SearchHit, "collection" | "url">): string => keyOf(collection, surt(url));

/** The same URLs in other collections can crowd out wanted pages, so the missing ones are searched for again. */
async function hitsOf(
  parts: WatchParts,
  search: WatchedSearch,
  pages: readonly MatchedPage[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, SearchHit>> {
  const query = strictQuery(search);
  const filters = query.filters.filter(({ field }) => field !== "urlkey");
  const found = new Map<string, SearchHit>();
  for (let left = pages, searches = 0; left.length > 0 && searches < MAX_SEARCHES; searches += 1) {
    const ofPages = left.map(({ urlkey }) => ({ field: "urlkey", value: urlkey }) as const);
    const collections = [...new Set(left.map(({ collection }) => collection))];
    const request = { ...search, collections, parsed: { ...query, filters: [...filters, ...ofPages] } };
    const { hits } = await parts.search.search({ ...request, offset: 0, limit: MAX_HITS }, signal);
    for (const hit of hits) found.set(hitKey(hit), hit);
    const missing = left.filter((page) => !found.has(hitKey(page)));
    left = missing.length < left.length ? missing : [];
  }
  return found;
}

type Times = Pick<Finding, "timestamp" | "availableAt" | "before">;

/**
 * The times of the matching version of a page that arrived first. The index knows only the order of the present files, which an
 * erasure changes. So if the page has captures in copies, its oldest matching versions are compared by the dates of their originals.
 */
async function firstTimesOf(
  parts: WatchParts,
  search: WatchedSearch,
  page: MatchedPage,
  signal: AbortSignal,
): Promise<Times & { readonly isInCopies: boolean }> {
  const query = strictQuery(search);
  const { collection, urlkey } = page;
  const { hashes, ...listed } = await timesOf(parts, page, query, signal);
  if (!(await parts.hasCopies(collection, hashes, signal))) return { ...listed, isInCopies: false };
  const filters = [
    ...query.filters.filter(({ field }) => field !== "urlkey"),
    { field: "urlkey", value: urlkey } as const,
  ];
  const times: number[] = [];
  const versions = parts.matches({ ...search, collections: [collection], parsed: { ...query, filters } }, signal);
  for await (const { matches } of versions) times.push(...matches.map(({ timestamp }) => timestamp));
  let first: Times = listed;
  for (const time of times.sort((a, b) => a - b).slice(0, MAX_VERSIONS)) {
    const version = { ...page, timestamp: timestampText(time) };
    const { hashes: _hashes, ...other } = await timesOf(parts, version, query, signal);
    if (other.availableAt < first.availableAt) first = other;
  }
  return { ...first, isInCopies: true };
}

/**
 * Finds the first capture of a match in the period of the search, because later crawls do not change it. The time from
 * the index may be that of a rendered text. `hashes` are the files with the page's captures up to the match.
 */
async function timesOf(
  parts: WatchParts,
  { collection, urlkey, url, timestamp }: MatchedPage,
  { from = 0, gaps }: Pick<ParsedQuery, "from" | "gaps">,
  signal: AbortSignal,
): Promise<Times & { readonly hashes: readonly string[] }> {
  const collections = [collection];
  const own = await historyOf(parts, { urlkey, collections, until: timestamp }, signal);
  const [version = [], earlier = []] = versionsOf(own.captures);
  // The text that a browser showed has a record and a time of its own.
  const rendered = async () =>
    (await historyOf(parts, { urlkey: surt(`urn:text:${url}`), collections }, signal)).captures;
  const isInPeriod = (capture: HeldCapture) =>
    Number(capture.timestamp) >= from && gapAt(gaps, Number(capture.timestamp)) === undefined;
  const first = version.findLast(isInPeriod) ?? (await rendered()).findLast(isInPeriod);
  const availableAt = await parts.availableAt(first ?? { collection, timestamp, hash: "" }, signal);
  const before = earlier[0] && { collection, url: earlier[0].url, timestamp: earlier[0].timestamp };
  return {
    timestamp: first?.timestamp ?? timestamp,
    availableAt,
    before,
    hashes: own.captures.map(({ hash }) => hash),
  };
}
