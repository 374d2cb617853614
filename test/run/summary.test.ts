import { expect, test } from "vitest";
import { avoidableSkips, closingLines, counts, totalOf } from "./summary.mjs";

const missing = [{ skipped: "the tests of pages", remedy: "Install Chromium." }];

test("the summary lists the slowest files and the failures, and ends with one machine-readable line", () => {
  const files = Array.from({ length: 30 }, (_none, at) => ({
    path: `test/${at}.test.ts`,
    processorMs: at * 1_000,
    durationMs: 500,
  }));
  const parts = [
    { name: "npm run check", ...counts({ failed: 1 }), durationMs: 30_000 },
    { name: "ready for node", ...counts(), durationMs: 5 },
    {
      name: "node",
      ...counts({ passed: 7, skipped: 1, skippedNames: ["a.test.ts: no browser"], missing, files }),
      durationMs: 61_000,
    },
  ];
  const failures = [
    { outcome: "passed on retry", name: "a test", reason: "expected 1 to be 2", place: "test/a.test.ts:7" },
  ];
  const lines = closingLines(totalOf(parts, 91_000, 150_000), failures, "/reports").split("\n");
  expect(lines).toContain("skipped: a.test.ts: no browser");
  expect(lines).toContain("Not run: the tests of pages.");
  expect(lines).toContain("  Install Chromium.");
  expect(lines).toContain("passed on retry: a test");
  expect(lines).toContain("  expected 1 to be 2 (test/a.test.ts:7)");
  const slowest = lines.filter((line) => line.endsWith(".test.ts"));
  expect(slowest).toHaveLength(3);
  expect(slowest[0]).toMatch(/^ {2}29\.0 s +0\.5 s +test\/29\.test\.ts$/);
  expect(lines.filter((line) => line.includes("ready"))).toEqual([]);
  expect(lines.at(-2)).toBe("In 1 min 31 s, with 2 min 30 s of processor time:");
  expect(lines.at(-1)).toBe("7 passed, 1 failed, 1 skipped");
});

test("many skipped tests take one line", () => {
  const skippedNames = Array.from({ length: 50 }, (_none, at) => `${at}.test.ts: no browser`);
  const total = totalOf([{ name: "node", ...counts({ skippedNames }), durationMs: 1 }], 1);
  expect(closingLines(total, [], "/reports").match(/^skipped: \S+/gm)).toEqual(["skipped: 50"]);
});

test("continuous integration accepts only skips for which no tool can be installed", () => {
  const skippedNames = ["a: a FAT volume", "b: reads a fixture", "c: behind nginx"];
  const total = totalOf([{ name: "node", ...counts({ skippedNames, missing }), durationMs: 1 }], 1);
  expect(avoidableSkips(total, false)).toEqual(["c: behind nginx", "the tests of pages"]);
  expect(avoidableSkips(total, true)).toEqual(["b: reads a fixture", "c: behind nginx", "the tests of pages"]);
});
