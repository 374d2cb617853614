import { setImmediate as settle } from "node:timers/promises";
import { expect, test } from "vitest";
import { aborted } from "../lifecycle/unless-aborted.ts";
import { lastRunMs, nextRunMs } from "./schedule.ts";
import { type ScheduledTask, Scheduler } from "./scheduler.ts";
import { Timetable } from "./timetable.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** A started scheduler on a simulated clock that begins at the epoch. */
function setUp({ run, ...task }: Pick<ScheduledTask, "schedule"> & Partial<ScheduledTask>) {
  const time = { elapsedMs: 0, offsetMs: 0 };
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  const nowMs = () => time.elapsedMs + time.offsetMs;
  const after = (delayMs: number, callback: () => void) => {
    const timer = { atMs: time.elapsedMs + delayMs, callback };
    timers.add(timer);
    return () => timers.delete(timer);
  };
  const runs: number[] = [];
  const record = async (signal: AbortSignal) => {
    runs.push(nowMs() / MINUTE);
    return run?.(signal);
  };
  const scheduler = new Scheduler(
    { onError: () => undefined, ...task, run: record },
    { nowMs, after, random: () => 1 },
  );
  scheduler.start();
  const pass = async (ms: number): Promise<void> => {
    const endMs = time.elapsedMs + ms;
    await settle();
    for (let [timer] = timers; timer !== undefined && timer.atMs <= endMs; [timer] = timers) {
      timers.delete(timer);
      time.elapsedMs = timer.atMs;
      timer.callback();
      await settle();
    }
    time.elapsedMs = endMs;
  };
  return { scheduler, runs, pass, time, timers };
}

test.for([
  [{ cron: "0 2 * * *" }, 2 * HOUR],
  [{ cron: "0 2 * * *", timeZone: "Europe/Berlin" }, HOUR],
  [{ cron: "0 2 * * *", intervalMs: 5 }, 2 * HOUR],
  [{ cron: "nightly", intervalMs: 5 }, 5],
  [{ cron: "0 0 30 2 *" }, undefined],
  [{ cron: "0 2 * * *", timeZone: "Nowhere" }, undefined],
  [{}, undefined],
] as const)("%j is first due at %s", ([schedule, dueMs]) => {
  expect(nextRunMs(schedule, 0)).toBe(dueMs);
});

test.each([
  ["Europe/Berlin", "30 2 * * *", ["03-27T01:30", "03-28T01:00", "03-29T00:30"]],
  ["Europe/Berlin", "30 2 * * *", ["10-30T00:30", "10-31T00:30", "11-01T01:30"]],
  ["Europe/Berlin", "0 2,3 * * *", ["03-27T02:00", "03-28T01:00", "03-29T00:00"]],
  ["America/New_York", "30 1 * * *", ["11-06T05:30", "11-07T05:30", "11-08T06:30"]],
  ["America/Santiago", "@daily", ["09-04T04:00", "09-05T04:00", "09-06T03:00"]],
  ["Australia/Lord_Howe", "45 1 * * *", ["04-02T14:45", "04-03T14:45", "04-04T15:15"]],
])("when the clocks change in %s, %s is due once: %j", (timeZone, cron, times) => {
  const [before = 0, during = 0, after = 0] = times.map((time) => Date.parse(`2027-${time}Z`));
  const around = [-61, -30, -1, 0, 1, 29, 31, 59, 60, 61, 121].map((minutes) => during + minutes * MINUTE);
  for (const atMs of [before, during - 1, ...around]) {
    const found = [lastRunMs({ cron, timeZone }, atMs), nextRunMs({ cron, timeZone }, atMs)];
    expect(found, new Date(atMs).toISOString()).toEqual(atMs < during ? [before, during] : [during, after]);
  }
});

test("jitter delays runs without adding up", async () => {
  const { runs, pass } = setUp({ schedule: { intervalMs: 10 * MINUTE, jitterMs: MINUTE } });
  await pass(45 * MINUTE);
  expect(runs).toEqual([10, 21, 31, 41]);
});

test("missed runs are made up once", async () => {
  const { runs, pass } = setUp({ schedule: { cron: "30 * * * *" }, lastRunMs: -5 * HOUR });
  await pass(HOUR);
  expect(runs).toEqual([0, 30]);
});

test.for([
  [false, [10, 25, 35]],
  [true, [10, 35]],
] as const)("after a run that outlasts the interval, with countsFromEnd %s", async ([countsFromEnd, expected]) => {
  const slow = Promise.withResolvers<undefined>();
  const { runs, pass } = setUp({ schedule: { intervalMs: 10 * MINUTE }, countsFromEnd, run: () => slow.promise });
  await pass(25 * MINUTE);
  slow.resolve(undefined);
  await pass(10 * MINUTE);
  expect(runs).toEqual(expected);
});

test("requests during a run cause one more run after it", async () => {
  const slow = Promise.withResolvers<undefined>();
  const { scheduler, runs, pass } = setUp({ schedule: {}, run: () => slow.promise });
  for (let count = 0; count < 3; count += 1) {
    scheduler.runNow();
    await pass(MINUTE);
  }
  slow.resolve(undefined);
  await pass(HOUR);
  expect(runs).toEqual([0, 3]);
});

test("a failed run is retried after the delay that the task chooses", async () => {
  const run = () => Promise.reject(new Error("failed"));
  const { runs, pass } = setUp({ schedule: { cron: "30 * * * *" }, run, onError: () => 25 * MINUTE });
  await pass(90 * MINUTE);
  expect(runs).toEqual([30, 55, 80, 90]);
});

test("a new schedule applies from now", async () => {
  const { scheduler, runs, pass } = setUp({ schedule: { cron: "0 0 1 6 *" } });
  await pass(20 * MINUTE);
  scheduler.reschedule({ cron: "10 * * * *" });
  await pass(HOUR);
  expect(runs).toEqual([70]);
});

test("follows corrections of the clock in both directions", async () => {
  const { runs, pass, time } = setUp({ schedule: { intervalMs: 1_000 * HOUR } });
  time.offsetMs = 1_000 * HOUR;
  await pass(MINUTE);
  time.offsetMs = 0;
  await pass(MINUTE);
  time.offsetMs = 1_000 * HOUR;
  await pass(MINUTE);
  expect(runs).toEqual([60_001, 60_003]);
});

test("stopping aborts the run, waits for it and leaves no timer", async () => {
  const run = (signal: AbortSignal) => aborted(signal).then(() => 0);
  const { scheduler, pass, timers } = setUp({ schedule: { intervalMs: MINUTE }, run });
  await pass(MINUTE);
  expect(scheduler.isRunning).toBe(true);
  await scheduler.stop();
  scheduler.runNow();
  expect([scheduler.isRunning, timers.size]).toEqual([false, 0]);
});

test.each([0, HOUR])("a requested run keeps its delay when the clock is set back (last run at %i)", (lastMs) => {
  const timetable = new Timetable({}, lastMs);
  timetable.advanceTo(HOUR + MINUTE);
  timetable.correctClock(HOUR);
  timetable.correctClock(MINUTE);
  expect(timetable.dueMs).toBe(2 * MINUTE);
});
