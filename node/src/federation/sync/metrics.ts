/** Metrics of copying files between archives. */
import { type Counter, Gauge, type Registry } from "prom-client";
import { MISSING_REASONS, type MissingReason } from "../../contract/reports/federation-reports.ts";
import { addCounter } from "../../platform/observability/metric-kinds.ts";
import { FAULTS, type Fault } from "./pieces/verdict.ts";
import type { RunHistory } from "./progress/run-history.ts";
import type { AuditOutcome } from "./replication/audit-peer.ts";
import type { DiscoveryMethod } from "./target/read-list.ts";

/** The result of one sync run. `failed` means that the peer's list could not be read. */
export type RunResult = "synced" | "incomplete" | "failed";
const RESULTS: readonly RunResult[] = ["synced", "incomplete", "failed"];
const DIRECTIONS = ["sent", "received"];
const LAYERS: readonly DiscoveryMethod[] = ["changes", "comparison", "whole-list", "offers"];
const REASONS = Object.keys(MISSING_REASONS) as readonly MissingReason[];

const AUDIT_OUTCOMES: readonly AuditOutcome[] = ["passed", "wrong", "late", "offline", "absent", "refused", "unclear"];

/** Counters for one transfer direction. */
export interface TransferCounters {
  readonly blob: () => void;
  readonly bytes: (count: number) => void;
}

export interface SyncMetrics {
  readonly sent: TransferCounters;
  readonly received: TransferCounters;
  readonly ran: (result: RunResult) => void;
  readonly discovered: (method: DiscoveryMethod) => void;
  /** Called with the number of files announced to a peer. */
  readonly announced: (files: number) => void;
  /** Called when a peer is proven to have sent bad data for a file. */
  readonly blamed: (fault: Fault) => void;
  readonly audited: (outcome: AuditOutcome) => void;
  readonly scrubbed: (outcome: "mended" | "damaged") => void;
  /** Sets the function that counts banned peers. It is called at each scrape. */
  readonly watchBans: (count: () => number) => void;
  /** Sets the function that counts damaged files. It is called at each scrape. */
  readonly watchDamaged: (count: () => number) => void;
  /** Sets the function that counts missing files. It is called at each scrape. */
  readonly watchMissing: (count: (reason: MissingReason) => number) => void;
  /** Sets the function that counts files whose replication by other nodes is overdue. It is called at each scrape. */
  readonly watchLate: (count: () => Promise<number>) => void;
  /** Sets the function that lists the last successes of policies. It is called at each scrape. */
  readonly watchSuccesses: (list: RunHistory["successes"]) => void;
}

export function createSyncMetrics(registry: Registry): SyncMetrics {
  const count = counters(registry);
  const blobs = count(
    "sync_files_total",
    "Files copied: transfers to a peer that started (sent), or transfers from one that completed (received)",
    "direction",
    DIRECTIONS,
  );
  const bytes = count("sync_bytes_total", "File bytes sent to or received from peers", "direction", DIRECTIONS);
  const runs = count(
    "sync_runs_total",
    "Checks of what a peer has in a collection: all copied (synced), some files are missing (incomplete), or its list could not be read (failed)",
    "result",
    RESULTS,
  );
  const damaged = count(
    "stored_files_damaged_total",
    "Stored files found missing or damaged: repaired (mended), or still damaged",
    "outcome",
    ["mended", "damaged"],
  );
  const lists = count(
    "sync_lists_total",
    "How files of peers were discovered: the peer's changes, a comparison of both collections, its whole list, or its announcements (offers)",
    "way",
    LAYERS,
  );
  const announced = count("sync_announced_files_total", "New files announced to peers, counted per peer");
  const faults = count(
    "sync_peer_faults_total",
    "Proven faults of peers: the peer signed a wrong piece list, sent a wrong piece or a wrong file, or listed a file with a wrong size",
    "fault",
    FAULTS,
  );
  const moved = (direction: "sent" | "received"): TransferCounters => ({
    blob: () => blobs.inc({ direction }),
    bytes: (more) => bytes.inc({ direction }, more),
  });
  return {
    sent: moved("sent"),
    received: moved("received"),
    ran: (result) => runs.inc({ result }),
    discovered: (method) => lists.inc({ way: method }),
    announced: (files) => announced.inc(files),
    blamed: (fault) => faults.inc({ fault }),
    scrubbed: (outcome) => damaged.inc({ outcome }),
    ...gauges(registry),
    watchSuccesses: lastSuccesses(registry),
    audited: audits(registry),
  };
}

/** Gauges that are computed at each scrape. */
function gauges(registry: Registry): Pick<SyncMetrics, "watchBans" | "watchDamaged" | "watchMissing" | "watchLate"> {
  return {
    watchBans: collectedGauge(
      registry,
      "archivestream_sync_banned_peers",
      "Peers from which no new files are fetched for a day, because they sent wrong ones",
    ),
    watchDamaged: collectedGauge(
      registry,
      "archivestream_damaged_files",
      "Stored files that are missing or damaged, and not repaired yet",
    ),
    watchMissing: missingFiles(registry),
    watchLate: collectedGauge(
      registry,
      "archivestream_sync_late_copies",
      "Files with fewer copies than minCopies that other nodes should have copied hours ago",
    ),
  };
}

/** @returns a function that registers the gauge with its value source */
function collectedGauge(registry: Registry, name: string, help: string) {
  return (count: () => number | Promise<number>): void =>
    void new Gauge({
      name,
      help,
      registers: [registry],
      async collect() {
        this.set(await count());
      },
    });
}

/** Creates counters with every label value initialised to zero. */
function counters(registry: Registry) {
  return (name: string, help: string, label?: string, values: readonly string[] = []): Counter =>
    addCounter(registry, {
      name: `archivestream_${name}`,
      help,
      labels: label === undefined ? {} : { [label]: values },
    });
}

function audits(registry: Registry): SyncMetrics["audited"] {
  const counter = counters(registry)(
    "peer_audits_total",
    "Audits of peers by outcome: passed, wrong digest, timed out (late), unreachable (offline), file absent, refused, or inconclusive (unclear)",
    "outcome",
    AUDIT_OUTCOMES,
  );
  return (outcome) => counter.inc({ outcome });
}

function missingFiles(registry: Registry): SyncMetrics["watchMissing"] {
  let count: (reason: MissingReason) => number = () => 0;
  new Gauge({
    name: "archivestream_sync_missing_files",
    help: "Files that a policy or mirror has not copied, by reason, counted per peer",
    labelNames: ["reason"],
    registers: [registry],
    collect() {
      for (const reason of REASONS) this.set({ reason }, count(reason));
    },
  });
  return (collect) => {
    count = collect;
  };
}

function lastSuccesses(registry: Registry): SyncMetrics["watchSuccesses"] {
  let list: RunHistory["successes"] = () => [];
  new Gauge({
    name: "archivestream_sync_last_success_timestamp_seconds",
    help: "When a policy last had all files that it is to copy from a peer, by node id; absent before the first success, and for mirrors",
    labelNames: ["policy", "peer"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { seconds, ...labels } of list()) this.set(labels, seconds);
    },
  });
  return (collect) => {
    list = collect;
  };
}
