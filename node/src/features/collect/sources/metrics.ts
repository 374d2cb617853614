/** Metrics of sources. */

import { Gauge, type Registry } from "prom-client";
import type { InPlaceStatus } from "../../../contract/reports/in-place-status.ts";
import { addCounter } from "../../../platform/observability/metric-kinds.ts";

export interface SourceMetrics {
  readonly countFile: (source: string, outcome: "stored" | "held" | "refused") => void;
  readonly polled: (source: string, isUp: boolean) => void;
  /** @param read - called for each scrape, until the source is removed */
  readonly watchInPlace: (source: string, read: () => InPlaceStatus | undefined) => void;
  /** For a source that no longer exists, which must not raise an alert. */
  readonly remove: (source: string) => void;
}

export function createSourceMetrics(registry: Registry): SourceMetrics {
  const registers = [registry];
  const files = addCounter(registry, {
    name: "archivestream_source_files_total",
    help: "Files imported from a source: stored, already held, or refused because they are not archive files or were withdrawn",
    labels: { source: [], outcome: [] },
  });
  const up = new Gauge({
    name: "archivestream_source_up",
    help: "1 if the source could be read completely at the last check, else 0",
    labelNames: ["source"],
    registers,
  });
  const watched = new Map<string, () => InPlaceStatus | undefined>();
  new Gauge({
    name: "archivestream_source_in_place_files",
    help: "Files of a source that stay in place: indexed, pending, growing, changed or missing",
    labelNames: ["source", "state"],
    registers,
    collect() {
      this.reset();
      for (const [source, read] of watched) {
        const status = read();
        if (status === undefined) continue;
        this.set({ source, state: "indexed" }, status.files);
        for (const state of ["pending", "growing", "changed", "missing"] as const)
          this.set({ source, state }, status[`${state}Files`]);
      }
    },
  });
  return {
    watchInPlace: (source, read) => void watched.set(source, read),
    countFile: (source, outcome) => files.inc({ source, outcome }),
    polled: (source, isUp) => up.set({ source }, isUp ? 1 : 0),
    remove: (source) => {
      up.remove({ source });
      watched.delete(source);
    },
  };
}
