import { expect, test } from "vitest";
import { counts } from "./projects.mjs";
import { closingLines, totalOf } from "./summary.mjs";

test("the summary lists the slowest files and the failures, and ends with one machine-readable line", () => {
  const files = Array.from({ length: 30 }, (_none, at) => ({ path: `test/${at}.test.ts`, durationMs: at * 1_000 }));
  const parts = [
    { name: "npm run check", ...counts({ failed: 1 }), durationMs: 30_000 },
    { name: "ready for node", ...counts(), durationMs: 5 },
    {
      name: "node",
      ...counts({ passed: 7, skipped: 1, skippedNames: ["no browser"], fullOnly: 3, files }),
      durationMs: 61_000,
    },
  ];
  const failures = [
    { outcome: "passed on retry", name: "a test", reason: "expected 1 to be 2", place: "test/a.test.ts:7" },
  ];
  const lines = closingLines(totalOf(parts, 91_000), failures, "/reports").split("\n");
  expect(lines).toContain("skipped: no browser");
  expect(lines).toContain("3 more tests run in npm run test:full.");
  expect(lines).toContain("passed on retry: a test");
  expect(lines).toContain("  expected 1 to be 2 (test/a.test.ts:7)");
  const slowest = lines.filter((line) => line.includes(".test.ts") && !line.includes("expected"));
  expect(slowest).toHaveLength(20);
  expect(slowest[0]).toMatch(/^ {2}29\.0 s +test\/29\.test\.ts$/);
  expect(lines.filter((line) => line.includes("ready"))).toEqual([]);
  expect(lines.at(-1)).toBe("7 passed, 1 failed, 1 skipped");
});
