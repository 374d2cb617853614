/** Runs one task on a schedule and on request. Its runs never overlap. */
import type { Clock } from "../lifecycle/deadline.ts";
import { background } from "./background.ts";
import type { Schedule } from "./schedule.ts";
import { Timetable } from "./timetable.ts";

/** Timers count elapsed time and overflow after 24 days, so the wall clock is read again at this interval. */
const CLOCK_CHECK_MS = 60_000;

export interface ScheduledTask {
  /** `{}`: runs only on request, and when a run asks for the next. */
  readonly schedule: Schedule;
  /**
   * @param signal - aborts when the scheduler stops
   * @returns a delay in milliseconds to run again before the schedule is due, for example to retry
   */
  readonly run: (signal: AbortSignal) => Promise<number | undefined>;
  /** Called when a run rejects, except after the stop. @returns like `run` */
  readonly onError: (error: unknown) => number | undefined;
  /** When the last run began, epoch milliseconds. If runs were missed since then, one starts immediately. */
  readonly lastRunMs?: number | undefined;
  /** Plans each run from the end of the previous one, so that times that pass during a run are skipped. */
  readonly countsFromEnd?: boolean;
}

interface SchedulerClock extends Pick<Clock, "after"> {
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

export const WALL_CLOCK: SchedulerClock = {
  after: (delayMs, task) => background.after(delayMs, task).cancel,
  nowMs: () => Date.now(),
  random: Math.random,
};

export class Scheduler {
  readonly #task: ScheduledTask;
  readonly #clock: SchedulerClock;
  readonly #timetable: Timetable;
  readonly #lifetime = new AbortController();
  #isStarted = false;
  #isRequested = false;
  #running: Promise<void> | undefined;
  #cancelTimer: (() => unknown) | undefined;

  constructor(task: ScheduledTask, clock = WALL_CLOCK) {
    this.#task = task;
    this.#clock = clock;
    this.#timetable = new Timetable(task.schedule, task.lastRunMs ?? clock.nowMs(), clock.random);
  }

  /** When the next run is due, epoch milliseconds; `undefined`: none is planned. */
  get nextMs(): number | undefined {
    return this.#isRequested ? this.#clock.nowMs() : this.#timetable.dueMs;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  start(): void {
    this.#isStarted = true;
    this.#setTimer();
  }

  /** Runs as soon as the scheduler has started and the current run has ended. Requests that wait are merged. */
  runNow(): void {
    this.#isRequested = true;
    this.#setTimer();
  }

  /** Moves the next run to `atMs`, epoch milliseconds, if it is planned for later. */
  runBy(atMs: number): void {
    this.#timetable.advanceTo(atMs);
    this.#setTimer();
  }

  /** Does not interrupt a run. */
  reschedule(schedule: Schedule): void {
    this.#timetable.change(schedule, this.#clock.nowMs());
    this.#setTimer();
  }

  /** Aborts the current run and waits for it. A stopped scheduler cannot be started again. */
  async stop(reason: unknown = new DOMException("the task was stopped", "AbortError")): Promise<void> {
    this.#cancelTimer?.();
    this.#lifetime.abort(reason);
    await this.#running;
  }

  #setTimer(): void {
    this.#cancelTimer?.();
    if (!this.#isStarted || this.isRunning || this.#lifetime.signal.aborted) return;
    this.#timetable.correctClock(this.#clock.nowMs());
    const { nextMs } = this;
    if (nextMs === undefined) return;
    const delayMs = Math.min(CLOCK_CHECK_MS, Math.max(0, nextMs - this.#clock.nowMs()));
    this.#cancelTimer = this.#clock.after(delayMs, () => this.#runIfDue());
  }

  #runIfDue(): void {
    if (this.#isRequested || (this.nextMs ?? Number.POSITIVE_INFINITY) <= this.#clock.nowMs()) {
      this.#isRequested = false;
      this.#timetable.ran(this.#clock.nowMs());
      // Deferred, so that the task already counts as running when it calls the scheduler.
      this.#running = Promise.resolve().then(() => this.#run());
    } else this.#setTimer();
  }

  async #run(): Promise<void> {
    const { run, onError, countsFromEnd = false } = this.#task;
    const { signal } = this.#lifetime;
    let againInMs: number | undefined;
    try {
      againInMs = await run(signal);
    } catch (error) {
      if (!signal.aborted) againInMs = onError(error);
    }
    if (countsFromEnd) this.#timetable.ran(this.#clock.nowMs());
    if (againInMs !== undefined) this.#timetable.advanceTo(this.#clock.nowMs() + againInMs);
    this.#running = undefined;
    this.#setTimer();
  }
}
