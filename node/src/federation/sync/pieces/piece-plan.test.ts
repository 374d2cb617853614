/** How pieces are reassigned when a holder is too slow. */
import { expect, test } from "vitest";
import { PiecePlan } from "./piece-plan.ts";

test.each([
  ["alone", undefined],
  ["while other nodes fetch the rest of it", Uint8Array.of(1, 1, 1, 0, 0, 0)],
])("a file that is fetched %s: the pieces of a late request are requested from an idle holder", (_, share) => {
  const plan = new PiecePlan({ count: share === undefined ? 3 : 6, maxPerRun: 1, random: () => 0 });
  for (const holder of ["slow", "quick"]) plan.hold(holder, undefined);
  plan.divide(share);
  const late = [plan.next("slow", 1), plan.next("slow", 1)];
  const all = () => {
    const asked: (number | undefined)[] = [];
    for (let run = plan.next("quick", 1); run !== undefined; run = plan.next("quick", 1)) {
      asked.push(run.first);
      plan.arrived(run.first);
    }
    return asked;
  };
  const before = all();
  for (const run of late) if (run !== undefined) plan.late(run);
  const asked = [...before, ...all()];
  for (const run of late) expect(asked).toContain(run?.first);
  expect(new Set(asked).size).toBe(asked.length);
});
