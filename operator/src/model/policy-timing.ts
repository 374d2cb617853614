/** When a policy's runs begin, in the format of the federation document. Pure. */
import type { SyncPolicy } from "@archivestream/crds";
import type { PolicyEntry } from "@archivestream/node/contract";
import { durationMs } from "../cluster/duration.ts";
import { scheduleForNode } from "../cluster/schedule.ts";

/** Named cron schedules. */
const NAMED: Readonly<Record<string, string>> = {
  "@hourly": "0 * * * *",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@weekly": "0 0 * * 0",
  "@monthly": "0 0 1 * *",
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
};
const SHORTEST_SECONDS = 10;
/** Limit of the federation document. */
const LONGEST_SECONDS = 31_536_000;

export type PolicyTiming = Pick<PolicyEntry, "intervalSeconds" | "schedule" | "timeZone">;

/** @returns undefined when the schedule has an unknown name */
export function timingOf({ schedule, interval, timeZone }: SyncPolicy["spec"]): PolicyTiming | undefined {
  if (interval !== undefined) {
    const seconds = Math.round(durationMs(interval) / 1_000);
    return { intervalSeconds: Math.min(LONGEST_SECONDS, Math.max(SHORTEST_SECONDS, seconds)) };
  }
  const fields = schedule?.startsWith("@") === true ? NAMED[schedule] : schedule && scheduleForNode(schedule);
  if (fields === undefined) return undefined;
  return { schedule: fields, ...(timeZone === undefined ? {} : { timeZone }) };
}
