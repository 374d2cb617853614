/** Metrics of gossip: peers by state, rounds and probes by result. */
import type { Registry } from "prom-client";
import type { PeerState } from "../../contract/reports/federation-reports.ts";
import { addCounter, addReading, addReadings } from "../../platform/observability/metric-kinds.ts";
import { PULL_RESULTS, type PullResult } from "./exchange.ts";
import { SUSPICION_KINDS, type SuspicionKind } from "./piggyback.ts";
import { PROBE_RESULTS, type ProbeResult } from "./prober.ts";

export interface GossipMetrics {
  /** A round ended, with or without peers to ask. */
  round(): void;
  pulled(result: PullResult): void;
  probed(result: ProbeResult): void;
  suspected(kind: SuspicionKind): void;
}

/** @param count - the number of peers awaiting approval; in mode `Observe`, this metric is their only trace */
export function countDiscoveries(registry: Registry, count: () => number): void {
  addReading(registry, {
    name: "archivestream_discovered_peers",
    help: "Peers that proved their key and await approval, up to the number that the node may propose",
    read: count,
  });
}

export function createGossipMetrics(
  registry: Registry,
  counts: () => Readonly<Record<PeerState, number>>,
): GossipMetrics {
  addReadings(registry, {
    name: "archivestream_gossip_peers",
    help: "Peers by liveness state, as probed by this node",
    label: "state",
    read: counts,
  });
  const rounds = addCounter(registry, {
    name: "archivestream_gossip_rounds_total",
    help: "Gossip rounds, each of which requests the lists of up to three peers",
  });
  const pulls = addCounter(registry, {
    name: "archivestream_gossip_pulls_total",
    help: "Peer lists requested in gossip rounds, by result",
    labels: { result: PULL_RESULTS },
  });
  const probes = addCounter(registry, {
    name: "archivestream_peer_probes_total",
    help: "Probes of peers: answered, vouched (other peers can reach it), or missed",
    labels: { result: PROBE_RESULTS },
  });
  const suspicions = addCounter(registry, {
    name: "archivestream_peer_suspicions_total",
    help: "Signed statements that a node cannot be reached: made by this node, heard from peers, or refuted because they were about this node",
    labels: { kind: SUSPICION_KINDS },
  });
  return {
    round: () => rounds.inc(),
    pulled: (result) => pulls.inc({ result }),
    probed: (result) => probes.inc({ result }),
    suspected: (kind) => suspicions.inc({ kind }),
  };
}
