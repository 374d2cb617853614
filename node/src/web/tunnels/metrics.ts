/** Metrics of the connections that peers make through a tunnel, in the reverse direction or through a relay. */
import type { Registry } from "prom-client";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";
import type { InnerLimit } from "./inner-connections.ts";

const LIMITS: readonly InnerLimit[] = ["connections", "unauthenticated"];

/** @returns a function that counts a connection that a limit has closed */
export function createTunnelMetrics(registry: Registry, open: () => number): (limit: InnerLimit) => void {
  addReading(registry, {
    name: "archivestream_tunnels_open",
    help: "Incoming connections of peers through a tunnel, in the reverse direction or through a relay",
    read: open,
  });
  const closed = addCounter(registry, {
    name: "archivestream_tunnels_limited_total",
    help: "Incoming tunnel, reverse or relayed connections that a limit closed: too many connections, or unauthenticated for too long",
    labels: { limit: LIMITS },
  });
  return (limit) => closed.inc({ limit });
}
