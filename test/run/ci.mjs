/**
 * `npm run test:suite`, and the work of `.ci/run`. No dependencies.
 *
 *   ci.mjs           the gate, and then as many suites as fit into the time of continuous integration
 *   ci.mjs NAME...   these of the gate and the suites, however long they take
 *   ci.mjs --list    prints their names as JSON
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output, shown } from "../../tools/scripts/command.mjs";
import { installDependencies, ROOT } from "../../tools/scripts/dependencies.mjs";
import { alone } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { anotherSuiteFits, DEADLINE_MS, inTurn, judgedParts, lastLines, totalOfRuns } from "./ci-plan.mjs";
import { readLines, reportsOf } from "./reports.mjs";
import { checkSuiteNames, GATE, SUITE_NAMES } from "./suites.mjs";
import { installSystemPackages } from "./system-packages.mjs";

/** @typedef {import("./ci-plan.mjs").Run} Run */

/**
 * @param {string} name
 * @param {string} reports the folder that the command writes
 * @param {string[]} args of npm
 * @param {AbortSignal | undefined} signal
 * @returns {Promise<Run>}
 */
async function runNpm(name, reports, args, signal) {
  process.stdout.write(`\n=== ${name}\n`);
  const start = performance.now();
  // A command that fails early must not be judged by an earlier report.
  rmSync(reports, { recursive: true, force: true });
  const code = await shown("npm", args, { cwd: ROOT, signal });
  const path = join(reports, "total.json");
  const reported = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")).parts : [];
  const durationMs = performance.now() - start;
  const parts = judgedParts(reported, { code, isStopped: signal?.aborted === true, durationMs });
  return { name, durationMs, parts, failures: readLines(join(reports, "failures.ndjson")) };
}

/**
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @returns {Promise<Run[]>}
 */
async function runSuite(name, signal) {
  const before = name === GATE ? [await runNpm("npm test", reportsOf("standard"), ["test", "--silent"], signal)] : [];
  const args = ["run", "test:system", "--silent", "--", "--suite", name];
  return [...before, await runNpm(name, reportsOf(name), args, signal)];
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
  const [npmTest] = runs;
  for (const name of inTurn(suites, commitCount)) {
    if (anotherSuiteFits(performance.now(), npmTest.durationMs)) runs.push(...(await runSuite(name, signal)));
  }
  return runs;
}

/**
 * @param {string[]} names
 * @returns {Promise<number>} the exit code
 */
async function runAndReport(names) {
  // `npm test` uses Chromium, but does not install it.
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
