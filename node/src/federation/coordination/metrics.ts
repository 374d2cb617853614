/** Metrics of calls to Redis. A node without Redis has none of them. */
import { Histogram, type Registry } from "prom-client";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";

const CALLS = ["use_once", "keep", "recall", "count"] as const;

export interface CoordinationMetrics {
  /** Measures a call, and whether it succeeds. */
  timed<T>(call: (typeof CALLS)[number], work: () => Promise<T>): Promise<T>;
  readonly dataLost: () => void;
}

export function createCoordinationMetrics(registry: Registry, isConnected: () => boolean): CoordinationMetrics {
  const duration = new Histogram({
    name: "archivestream_redis_call_duration_seconds",
    help: "Time of calls to Redis by kind and result",
    labelNames: ["call", "result"],
    buckets: [0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5],
    registers: [registry],
  });
  for (const call of CALLS) for (const result of ["ok", "failed"]) duration.zero({ call, result });
  addReading(registry, {
    name: "archivestream_redis_connected",
    help: "1 while Redis can be used, else 0",
    read: () => (isConnected() ? 1 : 0),
  });
  const losses = addCounter(registry, {
    name: "archivestream_redis_data_losses_total",
    help: "Times that Redis was found to have lost the data of this archive",
  });
  return {
    dataLost: () => losses.inc(),
    timed: async (call, work) => {
      const startedMs = performance.now();
      const ended = (result: "ok" | "failed") =>
        duration.observe({ call, result }, (performance.now() - startedMs) / 1_000);
      try {
        const done = await work();
        ended("ok");
        return done;
      } catch (error) {
        ended("failed");
        throw error;
      }
    },
  };
}
