/** Metrics of read replicas. */
import type { Registry } from "prom-client";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";

export interface LagSource {
  readonly files: () => number;
  readonly seconds: () => number;
}

export function createReplicaMetrics(registry: Registry, lag: LagSource): void {
  addReading(registry, {
    name: "archivestream_replica_lag_files",
    help: "Files and withdrawals of the primary that this read replica has not applied yet; an estimate above a few hundred, 0 if unknown",
    read: () => lag.files(),
  });
  addReading(registry, {
    name: "archivestream_replica_lag_seconds",
    help: "Time since this read replica was last up to date; 0 while it is",
    read: () => lag.seconds(),
  });
}

const FALLBACK_REASONS = ["behind", "failed", "slow"] as const;
export type FallbackReason = (typeof FALLBACK_REASONS)[number];

export interface PeerReadMetrics {
  readonly answered: (kind: string) => void;
  readonly fellBack: (reason: FallbackReason) => void;
}

export function createPeerReadMetrics(registry: Registry): PeerReadMetrics {
  const answered = addCounter(registry, {
    name: "archivestream_peer_reads_total",
    help: "Requests of peers that this primary or read replica answered from its own indexes: search, list, lookup or index",
    labels: { kind: [] },
  });
  const fallbacks = addCounter(registry, {
    name: "archivestream_peer_read_fallbacks_total",
    help: "Requests of peers that the primary sent to a read replica and then answered itself: behind, failed or slow",
    labels: { reason: FALLBACK_REASONS },
  });
  return { answered: (kind) => answered.inc({ kind }), fellBack: (reason) => fallbacks.inc({ reason }) };
}
