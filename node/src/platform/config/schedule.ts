/** Evaluates the schedules of the configuration: five-field cron, in UTC. */
import { Cron } from "croner";

/**
 * @returns the first time after `afterMs`, both epoch milliseconds; `undefined`: never again
 * @throws {Error} if the schedule is invalid
 */
export function nextTimeMs(schedule: string, afterMs: number): number | undefined {
  const cron = new Cron(schedule, { mode: "5-part", timezone: "UTC", paused: true });
  return cron.nextRun(new Date(afterMs))?.getTime();
}

/**
 * Describes what is wrong with a schedule. An invalid one must not keep the node from serving its archive, so it is
 * reported rather than rejected.
 */
export function scheduleProblem(schedule: string | undefined, nowMs = Date.now()): string | undefined {
  if (schedule === undefined) return undefined;
  try {
    if (nextTimeMs(schedule, nowMs) !== undefined) return undefined;
    return `the schedule "${schedule}" matches no future date: choose a day that its months have`;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return `the schedule "${schedule}" cannot be read (${reason}): write five fields of cron, as in 30 2 * * *`;
  }
}
