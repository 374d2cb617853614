/** Metrics of the full-text index in OpenSearch. Without OpenSearch they have no series. */
import { Gauge, type Registry } from "prom-client";
import { type AdminOpenSearch, OPENSEARCH_FAULTS } from "../../contract/config/opensearch.ts";
import { addCounter } from "../../platform/observability/metric-kinds.ts";

export type SearchEngine = "opensearch" | "embedded";

export interface OpenSearchMetrics {
  readonly searched: (engine: SearchEngine) => void;
}

export function createOpenSearchMetrics(
  registry: Registry,
  status: () => AdminOpenSearch | undefined,
): OpenSearchMetrics {
  const registers = [registry];
  new Gauge({
    name: "archivestream_opensearch_fault",
    help: "1 for the reason why OpenSearch cannot be searched or written, 0 for the others",
    labelNames: ["reason"],
    registers,
    collect() {
      const now = status();
      if (now !== undefined)
        for (const reason of OPENSEARCH_FAULTS) this.set({ reason }, Number(now.fault?.reason === reason));
    },
  });
  new Gauge({
    name: "archivestream_opensearch_phase",
    help: "1 for the current phase of the migration to OpenSearch, 0 for the others",
    labelNames: ["phase"],
    registers,
    collect() {
      const now = status();
      if (now === undefined) return;
      for (const phase of ["Copying", "Verifying", "Serving"]) this.set({ phase }, Number(now.phase === phase));
    },
  });
  const searches = addCounter(registry, {
    name: "archivestream_opensearch_searches_total",
    help: "Searches of an archive with OpenSearch, by the engine that answered: opensearch or embedded",
    labels: { engine: [] },
  });
  return { searched: (engine) => searches.inc({ engine }) };
}
