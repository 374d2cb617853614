/**
 * `npm run test:suite`, and the work of `.ci/run`. Node 20, no dependencies.
 *
 *   ci.mjs           the gate, and then as many suites as fit into the time of continuous integration
 *   ci.mjs NAME...   these of the gate and the suites, however long they take
 *   ci.mjs --list    prints their names as JSON
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output, shown } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { alone } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { anotherSuiteFits, inTurn, lastLines, totalOfRuns } from "./ci-plan.mjs";
import { readLines, reportsOf } from "./reports.mjs";
import { checkSuiteNames, GATE, SUITE_NAMES } from "./suites.mjs";
import { counts } from "./summary.mjs";
import { installSystemPackages } from "./system-packages.mjs";

/** @typedef {import("./ci-plan.mjs").Run} Run */

/**
 * @param {string} name
 * @param {string} reports the folder that the command writes
 * @param {string[]} args of npm
 * @returns {Promise<Run>}
 */
async function runNpm(name, reports, args) {
  process.stdout.write(`\n=== ${name}\n`);
  const start = performance.now();
  // A command that fails early must not be judged by an earlier report.
  rmSync(reports, { recursive: true, force: true });
  const code = await shown("npm", args, { cwd: ROOT });
  const path = join(reports, "total.json");
  const { parts, failed } = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : { parts: [], failed: 0 };
  if (code !== 0 && failed === 0) parts.push({ name: `exit code ${code}`, ...counts({ failed: 1 }), durationMs: 0 });
  return { name, durationMs: performance.now() - start, parts, failures: readLines(join(reports, "failures.ndjson")) };
}

/**
 * @param {string} name
 * @returns {Promise<Run[]>}
 */
async function runSuite(name) {
  const before = name === GATE ? [await runNpm("npm test", reportsOf("standard"), ["test", "--silent"])] : [];
  return [...before, await runNpm(name, reportsOf(name), ["run", "test:system", "--silent", "--", "--suite", name])];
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
  const commitCount = Number(await output("git", ["rev-list", "--count", "HEAD"], { cwd: ROOT }));
  const runs = await runSuite(GATE);
  const gateMs = runs.reduce((sum, { durationMs }) => sum + durationMs, 0);
  for (const name of inTurn(
    SUITE_NAMES.filter((one) => one !== GATE),
    commitCount,
  )) {
    if (anotherSuiteFits(performance.now(), gateMs)) runs.push(...(await runSuite(name)));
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
