import { expect, test } from "vitest";
import { anotherSuiteFits, inTurn, judgedParts, lastLines, leftForTools } from "./ci-plan.mjs";
import { counts, totalOf } from "./summary.mjs";

const MINUTE = 60_000;

test("each commit begins with the next suite, and offers all of them", () => {
  expect([6, 7, 8, 9].map((count) => inTurn(["a", "b", "c"], count).join(""))).toEqual(["abc", "bca", "cab", "abc"]);
});

test.each([
  [5, 24, 7],
  [5, 61, 2],
  [12.5, 60, 1],
  [12.5, 63, 0],
])("with npm test in %d minutes and the gate in %d, %d suites at their limit run", (npmTest, gate, expected) => {
  let [minutes, ran] = [gate, 0];
  for (; anotherSuiteFits(minutes * MINUTE, npmTest * MINUTE); ran++) minutes += (npmTest * 8) / 5;
  expect(ran).toBe(expected);
  expect(minutes).toBeLessThanOrEqual(82);
});

test.each([
  [0, false, [{ passed: 3 }], []],
  [0, false, [], ["no passed test was reported"]],
  [0, false, [{ skipped: 3 }], ["no passed test was reported"]],
  [0, true, [], ["stopped at the deadline"]],
  [1, true, [{ passed: 3 }], ["stopped at the deadline"]],
  [2, false, [{ passed: 3 }], ["exit code 2"]],
  [1, false, [{ failed: 1 }], ["node"]],
])("exit code %d (stopped: %s) with the report %j has the failures %j", (code, isStopped, found, expected) => {
  const reported = found.map((one) => ({ name: "node", ...counts(one), durationMs: MINUTE }));
  const parts = judgedParts(reported, { code, isStopped, durationMs: MINUTE });
  expect(parts.filter(({ failed }) => failed > 0).map(({ name }) => name)).toEqual(expected);
});

test("what a newcomer's run skipped runs again and counts once, and its failures stay", () => {
  const missing = [{ skipped: "some tests", remedy: "Install it." }];
  const file = (path: string, passed: number) => ({ path, passed, durationMs: 1, processorMs: 1 });
  const parts = Object.entries({
    Chromium: { missing },
    "ready for integration": { missing },
    node: {
      passed: 4,
      failed: 1,
      skipped: 1,
      skippedNames: ["n.test.ts: one"],
      missing,
      files: [file("n.test.ts", 4)],
    },
    unit: {
      passed: 5,
      skipped: 1,
      skippedNames: ["b.test.ts: two"],
      files: [file("a.test.ts", 2), file("b.test.ts", 3)],
    },
    simulation: { passed: 7, files: [file("s.sim.test.ts", 7)] },
  }).map(([name, found]) => ({ name, ...counts(found), durationMs: MINUTE }));
  const { names, counted } = leftForTools(parts);
  expect(names).toEqual(["node", "integration", "b.test.ts"]);
  expect(totalOf(counted, 0)).toMatchObject({ passed: 9, failed: 1, skipped: 0 });
});

test("the last lines repeat failures, name what ran and what did not, and count all tests", () => {
  const run = (name: string, found: object, failures: { outcome: string; name: string; reason: string }[] = []) => ({
    name,
    durationMs: 2 * MINUTE,
    parts: [{ name: "node", ...counts(found), durationMs: MINUTE }],
    failures,
  });
  const runs = [
    run("npm test", { passed: 10, failed: 1 }, [{ outcome: "failed", name: "a test", reason: "expected 1" }]),
    run("gate", { passed: 5, skipped: 2 }),
    run("web", { passed: 3 }),
  ];
  const lines = lastLines(runs, ["search", "replay"]).split("\n");
  expect(lines).toContain("failed: a test");
  expect(lines.slice(-6).map((line) => line.trim().replaceAll(/ +/g, " "))).toEqual([
    "Ran:",
    "FAILED npm test 2 min 0 s 10 passed, 1 failed, 0 skipped",
    "ok gate 2 min 0 s 5 passed, 0 failed, 2 skipped",
    "ok web 2 min 0 s 3 passed, 0 failed, 0 skipped",
    "Not run: search, replay",
    "18 passed, 1 failed, 2 skipped",
  ]);
});
