import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { WaitBudget } from "./wait-budget.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const newBudget = () => new WaitBudget({ waitMs: 10_000, periodMs: 60_000 });

/** Waits for at most so many seconds. @returns for how many the budget allowed it */
function wait(budget: WaitBudget, seconds: number): number {
  using one = budget.begin();
  let waited = 0;
  for (; one?.signal.aborted === false && waited < seconds; waited++) vi.advanceTimersByTime(1_000);
  return waited;
}

test("waits add up, and their time returns a period after their end", () => {
  const budget = newBudget();
  expect([wait(budget, 4), wait(budget, 30), wait(budget, 30)]).toEqual([4, 6, 0]);
  vi.advanceTimersByTime(53_000);
  expect(wait(budget, 30)).toBe(0);
  vi.advanceTimersByTime(1_000);
  expect(wait(budget, 30)).toBe(4);
});

test("parallel waits count once", () => {
  const budget = newBudget();
  const waits = Array.from({ length: 8 }, () => budget.begin());
  vi.advanceTimersByTime(2_000);
  for (const one of waits) one?.[Symbol.dispose]();
  expect(wait(budget, 30)).toBe(8);
});

test("a caller that joins late gets only the rest", () => {
  const budget = newBudget();
  using first = budget.begin();
  vi.advanceTimersByTime(9_000);
  expect(wait(budget, 30)).toBe(1);
  expect(first?.signal.aborted).toBe(true);
  expect(budget.begin()).toBeUndefined();
});

test("waits on both sides of a full minute share one budget", () => {
  const budget = newBudget();
  wait(budget, 1);
  vi.advanceTimersByTime(51_000);
  expect([wait(budget, 30), wait(budget, 30), wait(budget, 30)]).toEqual([9, 1, 0]);
});
