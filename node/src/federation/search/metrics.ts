/** Metrics of searches that also query peers. */
import { Histogram, type Registry } from "prom-client";
import type { FederatedResponse } from "../../archive/archive.ts";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";
import type { PeerSearchStatus } from "./peer-selection.ts";

/** `local` means that no peer was queried. */
const FEDERATED_OUTCOMES = ["ok", "partial", "local", "failed"] as const;
export type FederatedOutcome = (typeof FEDERATED_OUTCOMES)[number];
/** Possible statuses of a queried peer. `breaker_open` comes from the breaker of its connection. */
const STATUSES = [
  "ok",
  "partial",
  "timeout",
  "unreachable",
  "breaker_open",
  "refused",
  "incompatible",
  "unsupported",
] as const satisfies readonly PeerSearchStatus[];

const CACHE_RESULTS = ["hit", "miss"] as const;
export type CacheResult = (typeof CACHE_RESULTS)[number];
/** `withheld`: the peer did not show the page. `failed`: there was no response, or no time. */
const CHECK_RESULTS = ["true", "false", "withheld", "failed"] as const;
export type CheckResult = (typeof CHECK_RESULTS)[number];
const RANKINGS = ["exact", "approximate"] as const satisfies readonly FederatedResponse["ranking"][];

export interface FederatedMetrics {
  observe(outcome: FederatedOutcome, seconds: number): void;
  /** A peer was queried. */
  asked(status: PeerSearchStatus): void;
  /** Records the result of a cache lookup. */
  cache(result: CacheResult): void;
  /** Records the result of a spot check. */
  checked(result: CheckResult): void;
  /** Records the quality of a response. */
  answered(response: Pick<FederatedResponse, "ranking" | "coverage">): void;
}

/** @param openBreakers - number of peers that are not queried because they failed */
export function createFederatedMetrics(registry: Registry, openBreakers: () => number): FederatedMetrics {
  const duration = new Histogram({
    name: "archivestream_search_federated_duration_seconds",
    help: "Duration of searches by outcome: complete (ok), incomplete here or at a peer (partial), without peers (local), or failed",
    labelNames: ["outcome"],
    buckets: [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10],
    registers: [registry],
  });
  for (const outcome of FEDERATED_OUTCOMES) duration.zero({ outcome });
  const queried = addCounter(registry, {
    name: "archivestream_search_peers_asked_total",
    help: "Searches sent to peers, by result",
    labels: { status: STATUSES },
  });
  addReading(registry, {
    name: "archivestream_search_breakers_open",
    help: "Peers that are temporarily not queried because they failed",
    read: openBreakers,
  });
  return {
    observe: (outcome, seconds) => duration.observe({ outcome }, seconds),
    asked: (status) => queried.inc({ status }),
    ...responseMetrics(registry),
  };
}

function responseMetrics(registry: Registry): Pick<FederatedMetrics, "cache" | "checked" | "answered"> {
  const cache = addCounter(registry, {
    name: "archivestream_search_cache_total",
    help: "Look-ups in the cache of search responses, by result; nothing is counted while the cache is disabled",
    labels: { result: CACHE_RESULTS },
  });
  const checks = addCounter(registry, {
    name: "archivestream_search_checked_hits_total",
    help: "Spot checks of hits from peers, by result: true, false, withheld (the peer did not serve the page), or failed",
    labels: { result: CHECK_RESULTS },
  });
  const rankings = addCounter(registry, {
    name: "archivestream_search_ranking_total",
    help: "Responses whose order is that of a single index over all archives (exact), or may differ from it (approximate)",
    labels: { ranking: RANKINGS },
  });
  const coverage = new Histogram({
    name: "archivestream_search_coverage_ratio",
    help: "Share of all known documents that is held by the archives that responded",
    buckets: [0, 0.5, 0.9, 0.99, 0.999],
    registers: [registry],
  });
  return {
    cache: (result) => cache.inc({ result }),
    checked: (result) => checks.inc({ result }),
    answered: ({ ranking, coverage: { documents } }) => {
      rankings.inc({ ranking });
      coverage.observe(documents);
    },
  };
}
