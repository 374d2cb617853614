/** Metrics of handshakes, breakers and peers. Node ids are never labels: there may be thousands. */
import { Gauge, type Registry } from "prom-client";
import { addCounter, addReading, addReadings } from "../../platform/observability/metric-kinds.ts";
import type { TRUST_LEVELS } from "./peer-table.ts";

const DIRECTIONS = ["in", "out"] as const;
export type HandshakeDirection = (typeof DIRECTIONS)[number];

export interface PeerMetrics {
  handshake(direction: HandshakeDirection, result: string): void;
}

/** Read when metrics are scraped. */
export interface PeerCounts {
  /** Breakers by state. */
  readonly breakers: () => Readonly<Record<"closed" | "open" | "half_open", number>>;
  /** Peers with a session, by authentication method: client certificate or session token. */
  readonly profiles: () => Readonly<Record<"mtls" | "token", number>>;
  /** Peers with a session, by route. */
  readonly routes: () => ReadonlyMap<string, number>;
  /** Sequence number of the current trust document; 0 if there is none. */
  readonly trustSequence: () => number;
  /** Peers by verification level. */
  readonly levels: () => Readonly<Record<(typeof TRUST_LEVELS)[number], number>>;
}

export function createPeerMetrics(registry: Registry, counts: PeerCounts): PeerMetrics {
  const handshakes = addCounter(registry, {
    name: "archivestream_handshakes_total",
    help: "Handshakes, except first rounds of incoming ones; further results appear when they occur",
    labels: { direction: [], result: [] },
  });
  for (const direction of DIRECTIONS) handshakes.inc({ direction, result: "accepted" }, 0);
  // An alert watches these, and Prometheus sees no increase in the first sample of a series.
  for (const result of ["identity_mismatch", "pin_mismatch"]) handshakes.inc({ direction: "out", result }, 0);
  addReadings(registry, {
    name: "archivestream_peer_breakers",
    help: "Circuit breakers of connections to peers: closed, open (not tried for a while), or half_open (one trial call)",
    label: "state",
    read: counts.breakers,
  });
  addReadings(registry, {
    name: "archivestream_peers_connected",
    help: "Peers with an outgoing session, by authentication method: mtls (this node's certificate) or token",
    label: "profile",
    read: counts.profiles,
  });
  new Gauge({
    name: "archivestream_peer_routes",
    help: "Peers with an outgoing session, by route: direct, tunnel, reverse or relay",
    labelNames: ["route"],
    registers: [registry],
    collect() {
      for (const [route, count] of counts.routes()) this.set({ route }, count);
    },
  });
  addReading(registry, {
    name: "archivestream_trust_document_sequence",
    help: "Sequence of the trust document that the node enforces; under an operator compare archivestream_trust_sequence",
    read: counts.trustSequence,
  });
  addReadings(registry, {
    name: "archivestream_peers_known",
    help: "Known peers by verification level",
    label: "trust",
    read: counts.levels,
  });
  return { handshake: (direction, result) => handshakes.inc({ direction, result }) };
}
