/**
 * `npm test`: prepares everything that tests need, checks the sources, runs all tests, and ends with one line
 * `N passed, N failed, N skipped`. Node 20, no dependencies.
 *
 *   all.mjs [--full] [NAME...]  only test files whose path contains a NAME, and projects of that name; `--full` runs them with larger
 *                               numbers, and keeps its reports apart
 *   all.mjs --changed           only checks and tests that changes affect: see `changed-files.mjs`
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../cluster/cache-folder.mjs";
import { affectedTestsIn, changedFiles } from "./changed-files.mjs";
import { shown } from "./command.mjs";
import { installDependencies, ROOT, toolEnv } from "./dependencies.mjs";
import { alone } from "./lock.mjs";
import { prepareTests, releaseCluster } from "./preparation.mjs";
import { counts, filesByProject, PROJECTS, runProject } from "./projects.mjs";
import { runScript } from "./script.mjs";
import { formatDuration, PlainError } from "./steps.mjs";
import { closingLines, totalOf } from "./summary.mjs";

const OPTIONS = new Set(process.argv.slice(2).filter((word) => word.startsWith("--")));
const NAMES = process.argv.slice(2).filter((word) => !word.startsWith("--"));
const IS_FULL = OPTIONS.has("--full");
const REPORTS = join(CACHE, IS_FULL ? "test-reports-full" : "test-reports");
const FAILURES = join(REPORTS, "failures.ndjson");
/** A run must end within 88 minutes, whatever hangs. `--full` may take as long as it needs, within a day. */
const DEADLINE_MS = (IS_FULL ? 24 * 60 : 88) * 60_000;
/**
 * Lanes run side by side, because the tests of Kubernetes mostly wait while those of the node compute. Some full-size tests
 * measure speeds, so they have one lane.
 */
const LANES = IS_FULL
  ? [PROJECTS]
  : [
      ["unit", "node"],
      ["integration", "e2e"],
    ];

/**
 * @typedef {object} Plan
 * @property {string[] | undefined} check arguments of `check.mjs`; `undefined`: it does not run
 * @property {Map<string, string[] | undefined>} files of each project that runs; `undefined`: all
 */

/** @returns {Promise<Plan>} */
async function plan(env) {
  if (OPTIONS.has("--changed")) {
    const changed = await changedFiles(ROOT);
    const files = await affectedTestsIn(ROOT, changed);
    process.stdout.write(
      `${changed.length} files differ from the main branch; ${files.length} test files depend on them.\n`,
    );
    return { check: changed.length === 0 ? undefined : changed, files: await filesByProject(files, env) };
  }
  if (NAMES.length === 0) return { check: [], files: new Map(PROJECTS.map((project) => [project, undefined])) };
  const files = await filesByProject(NAMES, env);
  if (files.size === 0) throw new PlainError(`No test file has one of these in its path: ${NAMES.join(", ")}`);
  return { check: undefined, files };
}

/** Rejects at the deadline. The work itself ends with this process. */
function within(signal, work) {
  return new Promise((resolve, reject) => {
    const late = () => reject(new PlainError("Timed out while preparing the tests."));
    if (signal.aborted) late();
    signal.addEventListener("abort", late);
    work.then(resolve, reject);
  });
}

/** A step that fails here counts as one failed test: the run continues, and the summary reports it. */
async function attempt(what, work) {
  try {
    if ((await work()) !== false) return counts();
  } catch (error) {
    process.stderr.write(`\n${what}: ${error.message}\n`);
  }
  return counts({ failed: 1 });
}

/** @returns {Promise<import("./summary.mjs").Part[]>} */
async function runAll({ check, files }, env, signal) {
  const projects = PROJECTS.filter((name) => files.has(name));
  const untilReady = await prepareTests(projects, env);
  const parts = [];
  /** Runs one part and records its result and duration. */
  const part = async (name, work) => {
    const start = performance.now();
    const found = await work();
    parts.push({ name, ...found, durationMs: Math.round(performance.now() - start) });
  };
  if (check !== undefined) {
    process.stdout.write("\n--- npm run check\n");
    const run = () => shown("node", ["test/run/check.mjs", ...check], { cwd: ROOT, env, signal });
    await part("npm run check", () => attempt("npm run check", async () => (await run()) === 0));
  }
  const runLane = async (lane) => {
    for (const project of lane.filter((name) => files.has(name))) {
      await part(`ready for ${project}`, () => attempt(project, () => within(signal, untilReady(project))));
      await part(project, () => runProject(project, { env, signal, reports: REPORTS, files: files.get(project) }));
      if (project === "e2e") await releaseCluster();
    }
  };
  await Promise.all(LANES.map(runLane));
  return parts;
}

function failures() {
  if (!existsSync(FAILURES)) return [];
  const lines = readFileSync(FAILURES, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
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
  const start = performance.now();
  const signal = startDeadline();
  mkdirSync(REPORTS, { recursive: true });
  for (const file of [join(REPORTS, "total.json"), FAILURES]) rmSync(file, { force: true });
  await installDependencies();
  const env = { ...toolEnv(), ARCHIVE_TEST_FAILURES: FAILURES, ...(IS_FULL ? { ARCHIVE_TEST_FULL: "1" } : {}) };
  const parts = await runAll(await plan(env), env, signal);
  const total = totalOf(parts, Math.round(performance.now() - start));
  writeFileSync(join(REPORTS, "total.json"), JSON.stringify(total, undefined, 1));
  process.stdout.write(`${closingLines(total, failures(), REPORTS)}\n`);
  const mayRunNone = OPTIONS.has("--changed");
  return total.failed === 0 && (mayRunNone || total.passed > 0) ? 0 : 1;
}

await runScript(() => alone("npm test", main));
