/** Decides when a recurring task is due next. Has no timer: `Scheduler` adds one. Times are epoch milliseconds. */
import { nextRunMs, type Schedule } from "./schedule.ts";

export class Timetable {
  readonly #random: () => number;
  #schedule: Schedule;
  /** The time from which the next run is planned. */
  #sinceMs: number;
  #plannedMs: number | undefined;
  #jitterMs = 0;
  /** Whether the next run was asked for, so that the schedule would not plan it again. */
  #isAdvanced = false;
  /** The time of the last `correctClock`. */
  #checkedMs = Number.NEGATIVE_INFINITY;

  /** @param sinceMs - the last run; if a run was due since then, it is due now, once */
  constructor(schedule: Schedule, sinceMs: number, random = Math.random) {
    this.#schedule = schedule;
    this.#sinceMs = sinceMs;
    this.#random = random;
    this.#plannedMs = nextRunMs(schedule, sinceMs);
  }

  /** `undefined`: never. */
  get dueMs(): number | undefined {
    return this.#plannedMs === undefined ? undefined : this.#plannedMs + this.#jitterMs;
  }

  /** Plans the run after one at `atMs`. Counts from the time without jitter, so that delays do not add up. */
  ran(atMs: number): void {
    const wasDue = atMs >= (this.dueMs ?? Number.POSITIVE_INFINITY);
    this.#plan(wasDue ? atMs - this.#jitterMs : atMs);
  }

  /** Replaces the time of the next run. */
  moveTo(atMs: number): void {
    this.#plannedMs = atMs;
    this.#jitterMs = 0;
    this.#isAdvanced = false;
  }

  /** Moves the next run to `atMs` if it is planned for later. */
  advanceTo(atMs: number): void {
    if (atMs >= (this.dueMs ?? Number.POSITIVE_INFINITY)) return;
    this.moveTo(atMs);
    this.#isAdvanced = true;
  }

  /** An interval counts from the last run. A cron expression counts from now, because its past times were not missed. */
  change(schedule: Schedule, nowMs: number): void {
    this.#schedule = schedule;
    this.#plan(schedule.cron === undefined ? this.#sinceMs : nowMs);
  }

  /** Plans again if the clock was set back to before the last run. A run that was asked for keeps its delay. */
  correctClock(nowMs: number): void {
    const askedMs = this.#isAdvanced ? this.#plannedMs : undefined;
    const latestMs = Math.max(this.#checkedMs, this.#sinceMs);
    this.#checkedMs = nowMs;
    if (nowMs < this.#sinceMs) this.#plan(nowMs);
    if (nowMs < latestMs && askedMs !== undefined) this.advanceTo(nowMs + Math.max(0, askedMs - latestMs));
  }

  #plan(sinceMs: number): void {
    this.#sinceMs = sinceMs;
    this.#isAdvanced = false;
    this.#plannedMs = nextRunMs(this.#schedule, sinceMs);
    this.#jitterMs = Math.round(this.#random() * (this.#schedule.jitterMs ?? 0));
  }
}
