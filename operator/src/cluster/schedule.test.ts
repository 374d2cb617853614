import { expect, test } from "vitest";
import { neverBegins, scheduleForNode } from "./schedule.ts";

test.each([
  ["5/15 * * * *", "5-59/15 * * * *"],
  ["5/15,40 2/6 1/10 jan/3 1/2", "5-59/15,40 2-23/6 1-31/10 jan-12/3 1-6/2"],
  ["0 3 7/7 * 7/2,07/3,7", "0 3 7-31/7 * 0-6/2,0-6/3,7"],
  ["*/15 8-18/2 ? * MON-FRI", "*/15 8-18/2 ? * MON-FRI"],
  ["@daily", "@daily"],
])("%s becomes %s", (written, read) => {
  expect(scheduleForNode(written)).toBe(read);
});

test.each([
  "5-1 * * * *",
  "0 0 * * FRI-MON",
  "0 0 * dec-jan *",
  "0 0 31 2 *",
  "0 0 30,31 feb *",
  "0 0 31 4,6,9,nov ?",
  "0 3 30-31 2 *",
  "0 3 31 4-6/2 *",
  "0 3 31 2/7 *",
  "0 3 30/5 feb *",
  "*/70 * * * *",
  "0 8-18/30 * * *",
])("%s never begins", (schedule) => {
  expect(neverBegins(schedule)).toBe(true);
});

test.each([
  "0 3 * * *",
  "*/15 8-18/2 1,15 jan-jun MON-fri",
  "0 0 29 2 *",
  "0 0 30,31 1,2 *",
  "0 0 31 2 MON",
  "0 0 LW * 5#2",
  "0 0 L 2 *",
  "0 0 28-31 2 *",
  "0 0 31 */2 *",
  "0 0 31 2-4 *",
  "0 0 * * FRI-SUN",
  "@monthly",
  "0 0 * * 5-7",
])("%s begins", (schedule) => {
  expect(neverBegins(schedule)).toBe(false);
});
