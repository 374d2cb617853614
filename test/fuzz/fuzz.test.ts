/** @module-tag system */
import { readFile, rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { FuzzFinding, type FuzzOptions, fuzz } from "./fuzz-run.ts";
import { PARSERS, TARGETS } from "./targets.ts";

/** At full size, fuzzing takes as long as `npm run fuzz`. */
const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const MUTANTS = 300;

test.each(PARSERS)(
  "%s: mutated inputs never end in an escaped error, a hang or growth",
  // The fuzzer's watchdog ends a hang, and saves its input.
  { timeout: 0 },
  async (target) => {
    const length = FULL ? { cpuMs: TARGETS[target].seconds * 1_000 } : { mutants: MUTANTS };
    const result = await fuzz({ target, seed: testSeed(), length });
    console.log(target, JSON.stringify(result));
    // The loop works: it ran beyond its seeds, and what it kept reached code that the seeds do not.
    expect(result.runs).toBeGreaterThan(MUTANTS);
    expect(result.coverage).toBeGreaterThan(result.coverageAtStart);
  },
);

test.each(FULL ? PARSERS : (["peers"] as const))("%s: the seed decides which inputs are tried", async (target) => {
  const length = { mutants: FULL ? MUTANTS : 20 };
  const checksumOf = async (seed: number) => (await fuzz({ target, seed, length })).checksum;
  const [first, again, other] = await Promise.all([1, 1, 2].map(checksumOf));
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});

async function findingOf(
  options: Pick<FuzzOptions, "target" | "hangCpuMs">,
): Promise<{ message: string; input: Buffer }> {
  const finding = await fuzz({ ...options, seed: 1, length: { mutants: 20_000 } }).catch((error: unknown) => error);
  expect(finding).toBeInstanceOf(FuzzFinding);
  const { message, path } = finding as FuzzFinding;
  const input = await readFile(path);
  await rm(path);
  return { message, input };
}

test("a planted bug that only coverage guidance can reach is found, and its input is saved", async () => {
  const { message, input } = await findingOf({ target: "planted" });
  expect(message).toContain("the planted fault");
  const planted = await TARGETS.planted.load();
  expect(() => planted.exercise(input, "")).toThrow("the planted fault");
});

test("an input that is slow every time is a finding, and one that was slow once is not", async () => {
  const { message, input } = await findingOf({ target: "slow" });
  expect(message).toContain("ms of processor time in 3 runs");
  expect(input.toString()).toBe("slow");
});

test.each([
  ["loop", "no end after 200 ms of processor time"],
  ["wait", "never settles"],
] as const)("an endless %s is a finding", async (target, cause) => {
  const { message, input } = await findingOf({ target, hangCpuMs: 200 });
  expect(message).toContain(cause);
  expect(input.toString()).toBe("hang");
});
