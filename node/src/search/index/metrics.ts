/**
 * Metrics of the full-text index: its lag behind the archive, what could not be indexed, and how often its thread
 * failed.
 */
import { Histogram, type Registry } from "prom-client";
import type { TextBacklog } from "../../model/search/text-backlog.ts";
import { addCounter, addReading } from "../../platform/observability/metric-kinds.ts";
import { type BacklogState, backlogAfter, type IsOff, waitingIn } from "./backlog-state.ts";
import type { IndexerEvent } from "./indexer.ts";

export interface FullTextMetrics {
  /** A blob was committed to the archive. Its sequence number is remembered until it is searchable. */
  committed(sequence: number): void;
  /** Call with every indexer event. */
  observe(event: IndexerEvent): void;
  /** The indexer's thread exited unexpectedly. */
  restarted(): void;
}

/** Registers the estimated end of the backlog. */
export function addBacklogEstimate(registry: Registry, backlog: () => TextBacklog | undefined): void {
  addReading(registry, {
    name: "archivestream_index_remaining_seconds",
    help: "Estimated time until the files that wait for the indexer are searchable; 0 if none waits, and absent while it is unknown",
    read: () => {
      const waiting = backlog();
      return waiting === undefined ? 0 : waiting.remainingSeconds;
    },
  });
}

/** Blobs whose commit is remembered; when full, further ones are indexed without being measured. */
const MAX_PENDING = 100_000;

/**
 * Registers the metrics.
 *
 * @param nowMs - monotonic clock, milliseconds
 */
export function createFullTextMetrics(registry: Registry, nowMs: () => number, isOff: IsOff): FullTextMetrics {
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
  let backlog = backlogAfter(0);
  addReading(registry, {
    name: "archivestream_index_pending_files",
    help: "Files that wait for the indexer, without collections whose full text is switched off",
    read: () => {
      const unlisted = [...pending.keys()].filter((sequence) => sequence > backlog.listed);
      return waitingIn(backlog, isOff).files + unlisted.length;
    },
  });
  const noteBacklog = (state: BacklogState & { readonly sequence: number }): void => {
    backlog = state;
    // What is left up to there is in collections whose full text is switched off.
    for (const sequence of pending.keys()) {
      if (sequence > state.sequence) break;
      pending.delete(sequence);
    }
  };
  const noteFile = (outcome: "indexed" | "failed", sequence: number): void => {
    blobs.inc({ outcome });
    const committedMs = pending.get(sequence);
    pending.delete(sequence);
    if (committedMs !== undefined && outcome === "indexed") lag.observe((nowMs() - committedMs) / 1_000);
  };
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
      else if (event.kind === "backlog") noteBacklog(event);
      else if (event.kind === "withdrawn") pending.delete(event.blob);
      else if (event.kind === "unread") unread.inc();
      else if (event.kind === "indexed" || event.kind === "failed") noteFile(event.kind, event.sequence);
    },
    restarted: () => restarts.inc(),
  };
}
