/**
 * Evaluates schedules: a five-field cron expression in a time zone, or an interval. A time of day that a change of the
 * clocks skips or repeats is due once. Pure.
 */

import { Cron } from "croner";
import { messageOf } from "../../contract/coded-error.ts";
import { isTimeZone, type Scheduled } from "../../contract/config/time-zone.ts";

/** With neither `cron` nor `intervalMs`, a schedule is never due. */
export interface Schedule {
  readonly cron?: string | undefined;
  /** IANA name; absent: UTC. */
  readonly timeZone?: string | undefined;
  /** Applies if `cron` is absent, invalid or matches no future date. */
  readonly intervalMs?: number | undefined;
  /** Each planned run is delayed by a random time up to this. The delays do not add up. */
  readonly jitterMs?: number | undefined;
}

/** @throws {Error} if the expression or the time zone is invalid */
function nextMatchMs(cron: string, timeZone: string, afterMs: number): number | undefined {
  return new Cron(cron, { mode: "5-part", timezone: timeZone, paused: true }).nextRun(new Date(afterMs))?.getTime();
}

/** @returns the first time after `afterMs`, without jitter, both in epoch milliseconds; `undefined`: never */
export function nextRunMs({ cron, timeZone = "UTC", intervalMs }: Schedule, afterMs: number): number | undefined {
  const byInterval = intervalMs === undefined ? undefined : afterMs + intervalMs;
  try {
    return cron === undefined ? byInterval : (nextMatchMs(cron, timeZone, afterMs) ?? byInterval);
  } catch {
    // Reported by `scheduleProblem`.
    return byInterval;
  }
}

/** @returns the last time of a valid cron expression that is not after `atMs`, both in epoch milliseconds */
export function lastRunMs({ cron = "", timeZone = "UTC" }: Schedule, atMs: number): number | undefined {
  const reference = new Date(atMs + 1);
  return new Cron(cron, { mode: "5-part", timezone: timeZone, paused: true }).previousRuns(1, reference)[0]?.getTime();
}

export const cronOf = ({ schedule, timeZone }: Scheduled): Schedule => ({ cron: schedule, timeZone });

/**
 * Describes what is wrong with a schedule. An invalid one must not keep the node from serving its archive, so it
 * is reported rather than rejected.
 */
export function scheduleProblem(
  { schedule: cron, timeZone = "UTC" }: Scheduled,
  nowMs = Date.now(),
): string | undefined {
  if (cron === undefined) return undefined;
  if (!isTimeZone(timeZone)) return `the time zone "${timeZone}" is unknown: write an IANA name, such as Europe/Berlin`;
  try {
    if (nextMatchMs(cron, timeZone, nowMs) !== undefined) return undefined;
    return `the schedule "${cron}" matches no future date: choose a day that its months have`;
  } catch (error) {
    const reason = messageOf(error);
    return `the schedule "${cron}" cannot be read (${reason}): write five fields of cron, as in 30 2 * * *`;
  }
}
