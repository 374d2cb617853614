/** Metrics of searches of the local index. */
import { Histogram, type Registry } from "prom-client";
import { addCounter } from "../platform/observability/metric-kinds.ts";

export type SearchOutcome = "ok" | "bad_query" | "deadline_exceeded" | "overloaded" | "failed";
const OUTCOMES: readonly SearchOutcome[] = ["ok", "bad_query", "deadline_exceeded", "overloaded", "failed"];

export interface SearchMetrics {
  observe(outcome: SearchOutcome, seconds: number): void;
}

export function createSearchMetrics(registry: Registry): SearchMetrics {
  const duration = new Histogram({
    name: "archivestream_search_local_duration_seconds",
    help: "Duration of searches of the local index",
    buckets: [0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2],
    registers: [registry],
  });
  const searches = addCounter(registry, {
    name: "archivestream_search_local_total",
    help: "Searches of the local index by outcome",
    labels: { outcome: OUTCOMES },
  });
  return {
    observe: (outcome, seconds) => {
      searches.inc({ outcome });
      duration.observe(seconds);
    },
  };
}
