/** Metrics of backups. */

import { Gauge, type Registry } from "prom-client";
import type { DrillReport } from "../../contract/reports/backup-drill.ts";
import { addCounter } from "../../platform/observability/metric-kinds.ts";

export interface BackupMetrics {
  readonly sent: (bytes: number) => void;
  /** @param lastSuccessMs - epoch milliseconds; `undefined`: never */
  readonly ended: (isWell: boolean, lastSuccessMs: number | undefined) => void;
}

export function createBackupMetrics(registry: Registry): BackupMetrics {
  const registers = [registry];
  const sent = addCounter(registry, {
    name: "archivestream_backup_sent_bytes_total",
    help: "Bytes of archived files that were sent to the bucket of backups",
  });
  const up = new Gauge({
    name: "archivestream_backup_up",
    help: "1 when the last backup succeeded, 0 when it failed, lacks damaged files, or there was none yet, and while the bucket cannot be used or has a backup that the archive does not continue",
    registers,
  });
  const success = new Gauge({
    name: "archivestream_backup_last_success_timestamp_seconds",
    help: "When the last backup that succeeded began; 0: never",
    registers,
  });
  return {
    sent: (bytes) => sent.inc(bytes),
    ended: (isWell, lastSuccessMs = 0) => {
      up.set(isWell ? 1 : 0);
      success.set(lastSuccessMs / 1_000);
    },
  };
}

export interface DrillMetrics {
  readonly ended: (last: DrillReport | undefined) => void;
}

export function createDrillMetrics(registry: Registry): DrillMetrics {
  const success = new Gauge({
    name: "archivestream_backup_drill_last_success_timestamp_seconds",
    help: "When the last restore drill that succeeded began; 0: never",
    registers: [registry],
  });
  return { ended: (last) => success.set(last?.lastSuccess ? Date.parse(last.lastSuccess.time) / 1_000 : 0) };
}
