/** Which suites continuous integration runs after the gate, and what it reports in the end. Pure. */
import { formatDuration } from "../../tools/scripts/steps.mjs";
import { LEVELS, projectsOf } from "./levels.mjs";
import { counts, countsLine, failedLines, totalOf } from "./summary.mjs";

/** A run is stopped after 90 minutes. The rest is a reserve for retries and wrong estimates. */
const LAST_MS = 82 * 60_000;
/** What still runs then is stopped and fails, so that there is time for the last lines and the cleanup. */
export const DEADLINE_MS = 88 * 60_000;
/** A suite may take 8 minutes where `npm test` takes 5. The gate's duration says less, because it includes downloads. */
const SUITE_PER_NPM_TEST = 8 / 5;

/**
 * @param {string[]} suites
 * @param {number} commitCount
 * @returns {string[]} the same suites, beginning with the next one at each commit
 */
export function inTurn(suites, commitCount) {
  const first = commitCount % suites.length;
  return [...suites.slice(first), ...suites.slice(0, first)];
}

/**
 * @typedef {object} Run of `npm test`, the gate's system tests, or a suite
 * @property {string} name
 * @property {number} durationMs
 * @property {import("./summary.mjs").Part[]} parts
 * @property {import("./summary.mjs").Failure[]} failures
 */

/**
 * @param {number} elapsedMs since the start of continuous integration
 * @param {number} npmTestMs what `npm test` took
 * @returns {boolean}
 */
export const anotherSuiteFits = (elapsedMs, npmTestMs) => elapsedMs + npmTestMs * SUITE_PER_NPM_TEST <= LAST_MS;

/**
 * A command has passed only if it exits with 0 and reports passed tests. Any other end counts as a failure, unless the report has one.
 *
 * @param {Run["parts"]} reported empty if the command wrote no report
 * @param {{code: number | null, isStopped: boolean, durationMs: number}} end
 * @returns {Run["parts"]}
 */
export function judgedParts(reported, { code, isStopped, durationMs }) {
  const { passed, failed } = totalOf(reported, 0);
  if (failed > 0 || (code === 0 && passed > 0)) return reported;
  const cause = code === 0 ? "no passed test was reported" : `exit code ${code}`;
  return [...reported, { name: isStopped ? "stopped at the deadline" : cause, ...counts({ failed: 1 }), durationMs }];
}

/**
 * What must run again after `npm test` on a machine without optional tools: each project that lacked one, and each other file with a
 * skipped test.
 *
 * @param {Run["parts"]} parts
 * @returns {{names: string[], counted: Run["parts"]}} the arguments of `npm test`, and the parts without the tests that it will count.
 *   Failures stay.
 */
export function leftForTools(parts) {
  const lacksTool = (project) => parts.some(({ name, missing }) => name.endsWith(project) && missing.length > 0);
  const projects = projectsOf(LEVELS.standard).filter(lacksTool);
  const skips = ({ skippedNames }, path) => skippedNames.some((name) => name.startsWith(`${path}: `));
  const repeatedOf = (part) => part.files.filter(({ path }) => projects.includes(part.name) || skips(part, path));
  const files = parts.filter(({ name }) => !projects.includes(name)).flatMap(repeatedOf);
  const counted = parts.map((part) => {
    const passed = repeatedOf(part).reduce((left, file) => left - file.passed, part.passed);
    return { ...part, passed, skipped: 0, skippedNames: [], missing: [] };
  });
  return { names: [...projects, ...files.map(({ path }) => path)], counted };
}

/**
 * @param {Run[]} runs
 * @returns {ReturnType<typeof totalOf>}
 */
export const totalOfRuns = (runs) =>
  totalOf(
    runs.flatMap(({ parts }) => parts),
    0,
  );

/** @param {Run} run */
function runLine(run) {
  const total = totalOfRuns([run]);
  const verdict = total.failed === 0 ? "ok" : "FAILED";
  return `  ${verdict.padEnd(8)}${run.name.padEnd(16)}${formatDuration(run.durationMs).padEnd(16)}${countsLine(total)}`;
}

/**
 * Repeats the failures, because later runs have pushed them far from the end of the log.
 *
 * @param {Run[]} runs
 * @param {string[]} notRun
 * @returns {string} several lines
 */
export function lastLines(runs, notRun) {
  const failures = runs.flatMap((run) => {
    const lines = failedLines(run, run.failures);
    return lines === "" ? [] : [`In ${run.name}:`, lines, ""];
  });
  return [
    "",
    ...failures,
    "Ran:",
    ...runs.map(runLine),
    `Not run: ${notRun.length === 0 ? "none" : notRun.join(", ")}`,
    countsLine(totalOfRuns(runs)),
  ].join("\n");
}
