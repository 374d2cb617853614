/** Creates and wires the user-facing search over this node's index and those of its peers. */

import { randomBytes } from "node:crypto";
import type { Registry } from "prom-client";
import type {
  ArchiveServices,
  Audience,
  CaptureSearchService,
  FederatedSearchService,
  RawCapture,
} from "../archive/archive.ts";
import type { CaptureRange } from "../archive/catalog/stored-capture.ts";
import type { DividedCollection, DividedOf } from "../archive/services/divided-collections.ts";
import { hasRestrictions, type Withheld } from "../archive/withdrawals/withheld.ts";
import { maxSearchPeers } from "../contract/documents/search-peers.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { activeOtherArchives, type OtherArchiveSetting } from "../contract/settings/other-archives.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import { SYSTEM_CLOCK } from "../platform/lifecycle/deadline.ts";
import { TokenBuckets } from "../platform/limits/token-buckets.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { mayHold } from "../protocol/host-filter.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { scorePage } from "../search/query/score-page.ts";
import { createFederatedCaptures, nearestOfTrustedPeers, withContentOfHolders } from "./captures/federated-captures.ts";
import { scanHolders } from "./captures/holder-index.ts";
import { PeerCaptures } from "./captures/peer-capture.ts";
import { PeerReads } from "./captures/peer-reads.ts";
import { PeerCaptureQueries } from "./captures/query-peers.ts";
import type { NodeIdentity } from "./identity/node-identity.ts";
import { originsOf } from "./names/collection-names.ts";
import { OtherArchiveClients } from "./other-archives/clients.ts";
import { nearestOfOtherArchives, withOtherArchives } from "./other-archives/other-captures.ts";
import { ReaderLookups } from "./other-archives/reader-lookups.ts";
import type { PeerCalls, PeerDirectory } from "./peers/peer-calls.ts";
import { createFederatedSearch } from "./search/federated-search.ts";
import { PeerInventories } from "./search/holders/peer-inventories.ts";
import { createFederatedMetrics } from "./search/metrics.ts";
import { type AlternateAddresses, PeerClient } from "./search/peer-client.ts";
import { PeerHealth } from "./search/peer-health.ts";
import { PeerProfiles } from "./search/peer-profiles.ts";
import { withPendingText } from "./search/pending-text.ts";
import type { SearchCache } from "./search/search-cache.ts";
import { SpotChecks } from "./search/spot-checks.ts";
import { StatisticsCache } from "./search/statistics-cache.ts";

export interface SearchParts {
  readonly services: Pick<
    ArchiveServices,
    | "search"
    | "collectionList"
    | "mirrorStates"
    | "pendingText"
    | "leaf"
    | "withdrawals"
    | "withdrawnPages"
    | "hiddenCollections"
    | "captures"
    | "captureLists"
  >;
  readonly collections: () => readonly CollectionConfig[];
  /** Without those of users, if the operator forbids them. */
  readonly otherArchiveEntries: () => readonly OtherArchiveSetting[];
  readonly withheld: Withheld;
  readonly dividedOf: DividedOf;
  readonly cache: SearchCache;
  readonly identity: NodeIdentity;
  readonly registry: Registry;
  readonly logger: Logger;
  readonly peers: { readonly calls: PeerCalls; readonly others: AlternateAddresses; readonly directory: PeerDirectory };
}

type OfTrustedPeers = (
  audience: Audience,
  wanted: { readonly url: string; readonly timestamp: string },
  signal: AbortSignal,
) => Promise<RawCapture | undefined>;

/** Rate limit for all anonymous queries that are sent to peers. Each costs every peer a search. */
const ANONYMOUS_RATE = { perSecond: SEARCH_LIMITS.perSecond, burst: SEARCH_LIMITS.perSecond };

export interface SearchComponents {
  readonly service: FederatedSearchService;
  /** Only the captures of this archive, including those of its index-only mirrors. */
  readonly ownCaptures: ArchiveServices["captures"];
  readonly mementos: CaptureSearchService;
  /** The archives that speak Memento or CDX. */
  readonly otherArchives: OtherArchiveClients;
  /** Opens their capture of a resource of a public page, for copying it into this archive. */
  readonly ofOtherArchives: (
    wanted: { readonly url: string; readonly timestamp: string },
    signal: AbortSignal,
  ) => Promise<RawCapture | undefined>;
  /** Opens a trusted peer's capture of a URL, for copying it into this archive. */
  readonly ofTrustedPeers: OfTrustedPeers;
  /** Reads a range of the index at each other holder of a collection. */
  readonly scanHolders: (
    divided: DividedCollection,
    range: CaptureRange,
    signal: AbortSignal,
  ) => ReturnType<typeof scanHolders>;
  /** Fetches peer summaries while queries arrive, and spot-checks peers' hits. */
  readonly component: Component;
}

export function createSearch(parts: SearchParts): SearchComponents {
  const { services, identity, registry, logger, peers, withheld } = parts;
  const { calls, directory } = peers;
  const clock = SYSTEM_CLOCK;
  const health = new PeerHealth(clock.monotonicMs);
  const anonymous = new TokenBuckets(ANONYMOUS_RATE, clock.monotonicMs);
  const statistics = new StatisticsCache(clock.monotonicMs);
  const profiles = new PeerProfiles({ calls, directory, clock, onProfile: statistics.noteProfile });
  const self = () => identity.keys().nodeId;
  const { hasInventory } = profiles;
  const inventories = new PeerInventories({ calls, directory, leaf: services.leaf, hasInventory, self, clock });
  const metrics = createFederatedMetrics(registry, () => health.openBreakers);
  const checks = new SpotChecks({ calls, directory, scorePage, clock, random: Math.random, metrics, logger });
  const reads = new PeerReads(calls, clock.monotonicMs);
  const addresses = () => activeOtherArchives(parts.otherArchiveEntries());
  const otherArchives = new OtherArchiveClients({ addresses, registry });
  const stop = async () => {
    reads.close();
    profiles.close();
    inventories.close();
    checks.close();
    await otherArchives.close();
  };
  const service = createFederatedSearch({
    local: services.search,
    leaf: services.leaf,
    originsOf: (names) => originsOf(services, self(), names),
    allCollections: () => services.collectionList.all().map(({ name }) => name),
    client: new PeerClient({
      calls,
      alternates: peers.others,
      health,
      withheld,
      hasRestrictions: async (audience) =>
        hasRestrictions(await services.hiddenCollections.withKnown(), services.withdrawnPages.hidden, audience),
      clock,
      metrics,
    }),
    directory,
    // Read for each query, because the node may move to another identity while it runs.
    get self() {
      return self();
    },
    settings: () => {
      const search = identity.federation.current?.search ?? {};
      return { ...search, maxPeers: maxSearchPeers(search) };
    },
    mayAskAnonymously: () => anonymous.take("anonymous") === 0,
    health,
    statistics,
    profiles,
    inventories,
    checks,
    dividedOf: parts.dividedOf,
    cache: parts.cache,
    clock,
    metrics,
    logger,
    random: Math.random,
    queryId: () => randomBytes(16).toString("hex"),
  });
  const ofPeers = createCaptureSearch(parts, { profiles, withheld, reads });
  const others = {
    clients: otherArchives,
    lookups: new ReaderLookups(otherArchives.metrics, clock.monotonicMs),
    rules: { collections: parts.collections, lists: services.captureLists, withheld },
  };
  return {
    service: withPendingText(service, services),
    otherArchives,
    ...ofPeers,
    mementos: withOtherArchives(ofPeers.mementos, others),
    ofOtherArchives: (wanted, signal) => nearestOfOtherArchives(others, wanted, signal),
    component: { name: "peer summaries and spot checks", start: async () => {}, stop },
  };
}

/** A page requests a hundred files at once; each is a small look-up at each peer. */
const ANONYMOUS_LOOKUPS = { perSecond: 100, burst: 1_000 };

function createCaptureSearch(
  { services, peers, dividedOf }: SearchParts,
  {
    profiles,
    withheld,
    reads,
  }: { readonly profiles: PeerProfiles; readonly withheld: Withheld; readonly reads: PeerReads },
): Pick<SearchComponents, "mementos" | "ownCaptures" | "ofTrustedPeers" | "scanHolders"> {
  const anonymous = new TokenBuckets(ANONYMOUS_LOOKUPS, SYSTEM_CLOCK.monotonicMs);
  const deps = {
    captures: services.captures,
    lists: services.captureLists,
    peers: new PeerCaptureQueries({
      reads,
      directory: peers.directory,
      withheld,
      monotonicMs: SYSTEM_CLOCK.monotonicMs,
      hasPagesOf: (audience, nodeId, host) => {
        const hosts = profiles.of(audience, nodeId)?.hosts;
        return hosts === undefined || mayHold(hosts, host);
      },
    }),
    reads,
    dividedOf,
    remote: new PeerCaptures(peers.calls),
    mayAskAnonymously: () => anonymous.take("anonymous") === 0,
  };
  const ownCaptures = withContentOfHolders(deps);
  return {
    ownCaptures,
    mementos: createFederatedCaptures({ ...deps, captures: ownCaptures }),
    scanHolders: (...scan) => scanHolders(deps, ...scan),
    ofTrustedPeers: (audience, capture, signal) => nearestOfTrustedPeers(deps, audience, capture, signal),
  };
}
