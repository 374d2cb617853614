import { expect, test } from "vitest";
import { keptRuns, REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";
import { type LogBudget, roomInLog, roomOfAuthor } from "./log-shares.ts";

const MIB = 1024 ** 2;
const ids = (count: number, prefix = "m") => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

/** The author takes all that it gets. @returns how much that is */
function fill(sizes: Map<string, number[]>, author: string, budget: LogBudget): number {
  const logs: number[] = [];
  sizes.set(author, logs);
  while (logs.length < REPORT_LIMITS.runs)
    logs.push(Math.max(0, Math.min(roomInLog(0, budget.sites).bytes, roomOfAuthor(author, sizes, budget).bytes)));
  return logs.reduce((sum, bytes) => sum + bytes, 0);
}

test.each([
  [1, 111],
  [100_000, 1_994],
])("an owner that replaces its members again and again fills, with %i sites, at most %i MiB", (sites, mib) => {
  const sizes = new Map<string, number[]>();
  let total = 0;
  for (const members of ["a", "b", "c", "d"].map((prefix) => ids(8, prefix)))
    for (const member of members) total += fill(sizes, member, { sites, members });
  expect(Math.ceil(total / MIB)).toBe(mib);
  expect(roomOfAuthor("late", sizes, { sites, members: ["late"] }).limit).toContain("all archives together");
});

test("beside a dishonest member, another one can report all of 100,000 sites in every run", () => {
  const budget = { sites: 100_000, members: ids(65) };
  const sizes = new Map<string, number[]>();
  const unshared = roomOfAuthor("m1", sizes, budget).bytes;
  fill(sizes, "m0", budget);
  expect(roomOfAuthor("m0", sizes, budget).limit).toBe(
    "its logs of all runs have reached the limit of 803 MiB for 100000 approved sites",
  );
  expect(roomOfAuthor("m1", sizes, budget).bytes).toBeCloseTo(unshared);
  expect(unshared).toBeGreaterThan((keptRuns(budget.sites) + 1) * budget.sites * 2_048);
});

test("a member keeps its reserve when all others and former members have taken what they can", () => {
  const budget = { sites: 1, members: ids(4) };
  const sizes = new Map<string, number[]>();
  for (const author of ["former", "m0", "m1", "m2"]) fill(sizes, author, budget);
  expect(fill(sizes, "m3", budget) / MIB).toBeCloseTo(5.5, 1);
});

test("the logs from before most sites were removed leave room for the next run", () => {
  const sizes = new Map([["m0", Array.from({ length: keptRuns(10) }, () => 30 * MIB)]]);
  expect(roomOfAuthor("m0", sizes, { sites: 10, members: ids(2) }).bytes).toBeGreaterThan(roomInLog(0, 10).bytes);
});

test("large campaigns keep fewer runs", () => {
  expect([0, 30_000, 50_000, 100_000, 1_000_000].map(keptRuns)).toEqual([10, 10, 6, 3, 3]);
});
