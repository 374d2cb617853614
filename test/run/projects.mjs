/** Runs vitest projects and counts their results. Node 20, no dependencies. */
import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output, shown, succeeds } from "./command.mjs";
import { ROOT } from "./dependencies.mjs";

/** In the order in which they run. */
export const PROJECTS = ["unit", "node", "integration", "e2e"];
/**
 * Failed tests are retried once, because shared machines can stall. Most leave their state to the next test of their file,
 * so the whole file runs again. The files of these projects take too long for that.
 */
const RETRIED_BY_TEST = ["e2e"];
const MAX_RETRIED_FILES = 6;
/** Creates an empty network namespace, in which tests can reach only each other. */
const CLOSED_NETWORK = ["unshare", "--net", "--mount"];

/**
 * @typedef {object} Counts
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string[]} skippedNames
 * @property {number} fullOnly tests with the tag `full` that did not run; they do not count as skipped
 * @property {{path: string, durationMs: number, passed?: number, hasFailed?: boolean}[]} files
 */

/** @returns {Counts} */
export const counts = (some = {}) => ({
  passed: 0,
  failed: 0,
  skipped: 0,
  skippedNames: [],
  fullOnly: 0,
  files: [],
  ...some,
});

/**
 * The test files whose path contains one of the names, by project. The name of a project stands for all of its files.
 *
 * @param {string[]} names
 * @returns {Promise<Map<string, string[] | undefined>>} `undefined`: all files
 */
export async function filesByProject(names, env) {
  const wanted = new Map(names.filter((name) => PROJECTS.includes(name)).map((name) => [name, undefined]));
  const parts = names.filter((name) => !PROJECTS.includes(name));
  if (parts.length === 0) return wanted;
  const listed = JSON.parse(await output("vitest", ["list", "--filesOnly", ...parts, "--json"], { cwd: ROOT, env }));
  for (const { file, projectName } of listed) {
    if (!wanted.has(projectName)) wanted.set(projectName, []);
    wanted.get(projectName)?.push(file);
  }
  return wanted;
}

/**
 * @param {string} project
 * @param {{env: object, signal: AbortSignal, reports: string, files?: string[]}} options `files`: only these; `reports`: a folder
 * @returns {Promise<Counts>}
 */
export async function runProject(project, options) {
  process.stdout.write(`\n--- tests: ${project}\n`);
  if (RETRIED_BY_TEST.includes(project)) return await runVitest(project, options);
  if (project !== "node") return await runAndRetryFiles(project, options);
  if (await succeeds(CLOSED_NETWORK[0], [...CLOSED_NETWORK.slice(1), "ip", "link", "set", "lo", "up"])) {
    const packets = join(options.reports, "outbound-packets.txt");
    rmSync(packets, { force: true });
    const env = { ...options.env, ARCHIVE_TEST_NETWORK: "closed", ARCHIVE_TEST_PACKETS: packets };
    const closed = await runAndRetryFiles(project, { ...options, env }, CLOSED_NETWORK);
    // Packets belong to no file, so a successful retry must not hide them.
    return existsSync(packets) ? { ...closed, failed: Math.max(closed.failed, 1) } : closed;
  }
  const found = await runAndRetryFiles(project, options);
  const name = "node tests send no outbound packets (needs permission to create network namespaces)";
  return { ...found, skipped: found.skipped + 1, skippedNames: [...found.skippedNames, name] };
}

/** The failures of the first run stay in the summary. */
async function runAndRetryFiles(project, options, before = []) {
  const first = await runVitest(project, options, before);
  const failed = first.files.filter(({ hasFailed }) => hasFailed);
  const files = failed.map(({ path }) => path);
  if (files.length === 0 || files.length > MAX_RETRIED_FILES || options.signal.aborted) return first;
  process.stdout.write(`\n--- tests: ${project}, second run of ${files.join(", ")}\n`);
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
async function runVitest(project, { env, signal, reports, files = [], reportName = project }, before = []) {
  const report = join(reports, `${reportName}.json`);
  rmSync(report, { force: true });
  const retries = RETRIED_BY_TEST.includes(project) ? ["--retry=1"] : [];
  const noting = `--reporter=${join(ROOT, "test/run/failure-reporter.mjs")}`;
  const reporters = ["--reporter=default", noting, "--reporter=json", `--outputFile.json=${report}`];
  // The tag's own `skip` is not enough: `runIf` and `skipIf` override it.
  const tags = env.ARCHIVE_TEST_FULL === "1" ? [] : ["--tags-filter=!full"];
  const args = ["run", "--project", project, "--passWithNoTests", ...tags, ...retries, ...reporters, ...files];
  const [program, ...all] = [...before, "vitest", ...args];
  const code = await shown(program, all, { cwd: ROOT, env, signal });
  return countTests(readReport(report), code, env.ARCHIVE_TEST_FULL === "1");
}

function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return undefined; // it crashed before writing a report
  }
}

/** @returns {Counts} */
function countTests(report, exitCode, isFull) {
  const files = report?.testResults ?? [];
  const pathOf = (file) => file.name.replace(ROOT, "");
  const tests = files.flatMap((file) =>
    file.assertionResults.map((one) => ({ ...one, name: `${pathOf(file)}: ${one.fullName}` })),
  );
  const withStatus = (status) => tests.filter((one) => one.status === status).length;
  const notRun = tests.filter((one) => !["passed", "failed"].includes(one.status));
  const skippedNames = notRun.filter((one) => isFull || !one.tags.includes("full")).map((one) => one.name);
  return {
    passed: withStatus("passed"),
    // A file that cannot be loaded, an error between tests, or a missing report is not attributed to any test.
    failed: Math.max(withStatus("failed"), exitCode === 0 ? 0 : 1),
    skipped: skippedNames.length,
    skippedNames,
    fullOnly: notRun.length - skippedNames.length,
    files: files.map((file) => ({
      path: pathOf(file),
      durationMs: Math.round(file.endTime - file.startTime),
      passed: file.assertionResults.filter(({ status }) => status === "passed").length,
      hasFailed: file.status === "failed",
    })),
  };
}
