/**
 * Builds the response that the user gets: the requested page of hits, the status of each archive, the coverage, and a
 * notice about what is missing. Pure.
 */

import type { ArchiveReport, FederatedHit, FederatedRequest, FederatedResponse } from "../../archive/archive.ts";
import { spelledLike } from "../../archive/captures/capture-choice.ts";
import type { PageListing } from "../../archive/services/search-services.ts";
import { countOf, joinSamples, unpackSample } from "../../protocol/document-samples.ts";
import { SearchError } from "../../search/errors.ts";
import { isNearDuplicate } from "../../search/query/shown-hits.ts";
import { PREFIX_TERMS } from "../../search/query/term-lists.ts";
import { hasMoreMatches } from "./counts.ts";
import type { Leaf } from "./leaf-response.ts";
import { type Merged, type MergedHit, shownHits } from "./merge.ts";
import { pageKeyOf } from "./page-keys.ts";
import type { Outcome } from "./peer-client.ts";
import type { PeerSearchStatus } from "./peer-selection.ts";
import type { StatisticsCache } from "./statistics-cache.ts";

/** What each archive of the federation contributed. */
export interface Archives {
  readonly self: string;
  readonly local: Outcome;
  /** The error of the local index, if it failed. */
  readonly localError: Error | undefined;
  readonly peers: ReadonlyMap<string, Outcome>;
  readonly skipped: readonly ArchiveReport[];
  readonly statistics: Pick<StatisticsCache, "documentsOf" | "sampleOf">;
  /** By node id: what an archive that responded could not do. */
  readonly limitations: ReadonlyMap<string, keyof typeof LIMITATIONS | undefined>;
  /** Ids of the archives that matched quoted words or prefixes by their stems. */
  readonly inexact: ReadonlySet<string>;
}

const LIMITATIONS = {
  unsorted: "it cannot sort by date, so at most its 100 most relevant hits are included, each by its last capture",
  shallow: "it sends only its first 100 hits",
  stems: "it compares only the stems of words, so it may miss hits of prefixes and exclude too many pages",
} as const;

export function withLimitation(report: ArchiveReport, limitation: keyof typeof LIMITATIONS | undefined): ArchiveReport {
  // Any other status tells more than `stems`, which has a notice of its own.
  if (limitation === undefined || (limitation === "stems" && report.status !== "ok")) return report;
  return { ...report, status: "partial", reason: LIMITATIONS[limitation] };
}

export function buildResponse(
  request: FederatedRequest,
  merged: Merged,
  archives: Archives,
): Omit<FederatedResponse, "tookMs"> {
  const { self, skipped, statistics } = archives;
  const page = pageOfHits(request, merged);
  const hits = withReplaySources(page, archives);
  const reportOf = (nodeId: string, { status, tookMs, leaf }: Outcome): ArchiveReport => {
    const report = archiveReport({
      nodeId,
      status,
      tookMs,
      returned: leaf?.hits.filter(({ shown }) => shown !== undefined).length ?? 0,
      used: hits.filter(({ sources }) => sources.includes(nodeId)).length,
      documents: statistics.documentsOf(request, nodeId),
      isInexact: archives.inexact.has(nodeId),
    });
    return withLimitation(report, archives.limitations.get(nodeId));
  };
  const local = reportOf(self, archives.local);
  const queried = Array.from(archives.peers, ([nodeId, outcome]) => reportOf(nodeId, outcome));
  const peers = [...queried, ...skipped];
  const answered = [...archives.peers.values()].filter(({ leaf }) => leaf !== undefined).length;
  const partial = queried.filter(({ status }) => status === "partial").length;
  const failed = queried.length - answered;
  // A peer whose summary shows no hits may have added a page since.
  const isIncomplete = [local, ...peers].some(({ status }) => status !== "ok" && status !== "covered");
  const isPrefixCut = [archives.local, ...archives.peers.values()].some(({ leaf }) => leaf?.isPrefixCut);
  const missing = joinNotices(
    missingHitsNotice(request, merged, archives, hits.length),
    isPrefixCut && NOTICES.prefixCut,
    inexactNotice(archives),
  );
  const isByOtherRules = [archives.local, ...archives.peers.values()].some(
    ({ leaf }) => leaf !== undefined && ranksByOtherRules(leaf),
  );
  const unsupported = queried.filter(({ status }) => status === "unsupported").length;
  const notice =
    joinNotices(localNotice(archives), missing, unsupported > 0 && NOTICES.unsupported(unsupported)) ??
    noResultsNotice(merged.total, answered, failed);
  return {
    hits,
    ...(request.needsListing && { listing: listingOf(page, merged, archives) }),
    total: merged.total,
    totalIsLowerBound: merged.totalIsLowerBound || isIncomplete,
    ...(merged.totalEstimate === undefined ? {} : { totalEstimate: merged.totalEstimate }),
    facets: merged.facets,
    level: merged.level,
    ...(merged.cutFacets && { cutFacets: merged.cutFacets }),
    ranking: merged.isExact && !isIncomplete && !isByOtherRules && missing === undefined ? "exact" : "approximate",
    coverage: {
      documents: documentsCovered([local, ...peers], (nodeId) => statistics.sampleOf(request, nodeId)),
      local,
      peers: { selected: queried.length, answered, partial, failed },
    },
    peers,
    ...(request.named === undefined ? {} : { unknownToPeers: unknownToPeers(request.named, archives) }),
    ...(notice === undefined ? {} : { notice }),
  };
}

/** A peer that was not queried, or did not say which collections it has, may have any. */
function unknownToPeers(named: readonly string[], { peers, skipped }: Archives): readonly string[] {
  if (skipped.length > 0) return [];
  return named.filter((name) => [...peers.values()].every(({ leaf }) => leaf?.collections?.includes(name) === false));
}

/** A hit without title and snippet keeps its place, or further pages would shift. Only the first page is filled up. */
function pageOfHits({ offset, limit }: FederatedRequest, { hits, pages }: Merged): readonly MergedHit[] {
  return offset === 0 ? hits.slice(0, limit) : shownHits(pages.slice(offset, offset + limit));
}

function listingOf(hits: readonly MergedHit[], merged: Merged, archives: Archives): PageListing {
  const { pages, total, totalIsLowerBound } = merged;
  return {
    shown: hits.map(pageKeyOf),
    ...(!totalIsLowerBound && pages.length === total && { all: pages.map(pageKeyOf) }),
    peerMatches: peerMatchesOf(archives),
  };
}

/**
 * A peer without word forms scores words differently, and cuts a list of equal scores by another tie-breaker. So does an
 * archive in its upgrade, which sends its statistics as estimates.
 */
function ranksByOtherRules(leaf: Leaf): boolean {
  if (leaf.stats?.estimated === true) return true;
  return leaf.isByStems === true && ((leaf.stats?.units.length ?? 0) > 0 || hasMoreMatches(leaf, 2));
}

function peerMatchesOf({ peers, skipped, limitations }: Archives): PageListing["peerMatches"] {
  const leaves = [...peers.values()].flatMap(({ leaf }) => leaf ?? []);
  if (leaves.some((leaf) => leaf.hits.length > 0 || hasMoreMatches(leaf, 2))) return "some";
  const isUnknown =
    leaves.some((leaf) => leaf.isPrefixCut || limitations.get(leaf.nodeId) === "stems") || skipped.length > 0;
  return isUnknown ? "unknown" : "none";
}

/** Marks each hit with where it can be replayed from. */
function withReplaySources(hits: readonly MergedHit[], { local, peers }: Archives): FederatedHit[] {
  const localHits = Map.groupBy(local.leaf?.hits ?? [], ({ urlkey }) => urlkey);
  const servesNoCaptures = (nodeId: string): boolean => peers.get(nodeId)?.leaf?.showsCaptures === false;
  return hits.map(({ urlkey, spelling: _spelling, ...hit }) => {
    const own = localHits.get(urlkey)?.flatMap(({ shown }) => shown ?? []) ?? [];
    const spelled = own.filter(spelledLike(hit.url));
    const here = [...spelled, ...own].find(({ timestamp }) => timestamp === hit.timestamp) ?? spelled[0] ?? own[0];
    // A peer may have the same capture in a collection of another name, such as a mirror.
    if (here?.timestamp === hit.timestamp) return { ...hit, collection: here.collection, here };
    if (here !== undefined) return { ...hit, here };
    return hit.sources.every(servesNoCaptures) ? { ...hit, isOutOfReach: true } : hit;
  });
}

/**
 * Collapses near-duplicate pages into one hit with a count. Only hits on one result page are compared, so ranking,
 * total and further pages are unaffected.
 *
 * @param hits - best first; the first of several similar ones stays
 * @param untrusted - archives whose hits never hide pages of other archives. Otherwise a copy under another address
 * could displace the original
 */
export function collapseSimilar(
  hits: readonly FederatedHit[],
  untrusted: ReadonlySet<string> = new Set(),
): readonly FederatedHit[] {
  const isTrusted = ({ sources }: FederatedHit): boolean => sources.some((nodeId) => !untrusted.has(nodeId));
  const shown: FederatedHit[] = [];
  for (const hit of hits) {
    const at = shown.findIndex((other) => isSimilar(other, hit) && (isTrusted(other) || !isTrusted(hit)));
    const other = shown[at];
    if (other === undefined) shown.push(hit);
    else shown[at] = { ...other, similar: (other.similar ?? 0) + 1 };
  }
  return shown;
}

/** Short texts under other titles can look alike, so the title has to be the same too. */
function isSimilar(a: FederatedHit, b: FederatedHit): boolean {
  return (
    a.title === b.title && a.simhash !== undefined && b.simhash !== undefined && isNearDuplicate(a.simhash, b.simhash)
  );
}

/** Human-readable reasons, so that a response can be understood without a reference table. */
const REASONS: Readonly<Record<Exclude<PeerSearchStatus, "ok">, string>> = {
  partial: "it ran out of time, ignored a word that occurs in too many of its pages, or sent some unusable hits",
  timeout: "it did not respond in time",
  unreachable: "there is no connection to it now",
  breaker_open: "it failed recently, and is retried automatically",
  dead: "it has not responded for a while",
  refused: "it refused this query, or currently accepts no queries from this archive",
  incompatible: "its response cannot be used, or is ranked by other rules: its hits come last",
  unsupported:
    "it cannot evaluate this combination of AND, OR and NOT, or a path after site:, so its pages are missing",
  not_selected: "other peers were preferred, up to the number that this archive is configured to query",
  not_needed: "its summary shows no matches, but may lack pages of the last few minutes",
  covered: "other archives answered for it, from copies that may lack pages of the last few minutes",
};

interface ArchiveResult {
  readonly nodeId: string;
  readonly status: PeerSearchStatus;
  readonly tookMs?: number;
  readonly returned?: number;
  readonly used?: number;
  readonly documents?: number | undefined;
  readonly isInexact?: boolean | undefined;
}

export function archiveReport(result: ArchiveResult): ArchiveReport {
  const { nodeId, status, tookMs = 0, returned = 0, used = 0, documents, isInexact } = result;
  return {
    node_id: nodeId,
    status,
    took_ms: tookMs,
    returned,
    used,
    ...(documents === undefined ? {} : { documents }),
    ...(isInexact === true && { inexact: true }),
    ...(status === "ok" ? {} : { reason: REASONS[status] }),
  };
}

/** For a peer that was not asked, because its inventory has none of the named collections. */
export function unrelatedReport(nodeId: string): ArchiveReport {
  const reason = "it has none of the named collections, unless it added one in the last few minutes";
  return { ...archiveReport({ nodeId, status: "covered", documents: 0 }), reason };
}

/** Steps of the coverage. It is rounded down, so that 1 means all documents. */
const COVERAGE_STEPS = 1_000;

/**
 * Share of the known documents that belongs to archives that responded, 0 to 1. Documents that several archives hold
 * count once, if all archives sent samples of their documents.
 */
export function documentsCovered(
  archives: readonly ArchiveReport[],
  sampleOf: (nodeId: string) => string | undefined,
): number {
  if (archives.every(isCovered)) return 1;
  const withCounts = archives.filter(({ documents = 0 }) => documents > 0);
  const hasAllSamples = withCounts.every(({ node_id }) => sampleOf(node_id) !== undefined);
  const count = (some: readonly ArchiveReport[]): number =>
    hasAllSamples
      ? countOf(joinSamples(some.map(({ node_id }) => unpackSample(sampleOf(node_id) ?? ""))))
      : some.reduce((sum, { documents = 0 }) => sum + documents, 0);
  const known = count(withCounts);
  if (known === 0) return 0;
  return Math.floor((count(withCounts.filter(isCovered)) / known) * COVERAGE_STEPS) / COVERAGE_STEPS;
}

/** An archive is also covered if it was skipped because it has no matches, or because others answered for it. */
function isCovered({ status }: ArchiveReport): boolean {
  return status === "ok" || status === "partial" || status === "not_needed" || status === "covered";
}

export const NOTICES = {
  queryTooLong: "only this archive was searched: the query is too long for its peers",
  rateLimited:
    "only this archive was searched: too many anonymous searches of the federation; try again in a second or send the token",
  primaryUnavailable:
    "only this archive was searched: its primary, which queries the peers, is unreachable or overloaded",
  scoringTimedOut:
    "time ran out before all matching pages were scored, so better ones may be missing: add a rarer word, or a site with host:",
  prefixCut: `too many words begin with the letters before *, so only up to ${PREFIX_TERMS} common ones were searched for: add letters`,
  unlisted:
    "some matching pages are not listed, because the best ones have very many versions: add a word, or a filter such as year:",
  unindexed:
    "pages of some collections may be missing: their copies have no complete full-text index, and no other archive answered for them",
  unindexedHere:
    "pages of some collections may be missing: their copies here have no complete full-text index, so search the other archives too",
  shifted:
    "this archive is reading the texts of its files again, so hits may have moved between pages of results: some may be missing or repeated",
  inexactHere:
    "this archive is still upgrading its index, so quoted words and prefixes were matched by their stems in some pages",
  inexactPeers: (peers: number) =>
    `${peers} of the peers matched quoted words and prefixes by their stems, so other forms of the words may be found or excluded, and hits of prefixes may be missing`,
  unsupported: (peers: number) =>
    `${peers} of the peers cannot evaluate this combination of AND, OR and NOT, or a path after site: search for the alternatives one by one, and without a path`,
} as const;

/** One notice must not hide another. */
export function joinNotices(...notices: readonly (string | false | undefined)[]): string | undefined {
  return notices.filter(Boolean).join("; ") || undefined;
}

/**
 * The notice that the local index contributed nothing, or ignored some words.
 *
 * @param ignoredWords - words of the query that it did not search for
 */
export function localIndexNotice(status: PeerSearchStatus, ignoredWords: readonly string[] = []): string | undefined {
  if (status === "timeout") {
    return "the index of this archive did not respond in time: try again, or with a longer timeout_ms";
  }
  if (status !== "ok" && status !== "partial")
    return "the index of this archive did not respond: try again in a second";
  if (ignoredWords.length === 0) return undefined;
  return `ignored in this archive, because the search reached its limit of time or memory: ${ignoredWords.join(", ")}`;
}

function localNotice({ local, localError }: Archives): string | undefined {
  if (localError instanceof SearchError && localError.code === "BAD_QUERY") return localError.message;
  return localIndexNotice(local.status, local.leaf?.leftOut);
}

function inexactNotice({ self, inexact }: Archives): string | undefined {
  const peers = [...inexact].filter((nodeId) => nodeId !== self).length;
  return joinNotices(inexact.has(self) && NOTICES.inexactHere, peers > 0 && NOTICES.inexactPeers(peers));
}

function missingHitsNotice(
  { offset, limit }: FederatedRequest,
  { pages, settled }: Merged,
  { limitations }: Archives,
  shown: number,
): string | undefined {
  const limited = new Set(limitations.values());
  if (limited.has("unsorted"))
    return "some archives cannot sort by date, so some of their hits may be missing or dated too late";
  if (limited.has("shallow")) return "some archives send only their first 100 hits";
  const lacksHits = offset > 0 && (shown < pages.slice(offset, offset + limit).length || offset + limit > settled);
  return lacksHits
    ? "some hits of this page did not arrive in time: try again, or with a longer timeout_ms"
    : undefined;
}

/** An empty result may be due to peers that did not respond. */
function noResultsNotice(total: number, responded: number, failed: number): string | undefined {
  if (total > 0 || failed === 0) return undefined;
  return `nothing was found in this archive and ${responded} others; ${failed} more did not respond`;
}
