/**
 * Creates and connects the components that track peers: probes, gossip, the peer table on disk, and the reports about
 * them.
 */
import type { Registry } from "prom-client";
import type { PeerFailure } from "../contract/reports/federation-reports.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { PeerError, peerFailure } from "../platform/outgoing/errors.ts";
import { checkPeerRecord } from "../protocol/peer-record.ts";
import { PROBE } from "../protocol/probe.ts";
import { isSuspicionSigned } from "../protocol/suspicion.ts";
import type { Peering } from "./create-peering.ts";
import { SYSTEM_CLOCK } from "./gossip/clock.ts";
import { GossipReports } from "./gossip/federation-reports.ts";
import { Gossip } from "./gossip/gossip.ts";
import { countDiscoveries, createGossipMetrics } from "./gossip/metrics.ts";
import { OwnAddress } from "./gossip/own-address.ts";
import { PeerFile, readSavedPeers } from "./gossip/peer-file.ts";
import { SameIdentity } from "./gossip/same-identity.ts";
import type { NodeIdentity } from "./identity/node-identity.ts";
import type { KnownPeer, PeerDirectory } from "./peers/peer-calls.ts";
import type { FederationSettings } from "./settings/federation-settings.ts";

export interface GossipOptions {
  readonly loaded: LoadedConfig;
  readonly logger: Logger;
  readonly registry: Registry;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly settings: Pick<FederationSettings, "current">;
  readonly state: Pick<NodeState, "reporter">;
  readonly peers: Pick<Peering, "own" | "names" | "trust" | "table" | "links" | "successions" | "revocations" | "bans">;
}

export interface GossipComponents {
  readonly components: readonly Component[];
  /** Restores the peers known before the restart, before any connection is accepted. */
  readonly memory: Component;
  readonly gossip: Gossip;
  readonly reports: GossipReports;
  /** Forgets a peer that a user removed. Resolves once that is persisted. */
  readonly forget: (nodeId: string) => Promise<void>;
  /** Peers that search and sync may use. */
  readonly directory: PeerDirectory;
  /** Also has a peer that was added a moment ago. For statements about all peers; it costs more. */
  readonly currentDirectory: PeerDirectory;
}

const DEFAULT_WEIGHT = 100;

export function createGossip({
  loaded,
  logger,
  registry,
  identity,
  settings,
  state,
  peers,
}: GossipOptions): GossipComponents {
  const { table, links, trust, own, successions, revocations } = peers;
  const documents = () => ({
    trust: revocations.trust(successions.trust(settings.current().trust)),
    federation: successions.federation(settings.current().federation),
  });
  const ownNodeId = () => identity.keys().nodeId;
  const sameIdentity = new SameIdentity({
    own,
    checkRecord: checkPeerRecord,
    nowMs: Date.now,
    logger,
    note: state.reporter("identity-duplicated"),
  });
  const gossip = new Gossip({
    table,
    links,
    documents,
    ownNodeId,
    logger,
    clock: SYSTEM_CLOCK,
    random: Math.random,
    mayDial: (nodeId) => trust.mayDial(nodeId),
    isOnlyProbed: (nodeId) => trust.memberOf(nodeId) !== undefined && trust.admits(nodeId).kind === "member",
    silentMs: (nodeId) => links.silentMs(nodeId),
    own,
    serviceKey: () => identity.keys().serviceKey,
    failureOf,
    revocations,
    checkRecord: checkPeerRecord,
    isSuspicionSigned,
    seeds: loaded.federation.seeds,
    onOwnRecord: sameIdentity.onOwnRecord,
  });
  gossip.useMetrics(createGossipMetrics(registry, gossip.counts));
  const { dataDir } = loaded.config;
  const file = new PeerFile(dataDir, table, (error) =>
    logger.warn({ err: error }, "could not save the peer table; after a restart it is rebuilt by gossip"),
  );
  const memory: Component = {
    name: "peer table",
    start: async () => {
      table.restore((await readSavedPeers(dataDir, Date.now())).filter(({ nodeId }) => nodeId !== ownNodeId()));
      successions.reconsider();
    },
    stop: () => file.close(),
  };
  const reports = new GossipReports({
    gossip,
    table,
    documents,
    written: settings.current,
    successions,
    trust,
    ownNodeId,
    isManaged: !loaded.embedded,
    bans: peers.bans,
    names: peers.names,
  });
  countDiscoveries(registry, () => reports.discoveries().discoveries.length);
  const described = (nodeId: string) => knownPeer(nodeId, { gossip, peers, settings });
  const directory = { known: () => gossip.memberIds.map(described) };
  const currentDirectory = { known: () => gossip.currentMemberIds().map(described) };
  const forget = async (nodeId: string) => {
    gossip.forget(nodeId);
    await file.flush();
  };
  const answering = () => gossip.living(PROBE.feature);
  const said = { logger, note: state.reporter("address-unreachable") };
  const address = new OwnAddress({ links, ownNodeId, peers: answering, random: Math.random, ...said });
  return { components: [gossip, address], memory, gossip, reports, forget, directory, currentDirectory };
}

function knownPeer(
  nodeId: string,
  { gossip, peers, settings }: Pick<GossipOptions, "peers" | "settings"> & { readonly gossip: Gossip },
): KnownPeer {
  const { table, links, trust, successions } = peers;
  const entry = table.get(nodeId);
  const state = gossip.stateOf(nodeId);
  const authored = successions.federation(settings.current().federation)?.peers.find(({ nodeID }) => nodeID === nodeId);
  return {
    // A peer that announced its shutdown is not queried, although it may return before it is declared dead.
    state: entry?.signed?.record.leaving === true && state !== "alive" ? "dead" : state,
    nodeId,
    trust: entry?.level ?? "unknown",
    isTrusted: trust.admits(nodeId).kind === "trusted",
    isMember: trust.memberOf(nodeId) !== undefined,
    capabilities: entry?.signed?.record.capabilities ?? [],
    features: entry?.signed?.record.features ?? [],
    ...(authored?.roles === undefined ? {} : { roles: authored.roles }),
    isConnected: links.isConnected(nodeId),
    rttMs: links.rttMs(nodeId),
    weight: authored?.weight ?? DEFAULT_WEIGHT,
  };
}

function failureOf(error: unknown): PeerFailure {
  const failure = error instanceof PeerError ? peerFailure(error) : undefined;
  if (failure !== undefined) return failure;
  const message = error instanceof Error ? error.message.slice(0, 200) : "no answer";
  return { reason: "DialFailed", message: `${message}; check address and firewall` };
}
