import { expect, test } from "vitest";
import { DAY_MS } from "../../../contract/time-units.ts";
import { conditionOf } from "./periods.ts";

/** As pywb counts: a month before 31 March is the last day of February. */
function daysBack(today: Date, months: number): number {
  const [year, month] = [today.getUTCFullYear(), today.getUTCMonth() - months];
  return (today.getTime() - Math.min(Date.UTC(year, month, today.getUTCDate()), Date.UTC(year, month + 1, 0))) / DAY_MS;
}

test.each([1, 2, 6, 12, 18, 49, 144, 840])("an age of %i months has the bounds that a century of days gives", (all) => {
  const days = Array.from({ length: 36_500 }, (_none, day) => daysBack(new Date(Date.UTC(2026, 0, day)), all));
  expect(conditionOf("newer", { years: Math.floor(all / 12), months: all % 12 })).toEqual({
    met: { newerDays: Math.max(...days) },
    unmet: { olderDays: Math.min(...days) },
  });
});

test.each([{}, { years: 1_100 }, { months: 1e15 }, { days: -1 }])("the age %o cannot be read", (age) => {
  expect(conditionOf("older", age)).toBeUndefined();
});
