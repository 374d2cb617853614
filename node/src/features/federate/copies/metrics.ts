/** Metrics about the copies of the collections that this archive owns. */
import { Gauge, type Registry } from "prom-client";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";

/** A value that is unknown has no sample. */
export function createCopyMetrics(registry: Registry, summaries: () => readonly CopySummary[]): void {
  const gauge = (name: string, help: string, read: (summary: CopySummary) => number | undefined) =>
    new Gauge({
      name: `archivestream_node_collection_${name}`,
      help,
      labelNames: ["collection"],
      registers: [registry],
      collect() {
        this.reset();
        for (const summary of summaries()) {
          const value = summary.isMirror || summary.minCopies === undefined ? undefined : read(summary);
          if (value !== undefined) this.set({ collection: summary.collection }, value);
        }
      },
    });
  gauge(
    "copies_wanted",
    "Minimum number of copies, for each collection that this archive owns and that has one",
    ({ minCopies }) => minCopies,
  );
  gauge(
    "copies_min",
    "Verified copies that every file has, for each own collection with a minimum number of copies",
    ({ fewestCopies }) => fewestCopies,
  );
  gauge("files_at_risk", "Files with fewer verified copies than the minimum", ({ filesAtRisk, isUnconfirmed }) =>
    isUnconfirmed && filesAtRisk === 0 ? undefined : filesAtRisk,
  );
  gauge(
    "copies_unreachable",
    "1 if fewer archives keep the collection than its minimum number of copies",
    ({ state }) => (state === "Unknown" ? undefined : Number(state === "Unattainable")),
  );
}
