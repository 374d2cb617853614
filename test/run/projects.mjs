/** Runs vitest projects and counts their results. No dependencies. */
import { appendFileSync, closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { output, shown } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { formatDuration, PlainError } from "../../tools/scripts/steps.mjs";
import { failuresInLog } from "./failure-reporter.mjs";
import { LEVELS, levelOf, mayHaveTests, projectsOf } from "./levels.mjs";
import { CLOSED_NETWORK, missingClosedNetwork } from "./optional-tools.mjs";
import { print, withStatus } from "./progress.mjs";
import { readLines } from "./reports.mjs";
import { counts, countsLine } from "./summary.mjs";

const PROJECTS = projectsOf(LEVELS.full);
/**
 * `npm test` retries nothing. The other levels depend on outside servers, and retry a failure once. Most tests leave their state to
 * the next test of their file, so the whole file runs again. The files of these projects take too long for that.
 */
const RETRIED_BY_TEST = ["e2e"];
const MAX_RETRIED_FILES = 6;
/** These are deterministic, so a failure is a finding even if it does not repeat. */
const NEVER_RETRIED = /^test\/fuzz\/|\.sim\.test\.ts$/;

/**
 * @typedef {import("./summary.mjs").Counts} Counts
 * @typedef {import("./levels.mjs").Level} Level
 */

/**
 * The level's test files whose path contains one of the names, by project. The name of a project stands for all of its files.
 *
 * @param {Level} level
 * @param {string[] | undefined} names `undefined`: all files
 * @param {Record<string, string>} env
 * @returns {Promise<Map<string, string[]>>}
 */
export async function filesByProject(level, names, env) {
  const wanted = new Map();
  const listed = JSON.parse(await output("vitest", ["list", "--filesOnly", "--json"], { cwd: ROOT, env }));
  for (const { file, projectName } of listed) {
    const isNamed = (name) =>
      PROJECTS.includes(name) ? name === projectName : file.replace(ROOT, "./").includes(name.replace(ROOT, ""));
    if (names?.some(isNamed) === false || !mayHaveTests(readFileSync(file, "utf8"), level.name)) continue;
    if (!projectsOf(level).includes(projectName)) throw new PlainError(`${file} needs "@module-tag system".`);
    wanted.set(projectName, [...(wanted.get(projectName) ?? []), file]);
  }
  return wanted;
}

/**
 * @param {string} project
 * @param {{level: Level, reports: string, env: Record<string, string>, signal: AbortSignal, files: string[]}} options
 * @returns {Promise<Counts>}
 */
export async function runProject(project, options) {
  const run = options.level === LEVELS.standard || RETRIED_BY_TEST.includes(project) ? runVitest : runAndRetryFiles;
  if (project !== "node") return await run(project, options);
  const missing = await missingClosedNetwork();
  if (missing !== undefined) return { ...(await run(project, options)), missing: [missing] };
  const packets = join(options.reports, "outbound-packets.txt");
  const env = { ...options.env, ARCHIVE_TEST_NETWORK: "closed", ARCHIVE_TEST_PACKETS: packets };
  const closed = await run(project, { ...options, env }, CLOSED_NETWORK);
  // Packets belong to no file, so a successful retry must not hide them.
  return existsSync(packets) ? { ...closed, failed: Math.max(closed.failed, 1) } : closed;
}

/** The failures of the first run stay in the summary. */
async function runAndRetryFiles(project, options, before = []) {
  const first = await runVitest(project, options, before);
  const failed = first.files.filter(({ hasFailed }) => hasFailed);
  const files = failed.map(({ path }) => path);
  if (files.length === 0 || files.length > MAX_RETRIED_FILES || options.signal.aborted) return first;
  if (files.some((path) => NEVER_RETRIED.test(path))) return first;
  print(`Second run of ${files.join(", ")}`);
  const second = await runVitest(project, { ...options, files, reportName: `${project}-retry` }, before);
  if (second.failed === 0) {
    const note = { outcome: "passed on retry", name: files.join(", "), reason: "in a second run of the whole file" };
    appendFileSync(options.env.ARCHIVE_TEST_FAILURES, `${JSON.stringify(note)}\n`);
  }
  const passedBefore = failed.reduce((sum, { passed }) => sum + passed, 0);
  // The tests after a failed setup are reported as skipped.
  const skippedElsewhere = first.skippedNames.filter((name) => !files.some((path) => name.startsWith(`${path}: `)));
  const skippedNames = [...skippedElsewhere, ...second.skippedNames];
  const passed = first.passed - passedBefore + second.passed;
  return { ...first, passed, failed: second.failed, skipped: skippedNames.length, skippedNames };
}

/** @param before command prefix that starts vitest */
async function runVitest(project, { level, reports, env, signal, files, reportName = project }, before = []) {
  const report = join(reports, `${reportName}.json`);
  const times = join(reports, `${reportName}-times.ndjson`);
  const log = join(reports, `${reportName}.log`);
  const retries = RETRIED_BY_TEST.includes(project) ? ["--retry=1"] : [];
  const noting = `--reporter=${join(ROOT, "test/run/failure-reporter.mjs")}`;
  const reporters = [noting, "--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
  // The tag's own `skip` is not enough: `runIf` and `skipIf` override it.
  const tags = level.tags === undefined ? [] : [`--tags-filter=${level.tags}`];
  const args = ["run", "--project", project, "--passWithNoTests", ...tags, ...retries, ...reporters, ...files];
  const [program, ...all] = [...before, "vitest", ...args];
  const start = performance.now();
  const to = openSync(log, "a");
  const code = await withStatus(
    () => `${reportName} ${readLines(times).length} of ${files.length} files`,
    shown(program, all, { cwd: ROOT, env: { ...env, ARCHIVE_TEST_TIMES: times }, signal, to }),
  ).finally(() => closeSync(to));
  if (code !== 0) print(`\n${failuresInLog(readFileSync(log, "utf8"))}\n\nThe full output is in ${log}`);
  const found = countTests(readReport(report)?.testResults ?? [], code, level, readLines(times));
  const took = formatDuration(performance.now() - start);
  print(`${found.failed === 0 ? "ok" : "FAILED"} tests: ${reportName} (${countsLine(found)})  ${took}`);
  return found;
}

function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return undefined; // it crashed before writing a report
  }
}

/** A tag that a test gets from another module is not found in the file's text, and then no command would run the test. */
function checkSystemTags(files) {
  for (const { name, assertionResults } of files) {
    const hasSome = assertionResults.some(({ tags }) => levelOf(tags) === "system");
    if (hasSome && !mayHaveTests(readFileSync(name, "utf8"), "system")) {
      throw new PlainError(`${name} has system tests, so its own text must contain tags: "system".`);
    }
  }
}

/** @returns {Counts} */
function countTests(files, exitCode, level, times) {
  checkSystemTags(files);
  const pathOf = (file) => file.name.replace(ROOT, "");
  const tests = files.flatMap((file) =>
    file.assertionResults.map((one) => ({ ...one, name: `${pathOf(file)}: ${one.fullName}` })),
  );
  const countOf = (status) => tests.filter((one) => one.status === status).length;
  const notRun = tests.filter((one) => !["passed", "failed"].includes(one.status));
  const skippedNames = notRun
    .filter((one) => level === LEVELS.full || levelOf(one.tags) === level.name)
    .map((one) => one.name);
  return counts({
    passed: countOf("passed"),
    // A file that cannot be loaded, an error between tests, or a missing report is not attributed to any test.
    failed: Math.max(countOf("failed"), exitCode === 0 ? 0 : 1),
    skipped: skippedNames.length,
    skippedNames,
    files: files.map((file) => ({
      path: pathOf(file),
      durationMs: Math.round(file.endTime - file.startTime),
      processorMs: times.find(({ path }) => path === file.name)?.processorMs ?? 0,
      passed: file.assertionResults.filter(({ status }) => status === "passed").length,
      hasFailed: file.status === "failed",
    })),
  });
}
