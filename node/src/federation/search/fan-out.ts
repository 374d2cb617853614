/**
 * Queries the local index and the selected peers concurrently, sends follow-up requests where the first responses are
 * not enough, and has the results merged. The response is ready by the deadline regardless of the peers.
 */

import type {
  ArchiveReport,
  FederatedRequest,
  FederatedResponse,
  LeafSearchService,
  ParsedQuery,
} from "../../archive/archive.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { type OriginMessage, SEARCH_LIMITS, type SearchRequestMessage } from "../../protocol/search-messages.ts";
import { plainFormOf } from "../../search/syntax/plain-form.ts";
import type { KnownPeer } from "../peers/peer-calls.ts";
import { mergeByDate } from "./date-merge.ts";
import { archiveReport, buildResponse, unrelatedReport } from "./federated-response.ts";
import {
  combine,
  type Extent,
  type FollowUp,
  forDepth,
  forDisplay,
  forUnsorted,
  hitsPerArchive,
  MAX_FIRST_SIZE,
} from "./follow-ups.ts";
import { FoundCollections } from "./found-collections.ts";
import { withCover } from "./holders/covered-response.ts";
import type { HolderSearch } from "./holders/holder-search.ts";
import { type Leaf, validateResponse } from "./leaf-response.ts";
import { type AnalyzedQuery, wordsInProfile, wordsOf } from "./may-match.ts";
import { type Merged, type MergeOptions, mergeLeaves, missedLanguages } from "./merge.ts";
import type { MirrorSearch } from "./mirror-search.ts";
import { pageKeyOf } from "./page-keys.ts";
import {
  MERGE_MS,
  noLongerNeeded,
  type Outcome,
  type PeerClient,
  type PeerQuery,
  statusOfError,
  statusOfResponse,
} from "./peer-client.ts";
import type { PeerHealth } from "./peer-health.ts";
import type { PeerProfiles } from "./peer-profiles.ts";
import type { Selection } from "./peer-selection.ts";
import type { ShownHit, SpotChecks } from "./spot-checks.ts";
import type { StatisticsCache } from "./statistics-cache.ts";
import { isInexact, limitationOf, withFilters, withOrder } from "./unsupported-options.ts";

export interface FanOutDeps {
  /** This node's id. */
  readonly self: string;
  readonly leaf: LeafSearchService;
  /** Describes collections of this archive. Absent: responses have only stored names. */
  readonly originsOf?: (names: readonly string[]) => readonly OriginMessage[];
  readonly client: PeerClient;
  readonly health: PeerHealth;
  readonly statistics: StatisticsCache;
  readonly profiles: Pick<PeerProfiles, "of" | "disproved">;
  readonly checks: Pick<SpotChecks, "offer">;
  readonly clock: Clock;
  readonly queryId: () => string;
}

/** One search, and the peers that were selected for it. */
export interface SearchPlan extends Pick<Selection, "asked" | "tried"> {
  readonly request: FederatedRequest;
  readonly requestId: string;
  readonly query: ParsedQuery;
  readonly analyzed: AnalyzedQuery;
  /** Peers that are not queried, each with the reason. */
  readonly skipped: readonly ArchiveReport[];
  /** Set if the request names mirrors. */
  readonly mirrors?: MirrorSearch | undefined;
  /** Set if some of `asked` may answer for others. */
  readonly holders?: HolderSearch | undefined;
  /** Is called once, with the responses that the result is made of. */
  readonly onLeaves?: (leaves: readonly Leaf[]) => void;
  readonly budgetMs: number;
  readonly signal: AbortSignal;
}

interface Search extends FanOutDeps, SearchPlan {
  /** The words of the query, in the order in which responses count them. */
  readonly words: readonly string[];
}

/** One round of requests. */
interface Round extends Pick<SearchPlan, "asked" | "tried" | "budgetMs">, Extent {
  /** Languages whose word forms every archive searches for, in addition to its own. */
  readonly languages: readonly string[];
  readonly isWithoutLocal?: boolean;
  /** In the first round, it decides which of `asked` get a request. */
  readonly holders?: HolderSearch | undefined;
}

type Merging = Pick<Round, "languages"> & Pick<MergeOptions, "front">;

interface Outcomes {
  readonly local: Outcome;
  /** By node id: the peers that were queried, and the trial peers that responded. */
  readonly peers: ReadonlyMap<string, Outcome>;
  /** The error of the local index, if it failed. */
  readonly localError: Error | undefined;
}

interface Results {
  readonly outcomes: Outcomes;
  /** The responses that can be used. */
  readonly leaves: readonly Leaf[];
  readonly merged: Merged;
  readonly found: FoundCollections | undefined;
  /** Peers that were not queried, and trial peers that did not respond. */
  readonly skipped: readonly ArchiveReport[];
}

/** With less time left than this, no follow-up request is sent. */
const MIN_FOLLOW_UP_MS = 50;

/** Merging the responses of this many peers fits into the 50 ms by which a search may exceed its time limit. */
const MERGED_IN_GRACE = 32;
/** For a peer that sends all 150 hits; see the bench `large-federation`. */
const MERGE_MS_PER_PEER = 2;

/** The part of the time limit in which no response is awaited any more. */
function mergeReserveMs(peers: number, budgetMs: number): number {
  return Math.min(budgetMs / 4, Math.max(0, peers - MERGED_IN_GRACE) * MERGE_MS_PER_PEER);
}

/** Deep pages cannot be filled without further rounds, so a slow peer must not use up all the time. */
export function firstRoundMs({ offset, limit }: FederatedRequest, budgetMs: number): number {
  return offset + limit > SEARCH_LIMITS.size ? budgetMs / 2 : budgetMs;
}

export async function fanOut(deps: FanOutDeps, plan: SearchPlan): Promise<FederatedResponse> {
  // This also fixes the node id for the whole search.
  const search: Search = { ...deps, ...plan, words: wordsOf(plan.query.groups) };
  const { self, health, statistics, clock, request, tried, holders } = search;
  const asked = holders?.asked ?? search.asked;
  // If holders fail, all selected peers may be asked.
  const budgetMs = search.budgetMs - mergeReserveMs(search.asked.length, search.budgetMs);
  const startedMs = clock.monotonicMs();
  const tookMs = (): number => Math.round(clock.monotonicMs() - startedMs);

  // A peer that missed the last query or stalled on a follow-up request may use up the whole deadline again. Every
  // archive then sends all hits in its first response. So do holders, whose hits are checked by their times.
  const isSingleRound =
    search.mirrors !== undefined ||
    asked.some(({ nodeId }) => health.missesOf(nodeId) > 0 || health.hasStalled(nodeId));
  const size = Math.min(MAX_FIRST_SIZE, hitsPerArchive(request, isSingleRound ? 1 : 1 + asked.length));
  const languages = statistics.languagesFor(request);
  const nodeIds = [self, ...asked.map(({ nodeId }) => nodeId)];
  const knownBefore = new Set(nodeIds.filter((nodeId) => statistics.documentsOf(request, nodeId) !== undefined));
  const round = { asked, tried, budgetMs: firstRoundMs(request, budgetMs), languages, size, holders };
  let results = merge(search, await queryAll(search, round), { languages });
  if (!isSingleRound || request.offset > 0 || size < hitsPerArchive(request, 1)) {
    results = await followUps(search, results, { round, knownBefore, leftMs: () => budgetMs - tookMs() });
  }
  search.signal.throwIfAborted();
  return { ...respond(search, results, languages), tookMs: tookMs() };
}

/** Builds the response, and starts the checks of peers that follow from it. */
function respond(search: Search, results: Results, languages: readonly string[]): Omit<FederatedResponse, "tookMs"> {
  const { self, health, statistics, request, holders } = search;
  const { outcomes, leaves, merged, skipped } = results;
  const limitations = new Map(leaves.map((leaf) => [leaf.nodeId, limitationOf(leaf, search.query, request)]));
  const inexact = new Set(leaves.filter((leaf) => isInexact(leaf, search.query)).map(({ nodeId }) => nodeId));
  const built = buildResponse(request, merged, { self, ...outcomes, skipped, statistics, limitations, inexact });
  const response = results.found?.addTo(built, merged.collections ?? []) ?? built;
  recordUsefulness(health, outcomes, response);
  search.onLeaves?.(leaves);
  // Hits of holders no longer have the names by which they could be fetched.
  if (search.mirrors === undefined) search.checks.offer(search.query, languages, peerOnlyHits(outcomes, response));
  if (holders === undefined) return search.mirrors?.marked(response) ?? response;
  void holders.check(() => peerQuery(search, { languages, size: 1 }), leaves);
  return withCover(response, holders.cover, leaves);
}

function peerQuery(search: Search, round: Pick<Round, "languages" | keyof Extent>): PeerQuery {
  const message = requestMessage(search.request, search.queryId(), round);
  return {
    message: needsPageHashes(search) ? { ...message, page_hashes: true } : message,
    units: search.words.length,
    requestId: search.requestId,
  };
}

/** With more peers, some would usually have too many matches to list, and the others would work in vain. */
const MAX_HASHING_PEERS = 16;

/** Holders overlap, so their counts cannot be added up. */
function needsPageHashes({ holders }: Search): boolean {
  return holders !== undefined && holders.asked.length <= MAX_HASHING_PEERS;
}

/** The request for peers, without its time budget. */
export function requestMessage(
  { q, from, to, sort, named, audience }: FederatedRequest,
  queryId: string,
  { languages, size, depth, show }: Pick<Round, "languages" | keyof Extent>,
): SearchRequestMessage {
  return {
    ...plainFormOf(q),
    word_forms: true,
    query_id: queryId,
    languages: [...languages],
    size,
    ...(sort === undefined ? {} : { sort }),
    ...(depth === undefined ? {} : { depth }),
    ...(show === undefined ? {} : { show: [...show] }),
    features: true,
    stats: true,
    origins: true,
    hops: 0,
    audience,
    filters: {
      ...(from === undefined ? {} : { from }),
      ...(to === undefined ? {} : { to }),
      ...(named === undefined ? {} : { collections: [...named] }),
    },
  };
}

/** If more peers are late at once, this node was probably too busy to read their responses. They count as having had no time. */
const MAX_BLAMED = 32;

/** Sends the requests of one round, and waits for the responses until the deadline. */
async function queryAll(search: Search, round: Round): Promise<Outcomes> {
  const { self, client, profiles, clock } = search;
  const { tried, holders, budgetMs } = round;
  const startedMs = clock.monotonicMs();
  const tookMs = (): number => Math.round(clock.monotonicMs() - startedMs);
  using deadline = new Deadline(clock, budgetMs, search.signal, noLongerNeeded);
  const query = peerQuery(search, round);
  const queryFor = (peer: KnownPeer): PeerQuery => (search.mirrors ?? search.holders)?.queryFor(peer, query) ?? query;
  const outcomes = new Map<string, Outcome>();
  let localError: Error | undefined;

  const local = round.isWithoutLocal
    ? undefined
    : queryLocalIndex(search, round, deadline).then(
        (outcome) => void outcomes.set(self, outcome),
        (error: unknown) => {
          const status = deadline.signal.aborted ? "timeout" : statusOfError(error);
          if (status !== "timeout") localError = error instanceof Error ? error : new Error(String(error));
          outcomes.set(self, { status, tookMs: tookMs() });
        },
      );
  const ofHolders = holders?.ask(
    query,
    Promise.resolve(local).then(() => outcomes.get(self)),
    deadline,
  );
  const requests = (holders === undefined ? round.asked : []).map(async (peer) => {
    outcomes.set(peer.nodeId, await client.search(peer, queryFor(peer), deadline));
  });
  const trials = tried.map(async ({ peer, status }) => {
    const outcome = await client.trial(peer, queryFor(peer));
    if (outcome?.leaf === undefined) return;
    // This also applies to late responses. Otherwise wrong summaries of distant peers would never be detected.
    if (status === "not_needed" && outcome.leaf.hits.length > 0) profiles.disproved(peer.nodeId);
    outcomes.set(peer.nodeId, outcome);
  });
  // Do not wait for a peer that failed repeatedly, or whose summary shows no hits.
  const awaitedTrials = trials.filter((_trial, at) => tried[at]?.status === "not_selected");
  await untilAborted(Promise.all([local, ...requests, waitBriefly(clock, deadline, awaitedTrials)]), deadline.signal);
  const sent = (await ofHolders) ?? new Map(round.asked.map(({ nodeId }) => [nodeId, outcomes.get(nodeId)]));

  // Responses that come later are ignored.
  const timeout: Outcome = { status: "timeout", tookMs: tookMs() };
  const peers = new Map((holders ?? round).asked.map(({ nodeId }) => [nodeId, sent.get(nodeId) ?? timeout]));
  const late = [...sent.values()].filter((outcome) => (outcome ?? timeout).status === "timeout");
  const grantedMs = late.length > MAX_BLAMED ? 0 : budgetMs;
  for (const [nodeId, outcome] of sent) client.record(nodeId, outcome ?? timeout, grantedMs);
  for (const { peer } of tried) {
    const outcome = outcomes.get(peer.nodeId);
    if (outcome !== undefined) peers.set(peer.nodeId, outcome);
  }
  return { local: outcomes.get(self) ?? timeout, peers, localError };
}

/** Longest wait for peers that missed the previous query. */
const TRIAL_WAIT_MS = 100;

async function waitBriefly(clock: Clock, { signal }: Deadline, trials: readonly Promise<void>[]): Promise<void> {
  if (trials.length === 0) return;
  using wait = new Deadline(clock, TRIAL_WAIT_MS, signal);
  await untilAborted(Promise.all(trials), wait.signal);
}

/**
 * Queries the local index under the same rules as a peer's, and validates its response in the same way.
 *
 * @throws whatever the index throws
 */
async function queryLocalIndex(search: Search, round: Round, deadline: Deadline): Promise<Outcome> {
  const { languages, size, depth, show } = round;
  const { self, clock, request } = search;
  const startedMs = clock.monotonicMs();
  const response = await search.leaf.ask(
    {
      query: search.query,
      collections: request.collections,
      size,
      depth,
      show,
      pageHashes: needsPageHashes(search),
      languages,
      budgetMs: deadline.leftMs - MERGE_MS,
      features: true,
      stats: true,
    },
    deadline.signal,
  );
  const validated = validateResponse(response, { nodeId: self, size, depth, units: search.words.length });
  if (validated === undefined) throw new Error("the response of the local index does not match its schema");
  const tookMs = Math.round(clock.monotonicMs() - startedMs);
  const status = statusOfResponse(validated);
  return status === "timeout" ? { status, tookMs } : { status, tookMs, leaf: validated.leaf };
}

/** Stores the archives' statistics and merges their hits into one order. */
function merge(search: Search, outcomes: Outcomes, merging: Merging): Results {
  const { self, statistics, profiles, request, query, words, asked, tried } = search;
  search.signal.throwIfAborted();
  const responses = [...outcomes.peers.values(), outcomes.local].flatMap(({ leaf }) => leaf ?? []);
  const leaves = responses.map((leaf) => withOrder(withFilters(leaf, query, request), query));
  if (leaves.length === 0 && outcomes.localError !== undefined) throw outcomes.localError;
  for (const { nodeId, stats } of leaves) {
    // The numbers of some collections do not replace those of the whole archive.
    const isKept = search.holders?.isNarrowed(nodeId) && statistics.documentsOf(request, nodeId) !== undefined;
    if (stats !== undefined && !isKept) statistics.note(request, nodeId, stats, words);
  }

  const pendingTrials = tried
    .filter(({ peer }) => !outcomes.peers.has(peer.nodeId))
    .map(({ peer: { nodeId }, status }) =>
      archiveReport({ nodeId, status, documents: statistics.documentsOf(request, nodeId) }),
    );
  const { covered = [], skipped = [] } = Object.groupBy([...search.skipped, ...pendingTrials], ({ node_id }) =>
    search.holders?.isSkippedButCovered(node_id) === true ? "covered" : "skipped",
  );
  const responded = new Set(leaves.map(({ nodeId }) => nodeId));
  const missing = [self, ...outcomes.peers.keys(), ...skipped.map(({ node_id }) => node_id)]
    .filter((nodeId) => !responded.has(nodeId))
    .map((nodeId) => {
      const profile = profiles.of(request.audience, nodeId);
      const absent = profile === undefined ? [] : wordsInProfile(profile, search.analyzed).map((mayHave) => !mayHave);
      return statistics.of(request, nodeId, words, absent);
    });
  const untrustedPeers = [...asked, ...tried.map(({ peer }) => peer)].filter(({ isTrusted }) => !isTrusted);
  const untrusted = new Set(untrustedPeers.map(({ nodeId }) => nodeId));
  const { offset, limit } = request;
  const found = foundCollections(search, leaves, untrusted);
  const collectionOf = found?.countedIn;
  const merged =
    query.order === undefined
      ? mergeLeaves(leaves, { ...merging, offset, shown: offset + limit, missing, untrusted, collectionOf })
      : mergeByDate(leaves, query.order, untrusted, collectionOf);
  // After the request for long lists there is nothing more to ask for.
  const settled = merging.front === undefined ? merged.settled : Number.POSITIVE_INFINITY;
  return {
    outcomes,
    leaves,
    found,
    merged: { ...merged, settled },
    skipped: [...skipped, ...coveredPeers(search, covered)],
  };
}

/** A search of mirrors has already given the hits of their holders the local names. */
function foundCollections(search: Search, leaves: readonly Leaf[], untrusted: ReadonlySet<string>) {
  const { self, request, mirrors, originsOf } = search;
  if (originsOf === undefined || mirrors !== undefined) return undefined;
  const { collections, named = [] } = request;
  return new FoundCollections({ self, local: originsOf(collections), named, leaves, untrusted });
}

/** Their documents are already in the statistics of those that answered for them. */
function coveredPeers(
  { holders, statistics, request }: Search,
  skippedButCovered: readonly ArchiveReport[],
): readonly ArchiveReport[] {
  if (holders === undefined) return [];
  const skipped = skippedButCovered.map(({ node_id }) => node_id);
  return [...holders.covered.map(({ nodeId }) => nodeId), ...skipped].map((nodeId) =>
    holders.isUnrelated(nodeId)
      ? unrelatedReport(nodeId)
      : archiveReport({ nodeId, status: "covered", documents: statistics.documentsOf(request, nodeId) }),
  );
}

interface FirstRound {
  readonly round: Round;
  /** The archives whose statistics were known before this search. */
  readonly knownBefore: ReadonlySet<string>;
  readonly leftMs: () => number;
}

/** Sends follow-up requests where the first responses are not enough, as long as there is time. */
async function followUps(search: Search, first: Results, { round, knownBefore, leftMs }: FirstRound): Promise<Results> {
  const { request, statistics } = search;
  let results = first;
  let merging: Merging = { languages: round.languages };
  const ask = async (next: FollowUp | undefined, then = merging): Promise<void> => {
    if (next === undefined || next.nodeIds.size === 0 || leftMs() <= MIN_FOLLOW_UP_MS) return;
    merging = then;
    const outcomes = await requery(search, results.outcomes, next, { ...then, budgetMs: leftMs() });
    results = merge(search, outcomes, then);
  };
  let extent: Extent = round;
  if (hasNewLanguage(first.leaves, round.languages, knownBefore)) {
    extent = { size: Math.min(MAX_FIRST_SIZE, hitsPerArchive(request, 1)) };
    const nodeIds = new Set(first.leaves.map(({ nodeId }) => nodeId));
    await ask({ ...extent, nodeIds, isForDisplay: false }, { languages: statistics.languagesFor(request) });
  }
  await ask(forUnsorted(request, results.leaves));
  const deeper = forDepth(request, results.leaves, results.merged);
  if (deeper !== undefined) {
    const { pages, settled } = results.merged;
    await ask(deeper, { ...merging, front: pages.slice(0, settled).map(pageKeyOf) });
  }
  await ask(forDisplay(request, results.leaves, results.merged, { size: extent.size, depth: deeper?.depth }));
  return results;
}

/**
 * Whether a new archive has pages in a language whose word forms the others did not search for. Only new archives count,
 * because a peer that reports different languages each time could double all work.
 */
function hasNewLanguage(
  leaves: readonly Leaf[],
  requested: readonly string[],
  knownBefore: ReadonlySet<string>,
): boolean {
  const missed = missedLanguages(leaves, requested);
  return leaves.some(
    ({ nodeId, stats }) => !knownBefore.has(nodeId) && stats?.languages?.some((language) => missed.includes(language)),
  );
}

async function requery(
  search: Search,
  first: Outcomes,
  followUp: FollowUp,
  { languages, budgetMs }: Pick<Round, "languages" | "budgetMs">,
): Promise<Outcomes> {
  const { nodeIds, size, depth, show } = followUp;
  const responded = [...search.asked, ...search.tried.map(({ peer }) => peer)];
  const asked = responded.filter(({ nodeId }) => nodeIds.has(nodeId));
  const isWithoutLocal = !nodeIds.has(search.self);
  const second = await queryAll(search, { asked, tried: [], budgetMs, languages, size, depth, show, isWithoutLocal });
  // Long lists are expected to take longer.
  if (depth === undefined) recordStalls(search.health, first, second);
  const peers = new Map(first.peers);
  for (const [nodeId, outcome] of first.peers) {
    if (nodeIds.has(nodeId)) peers.set(nodeId, combine(outcome, second.peers.get(nodeId), followUp));
  }
  return { ...first, peers, local: isWithoutLocal ? first.local : combine(first.local, second.local, followUp) };
}

/** A second response is a stall if it takes longer than `minMs`, and `factor` times as long as the first one. */
const STALL = { minMs: 100, factor: 3 } as const;

function recordStalls(health: PeerHealth, first: Outcomes, second: Outcomes): void {
  for (const [nodeId, { tookMs }] of second.peers) {
    const allowedMs = STALL.factor * (first.peers.get(nodeId)?.tookMs ?? 0);
    if (tookMs > Math.max(STALL.minMs, allowedMs)) health.stalled(nodeId);
  }
}

function recordUsefulness(health: PeerHealth, { peers }: Outcomes, response: Pick<FederatedResponse, "peers">): void {
  const usedHits = new Map(response.peers.map(({ node_id, used }) => [node_id, used]));
  for (const [nodeId, { leaf, tookMs }] of peers) {
    if (leaf !== undefined) health.responded(nodeId, tookMs, (usedHits.get(nodeId) ?? 0) > 0);
  }
}

/** The hits of the response that only peers have, as each of these described them. */
function peerOnlyHits({ peers }: Outcomes, { hits }: Pick<FederatedResponse, "hits">): readonly ShownHit[] {
  const urls = new Set(hits.filter(({ here }) => here === undefined).map(({ url }) => url));
  return [...peers.values()].flatMap(({ leaf }) => {
    if (leaf?.stats === undefined) return [];
    return leaf.hits.filter(({ shown }) => shown !== undefined && urls.has(shown.url)).map((hit) => ({ leaf, hit }));
  });
}
