/**
 * Metrics of the full-text index: its lag behind the archive, what could not be indexed, and how often its thread
 * failed.
 */
import { Histogram, type Registry } from "prom-client";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";
import type { IndexerEvent } from "./indexer.ts";

export interface FullTextMetrics {
  /** A blob was committed to the archive. Its sequence number is remembered until it is searchable. */
  committed(sequence: number): void;
  /** Call with every indexer event. */
  observe(event: IndexerEvent): void;
  /** The indexer's thread exited unexpectedly. */
  restarted(): void;
}

/** Blobs whose commit is remembered; when full, further ones are indexed without being measured. */
const MAX_PENDING = 100_000;

/**
 * Registers the metrics.
 *
 * @param nowMs - monotonic clock, milliseconds
 */
export function createFullTextMetrics(registry: Registry, nowMs: () => number): FullTextMetrics {
  const registers = [registry];
  const lag = new Histogram({
    name: "archivestream_index_lag_seconds",
    help: "Time from storing a file until its text is searchable; files stored before this start are not measured",
    buckets: [0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 60, 300, 1_800, 7_200],
    registers,
  });
  const blobs = addCounter(registry, {
    name: "archivestream_index_files_total",
    help: "Files whose pages were added to the full-text index, by outcome",
    labels: { outcome: ["indexed", "failed"] },
  });
  const restarts = addCounter(registry, {
    name: "archivestream_index_restarts_total",
    help: "Restarts of the indexer's thread after it exited unexpectedly",
  });
  const unread = addCounter(registry, {
    name: "archivestream_index_unread_documents_total",
    help: "Documents that could not be read: they are found only by the words of their URL",
  });
  const pending = new Map<number, number>();
  addReading(registry, {
    name: "archivestream_index_pending_files",
    help: "Files stored since this start that wait for the indexer; at most 100,000",
    read: () => pending.size,
  });
  let setAside = 0;
  addReading(registry, {
    name: "archivestream_index_set_aside_files",
    help: "Files that are not fully searchable, because reading them failed or crashed the indexer's thread",
    read: () => setAside,
  });
  return {
    committed: (sequence) => {
      if (pending.size < MAX_PENDING) pending.set(sequence, nowMs());
    },
    observe: (event) => {
      if (event.kind === "set-aside") setAside = event.blobs.length;
      if (event.kind === "withdrawn") {
        pending.delete(event.blob);
        return;
      }
      if (event.kind === "unread") {
        unread.inc();
        return;
      }
      if (event.kind !== "indexed" && event.kind !== "failed") return;
      blobs.inc({ outcome: event.kind });
      const committedMs = pending.get(event.sequence);
      pending.delete(event.sequence);
      if (committedMs !== undefined && event.kind === "indexed") lag.observe((nowMs() - committedMs) / 1_000);
    },
    restarted: () => restarts.inc(),
  };
}
