/**
 * `npm run test:suite`, and the work of `.ci/run`. No dependencies.
 *
 *   ci.mjs           the gate, and then as many suites as fit into the time of continuous integration
 *   ci.mjs NAME...   these of the gate and the suites, however long they take
 *   ci.mjs --list    prints their names as JSON
 */
import { cpSync, existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output, shown } from "../../tools/scripts/command.mjs";
import { installDependencies, ROOT } from "../../tools/scripts/dependencies.mjs";
import { alone } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import {
  anotherSuiteFits,
  DEADLINE_MS,
  inTurn,
  judgedParts,
  lastLines,
  leftForTools,
  totalOfRuns,
} from "./ci-plan.mjs";
import { onPlainMachine, PLAIN_REPORTS, preparePlainMachine } from "./plain-machine.ts";
import { readLines, reportsOf } from "./reports.mjs";
import { checkSuiteNames, GATE, SUITE_NAMES } from "./suites.mjs";
import { installSystemPackages } from "./system-packages.mjs";

/** @typedef {import("./ci-plan.mjs").Run} Run */

/**
 * @param {string} name
 * @param {string} reports the folder that the command writes
 * @param {string[]} command
 * @param {AbortSignal | undefined} signal
 * @returns {Promise<Run>}
 */
async function runTests(name, reports, [program, ...args], signal) {
  process.stdout.write(`\n=== ${name}\n`);
  const start = performance.now();
  // A command that fails early must not be judged by an earlier report.
  rmSync(reports, { recursive: true, force: true });
  const code = await shown(program, args, { cwd: ROOT, signal });
  const path = join(reports, "total.json");
  const reported = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")).parts : [];
  const durationMs = performance.now() - start;
  const parts = judgedParts(reported, { code, isStopped: signal?.aborted === true, durationMs });
  return { name, durationMs, parts, failures: readLines(join(reports, "failures.ndjson")) };
}

/**
 * Runs `npm test` as a newcomer does, and then what that skipped, with the tools of this machine.
 *
 * @param {AbortSignal | undefined} signal
 * @returns {Promise<Run[]>}
 */
async function runNpmTest(signal) {
  await preparePlainMachine();
  const plain = await runTests(
    "npm test",
    PLAIN_REPORTS,
    ["env", ...onPlainMachine("npm", "test", "--silent")],
    signal,
  );
  rmSync(reportsOf("newcomer"), { recursive: true, force: true });
  if (existsSync(PLAIN_REPORTS)) cpSync(PLAIN_REPORTS, reportsOf("newcomer"), { recursive: true });
  const { names, counted } = leftForTools(plain.parts);
  const rest = await runTests("with tools", reportsOf("standard"), ["npm", "test", "--silent", "--", ...names], signal);
  return [{ ...plain, parts: counted }, rest];
}

/**
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @returns {Promise<Run[]>}
 */
async function runSuite(name, signal) {
  const before = name === GATE ? await runNpmTest(signal) : [];
  const command = ["npm", "run", "test:system", "--silent", "--", "--suite", name];
  return [...before, await runTests(name, reportsOf(name), command, signal)];
}

/**
 * @param {string[]} names
 * @returns {Promise<Run[]>}
 */
async function runNamed(names) {
  const runs = [];
  for (const name of new Set(names)) runs.push(...(await runSuite(name)));
  return runs;
}

/** @returns {Promise<Run[]>} */
async function runWhatFits() {
  const signal = AbortSignal.timeout(Math.round(DEADLINE_MS - performance.now()));
  const commitCount = Number(await output("git", ["rev-list", "--count", "HEAD"], { cwd: ROOT }));
  const suites = SUITE_NAMES.filter((name) => name !== GATE);
  // A suite that does not run must not keep the report of another commit.
  for (const name of suites) rmSync(reportsOf(name), { recursive: true, force: true });
  const runs = await runSuite(GATE, signal);
  const [npmTest, withTools] = runs;
  for (const name of inTurn(suites, commitCount)) {
    if (anotherSuiteFits(performance.now(), npmTest.durationMs + withTools.durationMs))
      runs.push(...(await runSuite(name, signal)));
  }
  return runs;
}

/**
 * @param {string[]} names
 * @returns {Promise<number>} the exit code
 */
async function runAndReport(names) {
  // The tests that `npm test` skips need Chromium, and do not install it.
  await installSystemPackages();
  await installDependencies();
  const runs = names.length === 0 ? await runWhatFits() : await runNamed(names);
  const notRun = SUITE_NAMES.filter((name) => !runs.some((run) => run.name === name));
  process.stdout.write(`${lastLines(runs, notRun)}\n`);
  return totalOfRuns(runs).failed === 0 ? 0 : 1;
}

await runScript(async () => {
  const names = process.argv.slice(2);
  if (names.join() === "--list") return void process.stdout.write(`${JSON.stringify(SUITE_NAMES)}\n`);
  checkSuiteNames(names);
  return await alone("a run of suites", () => runAndReport(names));
});
