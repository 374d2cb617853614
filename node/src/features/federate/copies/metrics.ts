/** Metrics about the copies of the collections that this archive owns. */

import { Gauge, type Registry } from "prom-client";
import { setByCollection } from "../../../archive/collections/metrics.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";

/** A value that is unknown has no sample. Collections that are not public share one, which has their worst value. */
export function createCopyMetrics(
  registry: Registry,
  summaries: () => readonly CopySummary[],
  isPublic: (collection: string) => boolean,
): void {
  const gauge = (name: string, help: string, read: (summary: CopySummary) => number | undefined, worst = Math.max) =>
    new Gauge({
      name: `archivestream_node_collection_${name}`,
      help,
      labelNames: ["collection"],
      registers: [registry],
      collect() {
        const own = summaries().filter(({ isMirror, minCopies }) => !isMirror && minCopies !== undefined);
        const samples = own.map((one) => ({
          name: one.collection,
          isPublic: isPublic(one.collection),
          value: read(one),
        }));
        setByCollection(this, samples, worst);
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
    Math.min,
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
