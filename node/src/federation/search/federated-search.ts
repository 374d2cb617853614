/**
 * Runs a user's search: takes the response from the cache, or parses the query, selects the peers, and searches with
 * them (`fan-out.ts`) or without them (`local-only-search.ts`). Peers search only their own index and do not forward
 * the query.
 */
import { randomUUID } from "node:crypto";
import type {
  ArchiveReport,
  FederatedRequest,
  FederatedResponse,
  FederatedSearchService,
} from "../../archive/archive.ts";
import type { DividedOf, Holder } from "../../archive/services/divided-collections.ts";
import { Deadline } from "../../platform/lifecycle/deadline.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { type OriginMessage, SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { SearchError } from "../../search/errors.ts";
import { refuseDeeperPage } from "../../search/local-search.ts";
import { parseQuery } from "../../search/query-parser.ts";
import { QUERY_LIMITS } from "../../search/syntax/typed-query.ts";
import { type FanOutDeps, fanOut, firstRoundMs, requestMessage, type SearchPlan } from "./fan-out.ts";
import { archiveReport, collapseSimilar, NOTICES } from "./federated-response.ts";
import { HolderSearch, type HolderSearchDeps } from "./holders/holder-search.ts";
import type { Leaf } from "./leaf-response.ts";
import { type LocalOnlyDeps, searchLocalOnly } from "./local-only-search.ts";
import { analyzeQuery, mayMatch } from "./may-match.ts";
import type { FederatedMetrics } from "./metrics.ts";
import { MirrorSearch } from "./mirror-search.ts";
import type { PeerProfiles } from "./peer-profiles.ts";
import { expectedGain, type Selection, selectPeers } from "./peer-selection.ts";
import type { SearchCache } from "./search-cache.ts";
import type { SpotChecks } from "./spot-checks.ts";
import { missingCollections, type PeerClaims, unindexedAt, withMissingCollections } from "./unindexed-collections.ts";

/** The settings in the federation document. */
export interface FederatedSettings {
  readonly maxPeers?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly maxConcurrent?: number | undefined;
  readonly cacheMs?: number | undefined;
}

export interface FederatedSearchDeps extends FanOutDeps, LocalOnlyDeps, HolderSearchDeps {
  readonly checks: Pick<SpotChecks, "offer" | "withDemotions">;
  readonly profiles: Pick<PeerProfiles, "want" | "of" | "disproved">;
  /** The current settings. */
  readonly settings: () => FederatedSettings;
  /** Whether another anonymous query may be sent to peers now. */
  readonly mayAskAnonymously: () => boolean;
  /** Absent: the archive has no mirrors. */
  readonly dividedOf?: DividedOf;
  /** The names of all collections of this archive, whoever may read them. */
  readonly allCollections?: () => readonly string[];
  readonly cache: SearchCache;
  readonly metrics: FederatedMetrics;
  readonly logger: Pick<Logger, "info">;
}

const MAX_CONCURRENT = 64;
/** Timeout for reading a cached response from memory or Redis. */
const CACHE_READ_MS = 20;
/** With less time left than this, no spelling is suggested. */
const MIN_SUGGESTION_MS = 20;

export function createFederatedSearch(deps: FederatedSearchDeps): FederatedSearchService {
  const { settings, metrics, clock } = deps;
  let running = 0;
  return {
    search: async (request, signal) => {
      const startedMs = clock.monotonicMs();
      const seconds = (): number => (clock.monotonicMs() - startedMs) / 1_000;
      if (running >= (settings().maxConcurrent ?? MAX_CONCURRENT)) {
        metrics.observe("failed", 0);
        throw new SearchError("OVERLOADED", { waiting: running });
      }
      running += 1;
      try {
        const response = await searchCached(deps, request, signal);
        metrics.observe(outcomeOf(response), seconds());
        metrics.answered(response);
        return response;
      } catch (error) {
        metrics.observe("failed", seconds());
        throw error;
      } finally {
        running -= 1;
      }
    },
  };
}

async function searchCached(
  deps: FederatedSearchDeps,
  request: FederatedRequest,
  signal: AbortSignal,
): Promise<FederatedResponse> {
  const { settings, cache, metrics, clock } = deps;
  const { cacheMs = 0 } = settings();
  const isCached = cacheMs > 0 && request.scope !== "local" && !request.needsListing;
  if (!isCached) return collapse(deps, request, await search(deps, request, signal));
  const startedMs = clock.monotonicMs();
  const key = cache.keyOf(request);
  using deadline = new Deadline(clock, CACHE_READ_MS, signal);
  const found = await untilAborted(cache.get(key), deadline.signal);
  const cached = found !== undefined && areAllKnown(deps, found) ? found : undefined;
  metrics.cache(cached === undefined ? "miss" : "hit");
  if (cached !== undefined) return { ...cached, tookMs: Math.round(clock.monotonicMs() - startedMs) };
  const response = collapse(deps, request, await search(deps, request, signal));
  cache.offer(key, response, cacheMs);
  return response;
}

/** The hits of a peer that was blocked or removed since must not be shown again. */
function areAllKnown({ directory }: FederatedSearchDeps, { peers }: FederatedResponse): boolean {
  const known = new Set(directory.known().map(({ nodeId }) => nodeId));
  return peers.every(({ node_id, status }) => status !== "ok" || known.has(node_id));
}

async function search(
  deps: FederatedSearchDeps,
  request: FederatedRequest,
  signal: AbortSignal,
): Promise<FederatedResponse> {
  let leaves: readonly Leaf[] = [];
  const response =
    request.scope === "local"
      ? await searchLocalOnly(deps, request, { signal })
      : await searchFederation(deps, request, signal, (used) => {
          leaves = used;
        });
  const { self, originsOf, allCollections, dividedOf } = deps;
  const { withoutFullText = [] } = request;
  const peers = claimsOf(deps, request, response, leaves);
  if (originsOf === undefined || (withoutFullText.length === 0 && peers.every((one) => one.unindexed.length === 0)))
    return response;
  const held = originsOf(allCollections?.() ?? []);
  // Only a mirror of a part, which the reader has searched, depends on the indexes of other holders.
  const isDecidedHere = ({ owner, collection }: OriginMessage, peer: string): boolean => {
    const copy = held.find((one) => one.owner === owner && one.collection === collection);
    if (copy === undefined) return false;
    const mirror = request.collections.includes(copy.name) ? dividedOf?.(copy.name) : undefined;
    return mirror === undefined || peer === owner || (mirror.holders.length === 0 && !mirror.isLimited);
  };
  const withoutText = originsOf(withoutFullText);
  return withMissingCollections(
    response,
    missingCollections({ self, withoutText, peers, isDecidedHere }),
    request.scope,
  );
}

/** With any other status, the summary of the response already says that the archive is missing. */
const ANSWERED_STATUSES: ReadonlySet<string> = new Set(["ok", "partial", "not_needed", "covered"]);

function claimsOf(
  { directory, checks, profiles, dividedOf }: FederatedSearchDeps,
  { audience, named, collections }: FederatedRequest,
  { peers }: FederatedResponse,
  leaves: readonly Leaf[],
): readonly PeerClaims[] {
  if (peers.length === 0) return [];
  const known = checks.withDemotions(directory.known());
  const trusted = new Set(known.flatMap(({ nodeId, isTrusted }) => (isTrusted ? nodeId : [])));
  const responses = new Map(leaves.map((leaf) => [leaf.nodeId, leaf]));
  // The name of a mirror is not passed on. Its holders are asked for their own names, which their responses confirm.
  const passedOn = named?.filter((name) => !collections.includes(name) || dividedOf?.(name)?.kind !== "mirror");
  return peers.map(({ node_id: nodeId, status }) => {
    const leaf = responses.get(nodeId);
    const summary = profiles.of(audience, nodeId);
    return {
      nodeId,
      isTrusted: trusted.has(nodeId),
      hasAnswered: ANSWERED_STATUSES.has(status),
      filter: passedOn && [...passedOn, ...(leaf?.collections ?? [])],
      unindexed: unindexedAt(leaf, summary?.unindexed),
      copies: summary?.copies ?? [],
    };
  });
}

async function searchFederation(
  deps: FederatedSearchDeps,
  request: FederatedRequest,
  signal: AbortSignal,
  onLeaves: NonNullable<SearchPlan["onLeaves"]>,
): Promise<FederatedResponse> {
  const { statistics, profiles, settings } = deps;
  // This throws for an invalid query, before any peer is contacted.
  const query = parseQuery(request.q, request);
  refuseDeeperPage(request);
  const analyzed = analyzeQuery(query, statistics.languagesFor(request));
  profiles.want(request.audience);

  const unindexed = request.named === undefined ? [] : await deps.leaf.unindexed(request.collections, signal);
  const mirrors =
    deps.dividedOf && MirrorSearch.of(request, deps.dividedOf, unindexed, (holder) => canAnswer(deps, request, holder));
  const budgetMs = request.timeoutMs ?? settings().timeoutMs ?? SEARCH_LIMITS.defaultTimeoutMs;
  const selected = select(deps, { request, analyzed, mirrors, budgetMs });
  const { asked, tried, others } = selected;
  const skipped = [
    ...others.map(({ peer: { nodeId }, status }) =>
      archiveReport({ nodeId, status, documents: statistics.documentsOf(request, nodeId) }),
    ),
    ...absentHolders(mirrors, selected),
  ];
  const hasPeers = asked.length + tried.length > 0;
  // Peers' documents count in the ranking even if no peer has a hit.
  const needsPeerStatistics = skipped.some(({ status }) => status === "not_needed");
  if (!hasPeers && !needsPeerStatistics) return searchWithoutPeers(deps, request, { query, skipped, signal });
  const notice = hasPeers ? whyLocalOnly(deps, request) : undefined;
  if (notice !== undefined) return searchLocalOnly(deps, request, { query, notice, signal });

  // Inventories lag behind, so they cannot prove that a list is complete.
  const holders =
    mirrors === undefined && !request.needsListing ? HolderSearch.of(deps, request, query, asked) : undefined;
  const { requestId = randomUUID() } = request;
  const plan = {
    request,
    requestId,
    query,
    analyzed,
    asked,
    tried,
    skipped,
    mirrors,
    holders,
    onLeaves,
    budgetMs,
    signal,
  };
  if (hasPeers) return fanOutAndLog(deps, plan);
  const response = await fanOut(deps, plan);
  return response.total === 0 ? withSuggestion(deps, plan, response) : response;
}

/** Keeps the line short in a large federation. */
const MISSING_LOGGED = 16;

/** The line has neither the query nor the reader. */
async function fanOutAndLog(deps: FederatedSearchDeps, plan: SearchPlan): Promise<FederatedResponse> {
  let result: object = { outcome: "failed" };
  try {
    const response = await fanOut(deps, plan);
    const missing = response.peers.filter(({ status }) => !HEALTHY_STATUSES.has(status));
    result = {
      outcome: outcomeOf(response),
      tookMs: response.tookMs,
      peers: response.coverage.peers.selected,
      missingPeers: missing.slice(0, MISSING_LOGGED).map(({ node_id: peer, status }) => ({ peer, status })),
    };
    return response;
  } finally {
    deps.logger.info({ requestId: plan.requestId, ...result }, "search sent to peers");
  }
}

function canAnswer(
  { directory, health, profiles }: FederatedSearchDeps,
  { audience }: FederatedRequest,
  { nodeId, collection }: Holder,
): boolean {
  const peer = directory.known().find((one) => one.nodeId === nodeId);
  if (peer?.isTrusted !== true || !peer.isConnected || health.missesOf(nodeId) > 0) return false;
  return profiles.of(audience, nodeId)?.unindexed?.some(({ name }) => name === collection) !== true;
}

async function searchWithoutPeers(
  deps: FederatedSearchDeps,
  request: FederatedRequest,
  options: Pick<SearchPlan, "query" | "skipped" | "signal">,
): Promise<FederatedResponse> {
  const response = await searchLocalOnly(deps, request, options);
  const { named } = request;
  return options.skipped.length > 0 || named === undefined ? response : { ...response, unknownToPeers: named };
}

/** Holders that are not among the usable peers. */
function absentHolders(mirrors: MirrorSearch | undefined, { asked, tried, others }: Selection): ArchiveReport[] {
  const known = new Set([...asked, ...[...tried, ...others].map(({ peer }) => peer)].map(({ nodeId }) => nodeId));
  const absent = [...(mirrors?.holders ?? [])].filter((nodeId) => !known.has(nodeId));
  return absent.map((nodeId) => archiveReport({ nodeId, status: "unreachable" }));
}

function select(
  deps: FederatedSearchDeps,
  { request, analyzed, mirrors, budgetMs }: Pick<SearchPlan, "request" | "analyzed" | "mirrors" | "budgetMs">,
): Selection {
  // Summaries do not say which collections a peer has, and only its answer shows whether such a name exists.
  // They also lag behind the files that move between the holders of a mirror.
  const mustAskAll =
    mirrors !== undefined || request.named?.some((name) => !request.collections.includes(name)) === true;
  const { self, directory, checks, health, statistics, profiles, settings, random } = deps;
  const peers = checks.withDemotions(directory.known());
  const nodeIds = new Set(peers.map(({ nodeId }) => nodeId));
  health.keepOnly(nodeIds);
  statistics.keepOnly(new Set([...nodeIds, self]));
  return selectPeers(mirrors?.candidates(peers) ?? peers, {
    self,
    maxPeers: mirrors?.maxPeers(settings().maxPeers) ?? settings().maxPeers,
    random,
    asksUnneeded: request.needsListing === true,
    gainOf: (peer) => {
      const profile = mustAskAll ? undefined : profiles.of(request.audience, peer.nodeId);
      return expectedGain(peer, profile === undefined ? 1 : mayMatch(profile, analyzed), health);
    },
    isBreakerOpen: (nodeId) => health.isBreakerOpen(nodeId),
    isTrialDue: (nodeId) => health.isTrialDue(nodeId),
    isThrottled: (nodeId) => health.isThrottled(nodeId),
    hadLessTime: (nodeId) => health.hadLessTime(nodeId, firstRoundMs(request, budgetMs)),
    missesOf: (nodeId) => health.missesOf(nodeId),
  });
}

/** Why the query cannot be sent to peers, as a notice for the user. */
function whyLocalOnly(
  { mayAskAnonymously, statistics }: FederatedSearchDeps,
  request: FederatedRequest,
): string | undefined {
  const message = requestMessage(request, "", {
    languages: statistics.languagesFor(request),
    size: SEARCH_LIMITS.size,
  });
  const isTooLong =
    Buffer.byteLength(JSON.stringify(message)) > SEARCH_LIMITS.requestBytes ||
    Buffer.byteLength(message.query) > SEARCH_LIMITS.queryBytes ||
    message.query.length > QUERY_LIMITS.chars;
  if (isTooLong) return NOTICES.queryTooLong;
  return request.audience === "public" && !mayAskAnonymously() ? NOTICES.rateLimited : undefined;
}

/** If no archive has a hit, this one can suggest another spelling, time permitting. */
async function withSuggestion(
  deps: FederatedSearchDeps,
  { request, query, skipped, budgetMs, signal }: SearchPlan,
  empty: FederatedResponse,
): Promise<FederatedResponse> {
  const leftMs = budgetMs - empty.tookMs;
  if (empty.coverage.local.status !== "ok" || leftMs < MIN_SUGGESTION_MS) return empty;
  const local = await searchLocalOnly(deps, { ...request, timeoutMs: leftMs }, { query, skipped, signal });
  return local.coverage.local.status === "timeout" ? empty : { ...local, tookMs: empty.tookMs + local.tookMs };
}

function collapse(
  { directory, checks }: FederatedSearchDeps,
  request: FederatedRequest,
  response: FederatedResponse,
): FederatedResponse {
  if (request.collapse !== "similar") return response;
  const untrusted = checks.withDemotions(directory.known()).filter(({ isTrusted }) => !isTrusted);
  return { ...response, hits: collapseSimilar(response.hits, new Set(untrusted.map(({ nodeId }) => nodeId))) };
}

/** The statuses of peers that do not make a search count as partial. */
const HEALTHY_STATUSES: ReadonlySet<string> = new Set(["ok", "not_selected", "not_needed", "covered"]);

function outcomeOf({ coverage, peers }: FederatedResponse): "ok" | "partial" | "local" {
  if (coverage.local.status !== "ok") return "partial";
  if (coverage.peers.selected === 0) return "local";
  return peers.every(({ status }) => HEALTHY_STATUSES.has(status)) ? "ok" : "partial";
}
