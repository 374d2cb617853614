import { expect, test } from "vitest";
import { type BudgetShare, RequestBudget } from "./request-budget.ts";

function fill(share: BudgetShare): Disposable[] {
  const open: Disposable[] = [];
  while (share.hasRoom()) open.push(share.request());
  return open;
}

test("a run leaves room for the next, and busy runs end up with equal parts", () => {
  const budget = new RequestBudget(90);
  const runs = [budget.share(), budget.share()].map((share) => ({ share, open: fill(share) }));
  expect(runs.map(({ open }) => open.length)).toEqual([72, 15]);
  for (let round = 0; round < 100; round += 1) {
    for (const { share, open } of runs) {
      open.pop()?.[Symbol.dispose]();
      open.push(...fill(share));
    }
  }
  for (const { open } of runs) expect(Math.abs(open.length - 40)).toBeLessThanOrEqual(2);
});

test("a run has one request when others have used up the budget", () => {
  const budget = new RequestBudget(5);
  expect([1, 2, 3].map(() => fill(budget.share()).length)).toEqual([4, 1, 1]);
});

test("responses that wait to be stored hold up their own run, and a single large one holds up none", () => {
  const budget = new RequestBudget(100);
  const [one, other] = [budget.share(), budget.share()];
  for (const share of [one, other]) share.request();
  one.response(10 * 1024 ** 3);
  expect(one.hasRoom()).toBe(true);
  const waiting = Array.from({ length: 45 }, () => one.response(1024 ** 2));
  expect([one.hasRoom(), other.hasRoom()]).toEqual([false, true]);
  for (const response of waiting) response[Symbol.dispose]();
  expect(one.hasRoom()).toBe(true);
});
