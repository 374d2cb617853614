/** Searches only this node's index, and responds in the same form as a federated search. */
import type {
  ArchiveReport,
  FederatedRequest,
  FederatedResponse,
  FederatedSearchService,
  ParsedQuery,
  SearchResult,
  SearchService,
} from "../../archive/archive.ts";
import { type Clock, Deadline } from "../../platform/lifecycle/deadline.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";
import { isTimeout } from "../../search/errors.ts";
import { parseQuery } from "../../search/query-parser.ts";
import { mayLoseHitsByStems } from "../../search/syntax/query-clauses.ts";
import {
  archiveReport,
  collapseSimilar,
  documentsCovered,
  joinNotices,
  localIndexNotice,
  NOTICES,
  withLimitation,
} from "./federated-response.ts";
import type { PeerSearchStatus } from "./peer-selection.ts";
import type { StatisticsCache } from "./statistics-cache.ts";
import { missingCollections, withMissingCollections } from "./unindexed-collections.ts";

/** Applies when the user sets no timeout. The HTTP server ends a request sooner. */
const DEFAULT_TIMEOUT_MS = 60_000;
const NO_FACETS = { host: [], type: [], language: [], year: [] };

export interface LocalOnlyDeps {
  readonly local: SearchService;
  /** This node's id. */
  readonly self: string;
  readonly statistics: StatisticsCache;
  readonly clock: Clock;
}

interface LocalOnlyOptions {
  readonly signal: AbortSignal;
  /** The query of the request, if it is already parsed. */
  readonly query?: ParsedQuery;
  /** Peers that were not queried, each with the reason. */
  readonly skipped?: readonly ArchiveReport[];
  /** Why no peer was queried. */
  readonly notice?: string | undefined;
}

export async function searchLocalOnly(
  { local, clock, self, statistics }: LocalOnlyDeps,
  request: FederatedRequest,
  { signal, query, skipped = [], notice: reason }: LocalOnlyOptions,
): Promise<FederatedResponse> {
  const startedMs = clock.monotonicMs();
  using deadline = new Deadline(clock, request.timeoutMs ?? DEFAULT_TIMEOUT_MS, signal);
  const result = await local
    .search({ ...request, parsed: query, budgetMs: deadline.leftMs }, deadline.signal)
    .catch((error: unknown) => {
      // With `scope=local` the user gets the error. With `scope=federation` the response contains whatever is
      // available.
      if (request.scope === "local" || !isTimeout(error)) throw error;
      return undefined;
    });
  const status = statusOf(result);
  if (result !== undefined) statistics.noteDocuments(request, self, result.documents);
  const tookMs = Math.round(clock.monotonicMs() - startedMs);
  const hits = result?.hits.map((hit) => ({ ...hit, sources: [self] })) ?? [];
  const report = archiveReport({
    nodeId: self,
    status,
    tookMs,
    returned: hits.length,
    used: hits.length,
    documents: statistics.documentsOf(request, self),
  });
  const notice = joinNotices(reason, noticeOf(status, result?.leftOut), limitNotice(request, result));
  const isComplete = result !== undefined && skipped.length === 0 && notice === undefined;
  const response: FederatedResponse = {
    total: result?.total ?? 0,
    facets: result?.facets ?? NO_FACETS,
    level: result?.level,
    ...(result?.cutFacets && { cutFacets: result.cutFacets }),
    tookMs,
    peers: skipped,
    ...(result?.snapshot === undefined ? {} : { snapshot: result.snapshot }),
    ...(result?.suggestion === undefined ? {} : { suggestion: result.suggestion }),
    ranking: isComplete ? "exact" : "approximate",
    totalIsLowerBound: result?.totalIsLowerBound !== false || !isComplete,
    hits,
    coverage: {
      documents: documentsCovered([report, ...skipped], (nodeId) => statistics.sampleOf(request, nodeId)),
      local: report,
      peers: { selected: 0, answered: 0, partial: 0, failed: 0 },
    },
    ...(notice === undefined ? {} : { notice }),
  };
  return withInexactness(response, request, result);
}

/** Says if some documents of the index still have only stems. */
function withInexactness(
  response: FederatedResponse,
  { q }: FederatedRequest,
  result: SearchResult | undefined,
): FederatedResponse {
  if (result?.isInexact !== true) return response;
  const { coverage, notice, totalIsLowerBound } = response;
  const mayLackHits = mayLoseHitsByStems(parseQuery(q));
  const local = withLimitation({ ...coverage.local, inexact: true }, mayLackHits ? "stems" : undefined);
  return {
    ...response,
    totalIsLowerBound: totalIsLowerBound || mayLackHits,
    ranking: "approximate",
    coverage: { ...coverage, local },
    notice: notice === undefined ? NOTICES.inexactHere : `${notice}; ${NOTICES.inexactHere}`,
  };
}

/** @param result - `undefined` if the deadline passed without one */
function statusOf(result: Pick<SearchResult, "isCut"> | undefined): PeerSearchStatus {
  if (result === undefined) return "timeout";
  return result.isCut === true ? "partial" : "ok";
}

function noticeOf(status: PeerSearchStatus, ignoredWords: readonly string[] | undefined): string | undefined {
  return localIndexNotice(status, ignoredWords) ?? (status === "partial" ? NOTICES.scoringTimedOut : undefined);
}

/** For limits that do not depend on time. */
function limitNotice({ offset, limit }: FederatedRequest, result: SearchResult | undefined): string | undefined {
  if (result === undefined) return undefined;
  const isShort = result.isCut !== true && result.hits.length < Math.min(limit, result.total - offset);
  return joinNotices(
    result.isPrefixCut && NOTICES.prefixCut,
    isShort && NOTICES.unlisted,
    result.mayHaveShifted && NOTICES.shifted,
  );
}

/** The search of a read replica. Federated queries go to the primary first, and arrive here only if that failed. */
export function createReplicaSearch(
  deps: LocalOnlyDeps & { readonly originsOf: (names: readonly string[]) => readonly OriginMessage[] },
): FederatedSearchService {
  return {
    search: async (request, signal) => {
      const notice = request.scope === "local" ? undefined : NOTICES.primaryUnavailable;
      const found = await searchLocalOnly(deps, request, { signal, notice });
      const withoutText = deps.originsOf(request.withoutFullText ?? []);
      const missing = missingCollections({ self: deps.self, withoutText, peers: [], isDecidedHere: () => true });
      const response = withMissingCollections(found, missing, request.scope);
      return request.collapse === "similar" ? { ...response, hits: collapseSimilar(response.hits) } : response;
    },
  };
}
