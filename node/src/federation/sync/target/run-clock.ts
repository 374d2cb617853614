/**
 * Decides when the runs of a target start and end, and when files may be fetched, from the interval, jitter, deadline
 * and windows of its policy.
 */

import { Cron } from "croner";
import type { PolicyEntry } from "../../../contract/documents.ts";
import { LONGEST_TIMER_MS } from "../../../platform/lifecycle/longest-timer.ts";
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
  #nextMs: number;
  #begunMs = 0;
  /** Since when transfers have been allowed in the current run. */
  #openSinceMs: number | undefined;
  /** The jitter applied to the current run. */
  #jitterMs = 0;

  constructor(policy: PolicyEntry, parts: ClockParts) {
    this.#policy = policy;
    this.#parts = parts;
    this.#nextMs = firstRunMs(policy, parts.nowMs()) ?? NEVER_MS;
    if (opensMs(policy, parts.nowMs()) === undefined) this.#nextMs = NEVER_MS;
  }

  /** False for a schedule that never matches and for windows that never open. */
  get everRuns(): boolean {
    return this.#nextMs !== NEVER_MS;
  }

  get isDue(): boolean {
    return this.#nextMs <= this.#parts.nowMs();
  }

  /** Whether transfers may start now. */
  get isOpen(): boolean {
    const nowMs = this.#parts.nowMs();
    return opensMs(this.#policy, nowMs) === nowMs;
  }

  /** Whether another transfer may start. A transfer that started in a window continues after the window closes. */
  mayBegin(running: number): boolean {
    return running < (this.#policy.maxTransfers ?? DEFAULT_MAX_TRANSFERS) && this.isOpen;
  }

  begin(): void {
    this.#begunMs = this.#parts.nowMs();
    this.#openSinceMs = this.isOpen ? this.#begunMs : undefined;
  }

  /** The next run is planned from the time without jitter, so that delays do not add up. */
  planNext(): void {
    const nextMs = nextRunMs(this.#policy, this.#begunMs - this.#jitterMs);
    this.#jitterMs = jitterMs(this.#policy, this.#parts.random);
    this.#nextMs = nextMs === undefined ? NEVER_MS : nextMs + this.#jitterMs;
  }

  /**
   * Starts the next run early because the peer announced files. Has no effect on a cron schedule, whose times the user
   * chose.
   */
  runEarly(): void {
    if (this.#policy.intervalSeconds === undefined) return;
    this.#nextMs = Math.min(this.#nextMs, Math.max(this.#parts.nowMs(), this.#begunMs + MIN_INTERVAL_MS));
  }

  /** Plans the next attempt after a failed run. */
  retryIn(waitMs: number): void {
    this.#nextMs = this.#parts.nowMs() + waitMs;
    this.#jitterMs = 0;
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
    const nowMs = this.#parts.nowMs();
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
    const nowMs = this.#parts.nowMs();
    const opens = opensMs(this.#policy, nowMs) ?? NEVER_MS;
    const dueInMs = dueMs === undefined ? NEVER_MS : Math.max(minMs, dueMs - nowMs, opens - nowMs);
    return Math.min(LONGEST_TIMER_MS, dueInMs, Math.max(0, this.#nextMs - nowMs));
  }
}

const MAX_JITTER_SECONDS = 300;

/** Random delay of a run, so that nodes do not all start at the same time. */
export function jitterMs({ jitterSeconds, intervalSeconds = 0 }: PolicyEntry, random: () => number): number {
  const maxSeconds = jitterSeconds ?? Math.min(MAX_JITTER_SECONDS, intervalSeconds / 10);
  return Math.round(random() * maxSeconds * SECOND_MS);
}

/**
 * Start of the run after one that began at `begunMs`, in epoch milliseconds. `undefined` if the schedule is invalid or
 * never matches; the caller reports that.
 */
export function nextRunMs(policy: PolicyEntry, begunMs: number): number | undefined {
  if (policy.intervalSeconds !== undefined) return begunMs + policy.intervalSeconds * SECOND_MS;
  if (policy.schedule === undefined) return undefined;
  try {
    const cron = new Cron(policy.schedule, { mode: "5-part", timezone: policy.timeZone ?? "UTC", paused: true });
    return cron.nextRun(new Date(begunMs))?.getTime();
  } catch {
    return undefined;
  }
}

/** An interval starts immediately, a schedule at its first match. */
export function firstRunMs(policy: PolicyEntry, nowMs: number): number | undefined {
  return policy.intervalSeconds === undefined ? nextRunMs(policy, nowMs) : nowMs;
}
