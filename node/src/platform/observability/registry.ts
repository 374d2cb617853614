/** The process's metrics registry with the standard process metrics: CPU, memory, handles, event-loop delay. */

import { monitorEventLoopDelay } from "node:perf_hooks";
import { collectDefaultMetrics, Gauge, Registry } from "prom-client";

/** Milliseconds per nanosecond. */
const MILLISECONDS = 1e-6;
/** One sample every 200 ms: 300 a minute are enough to check the 20 ms target for p99, and keep an idle node idle. */
const RESOLUTION_MS = 200;
/** Interval of the library's own event loop metric, which cannot be disabled. Each sample wakes the process. */
const LIBRARY_RESOLUTION_MS = 2_000;

/** Their observers cannot be stopped. One set for each registry would keep every stopped node in memory. */
let processMetrics: Registry | undefined;

export function createRegistry(): Registry {
  processMetrics ??= observeProcess();
  return Registry.merge([processMetrics]);
}

function observeProcess(): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LIBRARY_RESOLUTION_MS });
  const delay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  delay.enable();
  new Gauge({
    name: "archivestream_node_event_loop_delay_seconds",
    help: "Delay of the main event loop since the last scrape, by quantile",
    labelNames: ["quantile"],
    registers: [registry],
    collect() {
      for (const quantile of [50, 99, 100]) {
        // The histogram records the time between samples, which for an idle loop equals the resolution.
        const beyondMs = delay.percentile(quantile) * MILLISECONDS - RESOLUTION_MS;
        this.set({ quantile: String(quantile / 100) }, Math.max(0, beyondMs) / 1_000);
      }
      delay.reset();
    },
  });
  return registry;
}
