/** Metrics of requests to archives that do not speak ASFP. */
import { Gauge, type Registry } from "prom-client";
import { addCounter } from "../../platform/observability/metric-kinds.ts";
import type { OtherArchive } from "./other-archive.ts";

export type OtherArchiveMetrics = ReturnType<typeof createOtherArchiveMetrics>;

export function createOtherArchiveMetrics(registry: Registry, all: () => readonly OtherArchive[]) {
  new Gauge({
    name: "archivestream_other_archives",
    help: "Memento and CDX archives by state: unknown, reachable, paused or failing",
    labelNames: ["state"],
    registers: [registry],
    collect() {
      const states = all().map((archive) => archive.health().state);
      for (const state of ["unknown", "reachable", "paused", "failing"]) {
        this.set({ state }, states.filter((one) => one === state).length);
      }
    },
  });
  return {
    requests: addCounter(registry, {
      name: "archivestream_other_archive_requests_total",
      help: "Requests to Memento and CDX archives by kind (index, capture) and outcome (answered, throttled, failed)",
      labels: { archive: [], kind: [], outcome: [] },
    }),
    lookups: addCounter(registry, {
      name: "archivestream_other_archive_lookups_total",
      help: "Look-ups of readers in Memento and CDX archives by result: cached, answered, or unanswered in time",
      labels: { archive: [], result: [] },
    }),
  };
}
