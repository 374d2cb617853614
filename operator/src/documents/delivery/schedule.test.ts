/** When a pod is polled again. */
import { expect, test } from "vitest";
import { PollSlots, retryPollMs } from "./schedule.ts";

test.each([
  ["five seconds while something lags", 0, 5_000],
  ["five seconds after the third failure", 3, 5_000],
  ["twice as long after the fourth", 4, 10_000],
  ["a minute at most, however often it failed", 50, 60_000],
])("%s", (_what, failures, expected) => {
  expect(retryPollMs(failures, () => 0.5)).toBe(expected);
});

test("retries are spread by a fifth to either side", () => {
  expect([retryPollMs(0, () => 0), retryPollMs(0, () => 1)]).toEqual([4_000, 6_000]);
});

test("routine polls come after one period, and at a limited rate", () => {
  const slots = new PollSlots(60_000, 300);
  expect([slots.reserve(0), slots.reserve(0), slots.reserve(10_000)]).toEqual([60_000, 60_200, 70_000]);
  const many = Array.from({ length: 5_000 }, () => slots.reserve(10_000));
  expect(many.at(-1)).toBe(70_000 + 1_000_000);
});
