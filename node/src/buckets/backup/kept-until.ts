/** Estimates how long the backups keep the bytes of a file that is erased now. Pure. */
import type { AdminBackup } from "../../contract/admin/admin-api.ts";
import type { BackupConfig } from "../../contract/config/config-schema.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { cronOf, nextRunMs } from "../../platform/scheduling/schedule.ts";

/** Later runs are extrapolated. */
const MAX_RUNS = 100;

/**
 * Backups are deleted only after a later one, so this is the day of a scheduled backup.
 *
 * @returns a day in UTC, or `indefinitely` if a person must delete a backup
 */
export function keptUntil(
  policy: Pick<BackupConfig, "schedule" | "timeZone" | "copies" | "ageSeconds">,
  { backups = [], uncontinued = [], lastSuccess }: AdminBackup,
  { nodeId, nowMs }: { readonly nodeId: string; readonly nowMs: number },
): string {
  if (uncontinued.length > 0 || backups.some(({ archive }) => archive !== nodeId)) return "indefinitely";
  const { copies = Number.POSITIVE_INFINITY, ageSeconds } = policy;
  const next = (afterMs: number) => nextRunMs(cronOf(policy), afterMs) ?? afterMs + DAY_MS;
  const runs = Math.min(copies, MAX_RUNS);
  let runMs = nowMs;
  for (let run = 0; run < runs; run += 1) runMs = next(runMs);
  const byCopiesMs = nowMs + (runMs - nowMs) * (copies / runs);
  const newestMs = lastSuccess === undefined ? nowMs : Date.parse(lastSuccess);
  const byAgeMs = ageSeconds === undefined ? byCopiesMs : next(Math.max(nowMs, newestMs + ageSeconds * 1_000));
  const day = new Date(Math.min(byCopiesMs, byAgeMs));
  return day.getUTCFullYear() <= 9_999 ? day.toISOString().slice(0, 10) : "indefinitely";
}
