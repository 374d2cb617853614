/** Metrics of requests to archives that do not speak ASFP. */
import { Counter, Gauge, type Registry } from "prom-client";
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
    requests: new Counter({
      name: "archivestream_other_archive_requests_total",
      help: "Requests to Memento and CDX archives by kind (index, capture) and outcome (answered, throttled, failed)",
      labelNames: ["archive", "kind", "outcome"],
      registers: [registry],
    }),
    lookups: new Counter({
      name: "archivestream_other_archive_lookups_total",
      help: "Look-ups of readers in Memento and CDX archives by result: cached, answered, or unanswered in time",
      labelNames: ["archive", "result"],
      registers: [registry],
    }),
  };
}
