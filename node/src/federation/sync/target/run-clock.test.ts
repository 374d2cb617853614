import { expect, test } from "vitest";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { RunClock, scheduleOf } from "./run-clock.ts";

const HOUR_MS = 3_600_000;
const MIDNIGHT_MS = Date.UTC(2026, 11, 1);
const NOW = Date.UTC(2026, 0, 2, 3, 4, 5);

/** The times of the first two runs. */
function runsOf(policy: PolicyEntry): readonly number[] {
  const clock = new RunClock(policy, { nowMs: () => NOW, random: () => 0 });
  const firstMs = NOW + clock.idleMs(undefined, 0);
  clock.begin();
  clock.planNext();
  return [firstMs, NOW + clock.idleMs(undefined, 0)];
}

test("an interval runs immediately and then counts from start to start; a schedule uses its time zone", () => {
  const every = { name: "p", intervalSeconds: 30 };
  expect(runsOf(every)).toEqual([NOW, NOW + 30_000]);
  const daily = { name: "p", schedule: "30 2 * * *" };
  expect(runsOf(daily)[0]).toBe(Date.UTC(2026, 0, 3, 2, 30));
  expect(runsOf({ ...daily, timeZone: "America/New_York" })[1]).toBe(Date.UTC(2026, 0, 2, 7, 30));
});

test.each(["not a schedule", "0 0 30 2 *", ""])("a schedule that matches no date never runs: %s", (schedule) => {
  expect(new RunClock({ name: "p", schedule }, { nowMs: () => NOW, random: () => 0 }).everRuns).toBe(false);
});

test("jitter is a tenth of the interval and at most five minutes, unless the policy sets it", () => {
  const late = (policy: object) => scheduleOf({ name: "p", ...policy }).jitterMs;
  expect(late({ intervalSeconds: 60 })).toBe(6_000);
  expect(late({ intervalSeconds: 86_400 })).toBe(300_000);
  expect(late({ intervalSeconds: 60, jitterSeconds: 0 })).toBe(0);
  expect(late({ schedule: "0 3 * * *" })).toBe(0);
  expect(late({ schedule: "0 3 * * *", jitterSeconds: 900 })).toBe(900_000);
});

test("a run's deadline counts from when a window opens", () => {
  let nowMs = MIDNIGHT_MS + 20 * HOUR_MS;
  const windows = [{ start: "22:00", end: "06:00" }];
  const policy = { name: "nightly", intervalSeconds: 86_400, deadlineSeconds: 3_600, windows };
  const clock = new RunClock(policy, { nowMs: () => nowMs, random: () => 0 });
  clock.begin();
  expect(clock.leftMs()).toBeUndefined();
  nowMs += 2 * HOUR_MS;
  expect(clock.leftMs()).toBe(HOUR_MS);
  nowMs += HOUR_MS / 2;
  expect(clock.leftMs()).toBe(HOUR_MS / 2);
  nowMs += HOUR_MS;
  expect(clock.leftMs()).toBe(0);
  clock.begin();
  expect(clock.leftMs()).toBe(HOUR_MS);
});

test("an announcement starts the next run immediately, at most every five seconds, and does not affect a schedule", () => {
  let nowMs = MIDNIGHT_MS;
  const parts = { nowMs: () => nowMs, random: () => 0 };
  const clock = new RunClock({ name: "hourly", intervalSeconds: 3_600 }, parts);
  const begin = () => {
    clock.begin();
    clock.planNext();
  };
  begin();
  nowMs += 60_000;
  clock.runEarly();
  expect(clock.isDue).toBe(true);
  begin();
  nowMs += 1_000;
  clock.runEarly();
  expect([clock.isDue, clock.idleMs(undefined, 0)]).toEqual([false, 4_000]);
  const nightly = new RunClock({ name: "nightly", schedule: "0 3 * * *" }, parts);
  nightly.runEarly();
  expect(nightly.isDue).toBe(false);
});

test("an announcement during a run, which may have read the list already, starts one more", () => {
  let nowMs = MIDNIGHT_MS;
  const clock = new RunClock({ name: "hourly", intervalSeconds: 3_600 }, { nowMs: () => nowMs, random: () => 0 });
  clock.begin();
  clock.runEarly();
  clock.planNext();
  expect(clock.idleMs(undefined, 0)).toBe(5_000);
  nowMs += 5_000;
  clock.begin();
  clock.planNext();
  expect(clock.idleMs(undefined, 0)).toBe(HOUR_MS);
});

test.each([
  [{ intervalSeconds: 30 }, 30_000],
  [{ schedule: "0 3 * * *" }, 3 * HOUR_MS],
])("runs continue after the clock is set back: %o", (policy, waitMs) => {
  let nowMs = MIDNIGHT_MS + 240 * HOUR_MS;
  const clock = new RunClock({ name: "p", ...policy }, { nowMs: () => nowMs, random: () => 0 });
  clock.begin();
  clock.planNext();
  nowMs = MIDNIGHT_MS;
  expect(clock.idleMs(undefined, 0)).toBe(waitMs);
  nowMs += waitMs;
  expect(clock.isDue).toBe(true);
});
