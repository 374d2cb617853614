import { expect, test } from "vitest";
import { ComparisonPlan } from "./comparison-plan.ts";

/** @returns a function that makes one run at a time, in seconds, and says whether it compared */
function runs(plan: ComparisonPlan) {
  return async (seconds: number, during = (): void => {}) => {
    let compared = false;
    await plan.run(
      () => seconds * 1_000,
      async (needsComparison) => {
        compared = needsComparison;
        during();
        return needsComparison;
      },
    );
    return compared;
  };
}

test("a peer is compared after the start, and then every six hours", async () => {
  const run = runs(new ComparisonPlan());
  expect([await run(0), await run(20), await run(6 * 3_600), await run(7 * 3_600)]).toEqual([true, false, true, false]);
});

test("a request that is made during a comparison applies to the next run", async () => {
  const plan = new ComparisonPlan();
  const run = runs(plan);
  expect([await run(0, () => plan.request()), await run(1), await run(2)]).toEqual([true, true, false]);
});
