/**
 * Runs vitest on test files that fail in different ways.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { succeeds } from "../../tools/scripts/command.mjs";
import { ROOT, toolEnv } from "../../tools/scripts/dependencies.mjs";
import { tempDir } from "../testkit/temp-dir.ts";
import { failuresInLog } from "./failure-reporter.mjs";

const IMPORTS = `import { existsSync, writeFileSync } from "node:fs";
import { expect, test } from "${ROOT}node_modules/vitest/dist/index.js";
`;

async function run(code: string) {
  await using folder = await tempDir("failures");
  const file = join(folder.path, "failures.ndjson");
  await writeFile(join(folder.path, "some.test.ts"), IMPORTS + code);
  const reporter = `--reporter=${ROOT}test/run/failure-reporter.mjs`;
  const args = ["run", "--retry=1", "--root", folder.path, reporter, "--reporter=default"];
  const hasPassed = await succeeds("sh", ["-c", 'vitest "$@" >log 2>&1', "sh", ...args], {
    cwd: folder.path,
    env: { ...toolEnv(), ARCHIVE_TEST_FAILURES: file },
  });
  const lines = (await readFile(file, "utf8")).trim().split("\n");
  const printed = failuresInLog(await readFile(join(folder.path, "log"), "utf8"));
  return { hasPassed, printed, failures: lines.map((line) => JSON.parse(line) as unknown) };
}

test("a test that passes on retry is reported with its first failure", async () => {
  const { hasPassed, failures } = await run(`test("passes at once", () => expect(1).toBe(1));
    test("passes at the second try", () => {
      const wasHere = existsSync("was-here");
      writeFileSync("was-here", "");
      expect(wasHere).toBe(true);
    });`);
  expect(hasPassed).toBe(true);
  expect(failures).toEqual([
    {
      outcome: "passed on retry",
      name: "some.test.ts: passes at the second try",
      reason: "expected false to be true // Object.is equality",
      place: "some.test.ts:7",
    },
  ]);
});

test("failed tests and errors outside of tests are reported", async () => {
  const { hasPassed, failures, printed } = await run(`console.log("seed", 6 * 7);
    test("fails", () => expect(1).toBe(2));
    test("leaves an error behind", async () => {
      Promise.reject(new Error("left behind\\nby a command"));
      await new Promise((resolve) => setImmediate(resolve));
    });`);
  expect(hasPassed).toBe(false);
  expect(failures).toMatchObject([
    { outcome: "failed", name: "some.test.ts: fails" },
    { outcome: "uncaught error", name: "some.test.ts", reason: "left behind\n  by a command" },
  ]);
  expect(printed).toMatch(/^Console output of some.test.ts:\nseed 42\n.*- 2\n\+ 1\n.*some.test.ts:4:.*left behind/s);
});

test("after a crash, the end of the log is printed", () => {
  expect(failuresInLog(`first\n${"passed\n".repeat(500)}out of memory\n`)).toMatch(/^passed.*out of memory$/s);
});
