/**
 * `npm test`, `npm run test:system` and `npm run test:full`: prepares what the tests need, runs them, and ends with one line
 * `N passed, N failed, N skipped`. No dependencies.
 *
 *   all.mjs [--system | --full] [NAME...]  only test files whose path contains a NAME, and projects of that name
 *   all.mjs [--system | --full] --changed  only checks and tests that changes affect: see `changed-files.mjs`
 *   all.mjs --system --suite NAME          only the system tests of the gate or of one suite: see `suites.mjs`
 */
import { randomInt } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installDependencies, ROOT, toolEnv } from "../../tools/scripts/dependencies.mjs";
import { alone } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { formatDuration, PlainError, startBeside } from "../../tools/scripts/steps.mjs";
import { affectedTestsIn, changedFiles } from "./changed-files.mjs";
import { runChecks } from "./checks.mjs";
import { LEVELS } from "./levels.mjs";
import { hasFixtures, missingApiServer, missingChromium } from "./optional-tools.mjs";
import { prepareSystemTests, releaseCluster } from "./preparation.mjs";
import { COUNTS_CHILDREN, usedProcessorMs } from "./processor-time.mjs";
import { withStatus } from "./progress.mjs";
import { filesByProject, runProject } from "./projects.mjs";
import { readLines, reportsOf } from "./reports.mjs";
import { filesOfSuite } from "./suite-files.mjs";
import { checkSuiteNames } from "./suites.mjs";
import { avoidableSkips, closingLines, counts, totalOf } from "./summary.mjs";

const KNOWN_OPTIONS = ["--system", "--full", "--changed", "--suite"];
const OPTIONS = new Set(process.argv.slice(2).filter((word) => word.startsWith("-")));
const NAMES = process.argv.slice(2).filter((word) => !word.startsWith("-"));
const LEVEL = [LEVELS.full, LEVELS.system].find(({ name }) => OPTIONS.has(`--${name}`)) ?? LEVELS.standard;
const SUITE = OPTIONS.has("--suite") ? NAMES.join(" ") : undefined;
const REPORTS = reportsOf(SUITE ?? LEVEL.name);
const FAILURES = join(REPORTS, "failures.ndjson");
/** A run must end within 75 minutes, whatever hangs. `--full` may take as long as it needs, within a day. */
const DEADLINE_MS = (LEVEL === LEVELS.full ? 24 * 60 : 75) * 60_000;
/** Workers with different numbers choose different ports: see `free-port.ts`. */
const WORKERS_PER_LANE = 8;

/**
 * @typedef {object} Plan
 * @property {string[] | undefined} check argument of `runChecks`; `undefined`: no check runs
 * @property {Map<string, string[]>} files of each project that runs
 */

/** @returns {Promise<Plan>} */
async function plan(env) {
  if (SUITE !== undefined) return { check: undefined, files: await filesOfSuite(SUITE, env) };
  if (OPTIONS.has("--changed")) {
    const changed = await changedFiles(ROOT);
    const files = await affectedTestsIn(ROOT, changed);
    process.stdout.write(
      `${changed.length} files differ from the main branch; ${files.length} test files depend on them.\n`,
    );
    return { check: changed.length === 0 ? undefined : changed, files: await filesByProject(LEVEL, files, env) };
  }
  if (NAMES.length === 0)
    return { check: LEVEL === LEVELS.system ? undefined : [], files: await filesByProject(LEVEL, undefined, env) };
  const files = await filesByProject(LEVEL, NAMES, env);
  if (files.size === 0) {
    throw new PlainError(
      `${LEVEL.command} has no test file with one of these in its path: ${NAMES.join(", ")}. test/README.md says which command runs which tests.`,
    );
  }
  return { check: undefined, files };
}

/** Rejects at the deadline. The work itself ends with this process. */
function within(signal, work) {
  return new Promise((resolve, reject) => {
    const late = () => reject(new PlainError("Timed out."));
    if (signal.aborted) late();
    signal.addEventListener("abort", late);
    work.then(resolve, reject);
  });
}

/**
 * Runs one part of the run. An error counts as one failed test: the run continues, and the summary reports it.
 *
 * @returns {Promise<import("./summary.mjs").Part>}
 */
async function part(name, work) {
  const start = performance.now();
  const found = await work().catch((error) => {
    process.stderr.write(`\n${name}: ${error.message}\n`);
    return { failed: 1 };
  });
  return { name, ...counts(found), durationMs: Math.round(performance.now() - start) };
}

/**
 * Begins to prepare for these projects.
 *
 * @param {Plan["files"]} files
 * @returns {Promise<(project: string) => Promise<import("./optional-tools.mjs").Missing | undefined>>} resolves when the project can
 *   run, or with the reason to skip it
 */
async function prepare(files, env) {
  if (LEVEL !== LEVELS.standard) return await prepareSystemTests(files, env);
  const apiServer = files.has("integration") ? startBeside(missingApiServer) : undefined;
  return async (project) => (project === "integration" ? await apiServer : undefined);
}

/** @returns {Promise<import("./summary.mjs").Part[]>} */
async function runAll({ check, files }, env, signal) {
  const untilReady = await prepare(files, env);
  const parts = [];
  const lacking = (missing) => ({ missing: missing === undefined ? [] : [missing] });
  if (check !== undefined) {
    const run = () => withStatus(() => "checks", within(signal, runChecks(check)));
    parts.push(await part("npm run check", run));
  }
  const browser = await part("Chromium", async () =>
    lacking(files.has("node") ? await missingChromium(env) : undefined),
  );
  parts.push(browser);
  // Neither tests nor nodes may find a browser that does not start.
  const browserEnv = browser.missing.length === 0 ? {} : { ARCHIVE_NODE_CHROMIUM: "/dev/null" };
  const runLane = async (lane, number) => {
    const laneEnv = { ...env, ...browserEnv, ARCHIVE_TEST_FIRST_WORKER: String(number * WORKERS_PER_LANE) };
    for (const project of lane.filter((name) => files.has(name))) {
      const prepared = withStatus(() => `preparing ${project}`, within(signal, untilReady(project)));
      const ready = await part(`ready for ${project}`, async () => lacking(await prepared));
      parts.push(ready);
      if (ready.missing.length > 0) continue;
      parts.push(
        await part(project, () =>
          runProject(project, { level: LEVEL, reports: REPORTS, env: laneEnv, signal, files: files.get(project) }),
        ),
      );
      await releaseCluster(project);
    }
  };
  await Promise.all(LEVEL.lanes.map(runLane));
  await runLane(LEVEL.last, 0);
  if (process.env.ARCHIVE_TEST_COMPLETE === "1")
    parts.push(await part("skipped tests", async () => refuseSkips(parts)));
  return parts;
}

/** @param {import("./summary.mjs").Part[]} parts */
function refuseSkips(parts) {
  const avoidable = avoidableSkips(totalOf(parts, 0), hasFixtures());
  if (avoidable.length > 0)
    throw new PlainError(`A needed tool was missing, so these did not run:\n${avoidable.join("\n")}`);
}

/** Stops running programs at the deadline; results up to then are counted. */
function startDeadline() {
  const controller = new AbortController();
  const timer = setTimeout(() => {
    process.stderr.write(`\nStopped: the run took longer than ${formatDuration(DEADLINE_MS)}.\n`);
    controller.abort();
  }, DEADLINE_MS);
  timer.unref();
  return controller.signal;
}

async function main() {
  const unknown = [...OPTIONS].find((option) => !KNOWN_OPTIONS.includes(option));
  if (unknown !== undefined)
    throw new PlainError(`Unknown option ${unknown}. Name test files or projects, as in: npm test -- search`);
  if (SUITE !== undefined) checkSuiteNames([SUITE]);
  const start = performance.now();
  const signal = startDeadline();
  rmSync(REPORTS, { recursive: true, force: true });
  mkdirSync(REPORTS, { recursive: true });
  await installDependencies();
  const env = {
    ...toolEnv(),
    ARCHIVE_TEST_FAILURES: FAILURES,
    ARCHIVE_TEST_LEVEL: LEVEL.name,
    ...(LEVEL === LEVELS.full ? { ARCHIVE_TEST_FULL: "1", ARCHIVE_TEST_RUN_SEED: String(randomInt(2 ** 31)) } : {}),
  };
  const parts = await runAll(await plan(env), env, signal);
  const total = totalOf(parts, Math.round(performance.now() - start), COUNTS_CHILDREN ? usedProcessorMs() : undefined);
  writeFileSync(join(REPORTS, "total.json"), JSON.stringify(total, undefined, 1));
  process.stdout.write(`${closingLines(total, readLines(FAILURES), REPORTS)}\n`);
  const mayRunNone = OPTIONS.has("--changed");
  return total.failed === 0 && (mayRunNone || total.passed > 0) ? 0 : 1;
}

await runScript(() => alone("a test run", main));
