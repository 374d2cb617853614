/** Metrics of read replicas. */
import { Gauge, type Registry } from "prom-client";

export interface LagSource {
  readonly files: () => number;
  readonly seconds: () => number;
}

export function createReplicaMetrics(registry: Registry, lag: LagSource): void {
  const registers = [registry];
  new Gauge({
    name: "archivestream_replica_lag_files",
    help: "Files and withdrawals of the primary that this read replica has not applied yet; an estimate above a few hundred",
    registers,
    collect() {
      this.set(lag.files());
    },
  });
  new Gauge({
    name: "archivestream_replica_lag_seconds",
    help: "Time since this read replica was last up to date; 0 while it is",
    registers,
    collect() {
      this.set(lag.seconds());
    },
  });
}
