import { readFile, rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { FuzzFinding, fuzz } from "./fuzz-run.ts";
import { PARSERS, TARGETS, type TargetName } from "./targets.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const READER_SECONDS = 4;
const OTHER_SECONDS = 1;

/** A short fuzzing run for every test run. At full size it takes as long as `npm run fuzz`. */
function secondsOf(target: TargetName): number {
  if (FULL) return TARGETS[target].seconds;
  return target === "reader" ? READER_SECONDS : OTHER_SECONDS;
}

test.each(PARSERS.map((target) => ({ target, seconds: secondsOf(target) })))(
  "$target: $seconds s of mutated inputs never end in an escaped error, a hang or growth",
  // A finding counts even if a retry passes: the number of inputs per run varies.
  { timeout: FULL ? 900_000 : 180_000, retry: 0 },
  async ({ target, seconds }) => {
    const result = await fuzz({ target, seed: testSeed(), durationMs: seconds * 1000 });
    console.log(target, JSON.stringify(result));
    // The loop works: it ran beyond its seeds, and what it kept reached code that the seeds do not.
    expect(result.runs).toBeGreaterThan(100);
    expect(result.coverage).toBeGreaterThan(result.coverageAtStart);
  },
);

test("a planted bug that only coverage guidance can reach is found, and its input is saved", async () => {
  const finding = await fuzz({ target: "planted", seed: 1, durationMs: 120_000 }).catch((error: unknown) => error);
  expect(finding).toBeInstanceOf(FuzzFinding);
  const { message, path } = finding as FuzzFinding;
  expect(message).toContain("the planted fault");
  const input = await readFile(path);
  await rm(path);
  const planted = await TARGETS.planted.load();
  expect(() => planted.exercise(input, "")).toThrow("the planted fault");
});

test("an input that is slow every time is a finding, and one that was slow once is not", async () => {
  const finding = await fuzz({ target: "slow", seed: 1, durationMs: 0 }).catch((error: unknown) => error);
  const { message, path } = finding as FuzzFinding;
  const input = await readFile(path, "utf8");
  await rm(path);
  expect(message).toContain("ms of processor time in 3 runs");
  expect(input).toBe("slow");
});
