import * as fc from "fast-check";
import { expect, test } from "vitest";
import { extended, isUnknownTo, knows, lineageOf, MAX_RUNS, type Mark, markOf, union } from "./record-lineage.ts";

interface Signed {
  readonly version: number;
  readonly lineage: readonly Mark[];
  /** The judge: the versions of all changes that its signer had. */
  readonly ancestors: ReadonlySet<number>;
}

const Step = fc.record({ type: fc.constantFrom("change", "restart", "lose", "merge"), pick: fc.nat() });

/** Each step signs one change: in the same process, after a restart, after going back to any record, or merging one. */
function signAll(steps: readonly { type: string; pick: number }[]): readonly Signed[] {
  let last: Signed = { version: 1, lineage: extended([], undefined, 1), ancestors: new Set([1]) };
  const all = [last];
  for (const { type, pick } of steps) {
    const other = all[pick % all.length] ?? last;
    const run = type === "lose" || type === "restart" ? undefined : markOf(last)?.run;
    const parents = { lose: [other], merge: [last, other] }[type] ?? [last];
    const version = all.length + 1;
    const ancestors = new Set([...parents.flatMap((one) => [...one.ancestors]), version]);
    last = { version, lineage: extended(lineageOf(...parents), run, version), ancestors };
    all.push(last);
  }
  return all;
}

test("a lineage knows exactly the changes that its signer had, after any restarts, losses and merges", async () => {
  const property = fc.property(fc.array(Step, { maxLength: 60 }).map(signAll), (all) => {
    for (const { lineage, ancestors } of all)
      expect(all.map((one) => !isUnknownTo(lineage, one))).toEqual(all.map(({ version }) => ancestors.has(version)));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test("a full lineage forgets its earliest runs, which then count as known", () => {
  const marks = Array.from({ length: MAX_RUNS }, (_, at) => ({ run: 10 * (at + 1), version: 10 * (at + 1) }));
  const lineage = extended(union(marks), undefined, 1e6);
  expect(lineage).toHaveLength(MAX_RUNS);
  expect([10, 20, 25].map((run) => knows(lineage, { run, version: run }))).toEqual([true, true, false]);
});

test("marks from a statement's future count for nothing", () => {
  const statement = {
    version: 10,
    lineage: [
      { run: 1, version: 2 },
      { run: 3, version: 11 },
    ],
  };
  expect([markOf(statement), lineageOf(statement)]).toEqual([undefined, [{ run: 1, version: 2 }]]);
});

test("a clock that was set back begins a new run", () => {
  expect(extended([{ run: 5, version: 20 }], 5, 12).at(-1)).toEqual({ run: 12, version: 12 });
});
