/**
 * Decides when the runs of a target start and end, and when files may be fetched, from the interval, jitter, deadline
 * and windows of its policy.
 */

import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { LONGEST_TIMER_MS } from "../../../platform/lifecycle/longest-timer.ts";
import type { Schedule } from "../../../platform/scheduling/schedule.ts";
import { Timetable } from "../../../platform/scheduling/timetable.ts";
import { DEFAULT_MAX_TRANSFERS } from "../download/item-fetch.ts";
import { opensMs } from "../limits/windows.ts";

export interface ClockParts {
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

/** Minimum time between runs that a peer's announcements trigger. */
const MIN_INTERVAL_MS = 5_000;
const SECOND_MS = 1_000;
const NEVER_MS = Number.POSITIVE_INFINITY;

export class RunClock {
  readonly #policy: PolicyEntry;
  readonly #parts: ClockParts;
  readonly #timetable: Timetable;
  /** The last reading of the clock. */
  #readMs: number;
  #begunMs = 0;
  /** Whether `runEarly` was called since the last run began, which may have read the peer's list before that. */
  #isRequested = false;
  /** Since when transfers have been allowed in the current run. */
  #openSinceMs: number | undefined;

  constructor(policy: PolicyEntry, parts: ClockParts) {
    this.#policy = policy;
    this.#parts = parts;
    const nowMs = parts.nowMs();
    this.#readMs = nowMs;
    const schedule = opensMs(policy, nowMs) === undefined ? {} : scheduleOf(policy);
    this.#timetable = new Timetable(schedule, nowMs, parts.random);
    // An interval starts immediately, a cron expression at its first match.
    if (schedule.intervalMs !== undefined) this.#timetable.moveTo(nowMs);
  }

  /** The plan follows a clock that was set back. Otherwise copying would stop until the former time is reached again. */
  #now(): number {
    const nowMs = this.#parts.nowMs();
    const backMs = this.#readMs - nowMs;
    this.#readMs = nowMs;
    if (backMs <= 0 || !this.everRuns) return nowMs;
    this.#begunMs -= backMs;
    if (this.#openSinceMs !== undefined) this.#openSinceMs -= backMs;
    if (this.#policy.intervalSeconds === undefined) this.#timetable.correctClock(nowMs);
    else this.#timetable.moveTo(this.#nextMs - backMs);
    return nowMs;
  }

  get #nextMs(): number {
    return this.#timetable.dueMs ?? NEVER_MS;
  }

  /** False for a schedule that never matches and for windows that never open. */
  get everRuns(): boolean {
    return this.#nextMs !== NEVER_MS;
  }

  get isDue(): boolean {
    return this.#now() >= this.#nextMs;
  }

  /** Whether transfers may start now. */
  get isOpen(): boolean {
    const nowMs = this.#now();
    return opensMs(this.#policy, nowMs) === nowMs;
  }

  /** Whether another transfer may start. A transfer that started in a window continues after the window closes. */
  mayBegin(running: number): boolean {
    return running < (this.#policy.maxTransfers ?? DEFAULT_MAX_TRANSFERS) && this.isOpen;
  }

  begin(): void {
    this.#isRequested = false;
    this.#begunMs = this.#now();
    this.#openSinceMs = this.isOpen ? this.#begunMs : undefined;
  }

  planNext(): void {
    this.#timetable.ran(this.#begunMs);
    if (this.#isRequested) this.runEarly();
  }

  /**
   * Starts the next run early because the peer announced files. Has no effect on a cron schedule, whose times the user
   * chose.
   */
  runEarly(): void {
    if (this.#policy.intervalSeconds === undefined) return;
    this.#isRequested = true;
    this.#timetable.advanceTo(Math.max(this.#now(), this.#begunMs + MIN_INTERVAL_MS));
  }

  /** Plans the next attempt after a failed run. */
  retryIn(waitMs: number): void {
    this.#timetable.moveTo(this.#now() + waitMs);
  }

  /** Aborts at the run's deadline; `undefined` when it has none. */
  deadline(): AbortSignal | undefined {
    const leftMs = this.leftMs();
    return leftMs === undefined ? undefined : AbortSignal.timeout(Math.min(LONGEST_TIMER_MS, leftMs));
  }

  /**
   * Time until the run's deadline, which is measured from the first time in the run that a window is open.
   *
   * @returns `undefined` if there is no deadline or it has not started
   */
  leftMs(): number | undefined {
    const { deadlineSeconds } = this.#policy;
    const nowMs = this.#now();
    if (this.isOpen) this.#openSinceMs ??= nowMs;
    if (deadlineSeconds === undefined || this.#openSinceMs === undefined) return undefined;
    return Math.max(0, this.#openSinceMs + deadlineSeconds * SECOND_MS - nowMs);
  }

  /**
   * How long the target can sleep.
   *
   * @param dueMs - when the next file may be tried, epoch milliseconds
   */
  idleMs(dueMs: number | undefined, minMs: number): number {
    const nowMs = this.#now();
    const opens = opensMs(this.#policy, nowMs) ?? NEVER_MS;
    const dueInMs = dueMs === undefined ? NEVER_MS : Math.max(minMs, dueMs - nowMs, opens - nowMs);
    return Math.min(LONGEST_TIMER_MS, dueInMs, Math.max(0, this.#nextMs - nowMs));
  }
}

const MAX_JITTER_SECONDS = 300;

/** Runs have jitter by default, so that nodes do not all start at the same time. */
export function scheduleOf({ intervalSeconds, schedule, timeZone, jitterSeconds }: PolicyEntry): Schedule {
  const jitterMs = (jitterSeconds ?? Math.min(MAX_JITTER_SECONDS, (intervalSeconds ?? 0) / 10)) * SECOND_MS;
  return intervalSeconds === undefined
    ? { cron: schedule, timeZone, jitterMs }
    : { intervalMs: intervalSeconds * SECOND_MS, jitterMs };
}
