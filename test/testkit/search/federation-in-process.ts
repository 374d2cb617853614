/** Federated search over archives in one process. Responses pass through JSON, as on the wire. */
import { Registry } from "prom-client";
import type { ArchiveServices, FederatedRequest, FederatedSearchService } from "../../../node/src/archive/archive.ts";
import type { Withheld } from "../../../node/src/archive/withdrawals/withheld.ts";
import type { Coordination } from "../../../node/src/federation/coordination/coordination.ts";
import { InMemoryStore } from "../../../node/src/federation/coordination/in-memory-store.ts";
import type { KnownPeer, PeerCalls } from "../../../node/src/federation/peers/peer-calls.ts";
import { createFederatedSearch, type FederatedSettings } from "../../../node/src/federation/search/federated-search.ts";
import { PeerInventories } from "../../../node/src/federation/search/holders/peer-inventories.ts";
import { createFederatedMetrics } from "../../../node/src/federation/search/metrics.ts";
import { PeerClient } from "../../../node/src/federation/search/peer-client.ts";
import { PeerHealth } from "../../../node/src/federation/search/peer-health.ts";
import { PeerProfiles } from "../../../node/src/federation/search/peer-profiles.ts";
import { SearchCache } from "../../../node/src/federation/search/search-cache.ts";
import { SpotChecks } from "../../../node/src/federation/search/spot-checks.ts";
import { StatisticsCache } from "../../../node/src/federation/search/statistics-cache.ts";
import { type Clock, SYSTEM_CLOCK } from "../../../node/src/platform/lifecycle/deadline.ts";
import { INVENTORY, type InventoryMessage } from "../../../node/src/protocol/inventory.ts";
import { ASFP_FEATURES } from "../../../node/src/protocol/limits.ts";
import { PROFILE, type ProfileMessage } from "../../../node/src/protocol/profile.ts";
import { dateOrderOf, type SearchRequestMessage } from "../../../node/src/protocol/search-messages.ts";
import { scorePage } from "../../../node/src/search/query/score-page.ts";
import { matchedByStems } from "../../../node/src/search/syntax/query-clauses.ts";

/** How a peer responds. */
export type PeerHandler = (
  message: SearchRequestMessage,
  signal: AbortSignal,
) => Promise<{
  readonly status: number;
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}>;

export interface ShownPage {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface FederationOptions {
  readonly peers?: Readonly<Record<string, PeerHandler>>;
  /** Summaries of the peers' holdings; a peer without an entry has none. */
  readonly profiles?: Readonly<Record<string, () => ProfileMessage | Promise<ProfileMessage>>>;
  /** A peer with an entry announces it. */
  readonly inventories?: Readonly<Record<string, () => Promise<InventoryMessage>>>;
  /** The pages that peers serve, by request path. Default: none. */
  readonly captures?: (nodeId: string, path: string, signal: AbortSignal) => Promise<ShownPage | undefined>;
  /** Overrides for a peer that is alive and connected. */
  readonly known?: Readonly<Record<string, Partial<KnownPeer>>>;
  readonly clock?: Clock;
  readonly maxPeers?: number;
  readonly random?: () => number;
  readonly settings?: FederatedSettings;
  /** Where metrics are counted. */
  readonly registry?: Registry;
  readonly mayAskAnonymously?: () => boolean;
  /** The response cache; default: this archive's memory. */
  readonly store?: Pick<Coordination, "keep" | "recall">;
  /** Hits of peers that this archive does not show; default: none. */
  readonly withheld?: Withheld;
  /** Whether this archive restricts anything; default: no. */
  readonly hasRestrictions?: boolean;
  /** Of files withdrawn from the queried archive. */
  readonly textRemovedUpTo?: () => number;
}

export const SELF = "self";

export const nothingWithheld: Withheld = async () => new Set();

async function* only(bytes: Uint8Array): AsyncGenerator<Uint8Array, void> {
  yield bytes;
}

export function federationOf(
  { search, leaf }: Pick<ArchiveServices, "search" | "leaf">,
  options: FederationOptions,
): FederatedSearchService {
  const { peers = {}, known = {}, clock = SYSTEM_CLOCK, maxPeers } = options;
  const calls: Pick<PeerCalls, "json" | "stream"> = {
    stream: async (nodeId, { path }, signal) => {
      const page = await options.captures?.(nodeId, path, signal);
      return {
        status: page === undefined ? 404 : 200,
        headers: page?.headers ?? {},
        body: only(page?.body ?? Buffer.of()),
      };
    },
    json: async (nodeId, { path, body }, { signal }) => {
      if (path.startsWith(PROFILE.path)) {
        const profile = options.profiles?.[nodeId]?.();
        return { status: profile === undefined ? 404 : 200, headers: {}, body: await profile };
      }
      if (path.startsWith(INVENTORY.path))
        return { status: 200, headers: {}, body: await options.inventories?.[nodeId]?.() };
      const answers = peers[nodeId];
      if (answers === undefined) throw new Error("no such peer");
      const message = JSON.parse(JSON.stringify(body)) as SearchRequestMessage;
      const { status, body: answer, headers = {} } = await answers(message, signal);
      return { status, headers, body: answer === undefined ? undefined : JSON.parse(JSON.stringify(answer)) };
    },
  };
  const health = new PeerHealth(clock.monotonicMs);
  const hasInventory = (_audience: string, nodeId: string) => options.inventories?.[nodeId] !== undefined;
  const directory = { known: () => Object.keys(peers).map((nodeId) => ({ ...healthy(nodeId), ...known[nodeId] })) };
  const statistics = new StatisticsCache(clock.monotonicMs);
  const profiles = new PeerProfiles({ calls, directory, clock, onProfile: statistics.noteProfile });
  const metrics = createFederatedMetrics(options.registry ?? new Registry(), () => health.openBreakers);
  const random = options.random ?? (() => 0);
  const checks = new SpotChecks({
    calls,
    directory,
    scorePage,
    clock,
    random,
    metrics,
    logger: { warn: () => {} },
  });
  const alternates = { json: calls.json, isReady: () => false };
  return createFederatedSearch({
    local: search,
    leaf,
    client: new PeerClient({
      calls,
      alternates,
      health,
      withheld: options.withheld ?? nothingWithheld,
      hasRestrictions: async () => options.hasRestrictions === true,
      clock,
      metrics,
    }),
    directory,
    profiles,
    inventories: new PeerInventories({ calls, directory, leaf, hasInventory, self: () => SELF, clock }),
    self: SELF,
    settings: () => ({ maxPeers, ...options.settings }),
    mayAskAnonymously: options.mayAskAnonymously ?? (() => true),
    statistics,
    checks,
    cache: new SearchCache(
      options.store ?? new InMemoryStore(clock.monotonicMs),
      () => `${options.textRemovedUpTo?.()}`,
    ),
    health,
    clock,
    metrics,
    random,
    logger: { info: () => {} },
    queryId: () => "q",
  });
}

function healthy(nodeId: string): KnownPeer {
  return {
    nodeId,
    state: "alive",
    trust: "verified",
    isTrusted: true,
    capabilities: ["search"],
    features: ASFP_FEATURES,
    isConnected: true,
    rttMs: 1,
    weight: 100,
  };
}

/** The profile of a leaf's archive. */
export function leafProfile(leaf: ArchiveServices["leaf"], collections: readonly string[] = ["web"]) {
  return async (): Promise<ProfileMessage> =>
    JSON.parse((await leaf.profile(collections, new AbortController().signal)).text) as ProfileMessage;
}

/** A peer that responds with the results of its leaf. Without `word_forms`, it matches by stems like a peer that lacks that feature. */
export function leafPeer(leaf: ArchiveServices["leaf"], collections: readonly string[] = ["web"]): PeerHandler {
  return async (message, signal) => {
    const { query, size = 20, features = false, stats = false, timeout_ms: budgetMs = 2_000 } = message;
    const parsed = { ...leaf.parse(query, message.filters ?? {}, message.condition), order: dateOrderOf(message.sort) };
    const { depth, show } = message;
    const matched = features && message.word_forms !== true ? matchedByStems(parsed) : parsed;
    const asked = { query: matched, collections, size, depth, show, budgetMs, features, stats };
    const question = { ...asked, languages: message.languages ?? [], pageHashes: message.page_hashes };
    return { status: 200, body: await leaf.ask(question, signal) };
  };
}

export function federatedRequest(q: string, more: Partial<FederatedRequest> = {}): FederatedRequest {
  return {
    q,
    collections: ["web"],
    limit: 10,
    offset: 0,
    from: undefined,
    to: undefined,
    scope: "federation",
    timeoutMs: 10_000,
    audience: "public",
    named: undefined,
    ...more,
  };
}
