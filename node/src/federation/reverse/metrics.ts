/** Metrics of control connections and of the relay. */
import type { Registry } from "prom-client";
import { addCounter, addReading, addReadings } from "../../platform/observability/metric-kinds.ts";

/** Read when metrics are scraped. */
export interface ReverseCounts {
  readonly controls: () => Readonly<Record<"in" | "out", number>>;
  readonly relayed: () => number;
}

export function createReverseMetrics(registry: Registry, counts: ReverseCounts) {
  addReadings(registry, {
    name: "archivestream_control_connections",
    help: "Control connections by direction: in (peers that this node can call back) or out (peers that can call it back)",
    label: "direction",
    read: () => counts.controls(),
  });
  addReading(registry, {
    name: "archivestream_relay_connections",
    help: "Connections that this node is relaying between two peers",
    read: () => counts.relayed(),
  });
  const bytes = addCounter(registry, {
    name: "archivestream_relay_bytes_total",
    help: "Bytes that this node has relayed between peers, in both directions",
  });
  return { relayed: (count: number) => bytes.inc(count) };
}
