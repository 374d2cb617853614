import { expect, test } from "vitest";
import { ComparisonPlan } from "./comparison-plan.ts";

/** @returns a function that makes one run at a time, in seconds, and says whether it compared */
function runs(plan: ComparisonPlan, detectsRollback: boolean) {
  return async (seconds: number, during = (): void => {}) => {
    let compared = false;
    await plan.run({ files: 1_000, nowMs: () => seconds * 1_000 }, async (needsComparison) => {
      compared = needsComparison;
      during();
      return { isComplete: needsComparison, detectsRollback };
    });
    return compared;
  };
}

test.each([
  ["detects its rollbacks is compared after the start", true, [true, false, false, false]],
  ["does not is also compared periodically, and after a failure", false, [true, false, true, true]],
])("a peer that %s", async (_, detectsRollback, expected) => {
  const plan = new ComparisonPlan();
  const run = runs(plan, detectsRollback);
  const compared = [await run(0), await run(10), await run(20)];
  plan.peerFailed();
  expect([...compared, await run(21)]).toEqual(expected);
});

test("a request that is made during a comparison applies to the next run", async () => {
  const plan = new ComparisonPlan();
  const run = runs(plan, true);
  expect([await run(0, () => plan.request()), await run(1), await run(2)]).toEqual([true, true, false]);
});
