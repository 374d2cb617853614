/** Metrics of received files. */
import { Histogram, type Registry } from "prom-client";
import { addCounter } from "../../platform/observability/metric-kinds.ts";
import type { Commit } from "../catalog/calls.ts";

export type IngestOutcome = "stored" | "held" | "refused" | "failed";
const OUTCOMES: readonly IngestOutcome[] = ["stored", "held", "refused", "failed"];

export interface IngestMetrics {
  outcome(outcome: IngestOutcome): void;
  stored(file: Pick<Commit, "entry" | "reading" | "captures">): void;
  /** From the last byte received to visible in CDX answers, seconds. */
  indexed(seconds: number): void;
}

export function createIngestMetrics(registry: Registry): IngestMetrics {
  const registers = [registry];
  const files = addCounter(registry, {
    name: "archivestream_ingest_files_total",
    help: "Files offered, by outcome",
    labels: { outcome: OUTCOMES },
  });
  const bytes = addCounter(registry, { name: "archivestream_ingest_bytes_total", help: "Bytes of stored files" });
  const captures = addCounter(registry, { name: "archivestream_ingest_captures_total", help: "Captures indexed" });
  const damaged = addCounter(registry, {
    name: "archivestream_ingest_damaged_ranges_total",
    help: "Byte ranges of stored files that could not be read",
  });
  const lost = addCounter(registry, {
    name: "archivestream_ingest_damaged_bytes_total",
    help: "Bytes in the ranges of stored files that could not be read",
  });
  const mismatched = addCounter(registry, {
    name: "archivestream_ingest_digest_mismatches_total",
    help: "Digests in records of stored files that do not match the record",
  });
  const lag = new Histogram({
    name: "archivestream_ingest_index_seconds",
    help: "Time from the last byte of a file until its captures can be found",
    buckets: [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 60, 300],
    registers,
  });
  return {
    outcome: (outcome) => files.inc({ outcome }),
    stored: (file) => {
      const { reading } = file;
      bytes.inc(file.entry.size);
      captures.inc(file.captures);
      damaged.inc(reading.damaged.length);
      lost.inc(reading.damaged.reduce((sum, range) => sum + range.length, 0));
      mismatched.inc(reading.digests?.mismatched ?? 0);
    },
    indexed: (seconds) => lag.observe(seconds),
  };
}
