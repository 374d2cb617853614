/** The summary of a test run. Pure. */
import { formatDuration } from "../../tools/scripts/steps.mjs";

const SLOWEST_FILES = 3;
const LISTED_FAILURES = 30;
const LISTED_SKIPS = 2;

/** In the names of tests that need the fixture files. */
const NEEDS_FIXTURES = /fixture/i;
/** In the names of tests that need a driver which no package adds to a kernel. */
const NEEDS_DRIVER = /\bFAT\b/;

/**
 * @typedef {object} Counts
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped tests of other levels do not count
 * @property {string[]} skippedNames each as `FILE: TEST`
 * @property {import("./optional-tools.mjs").Missing[]} missing
 * @property {{path: string, durationMs: number, processorMs: number, passed?: number, hasFailed?: boolean}[]} files
 */

/** @returns {Counts} */
export const counts = (some = {}) => ({
  passed: 0,
  failed: 0,
  skipped: 0,
  skippedNames: [],
  missing: [],
  files: [],
  ...some,
});

/**
 * @typedef {Counts & {name: string, durationMs: number}} Part
 * @typedef {{outcome: string, name: string, reason: string, place?: string}} Failure of the first try
 */

/**
 * @param {Part[]} parts
 * @param {number} durationMs
 * @param {number} [processorMs] of all processes, where the system reports it
 */
export function totalOf(parts, durationMs, processorMs) {
  const sum = (name) => parts.reduce((count, one) => count + one[name], 0);
  const skippedNames = parts.flatMap((one) => one.skippedNames);
  return {
    passed: sum("passed"),
    failed: sum("failed"),
    skipped: sum("skipped"),
    skippedNames,
    missing: parts.flatMap((one) => one.missing),
    durationMs,
    processorMs,
    parts,
  };
}

/**
 * What did not run although this machine could have had the tools.
 *
 * @param {ReturnType<typeof totalOf>} total
 * @param {boolean} hasFixtures
 * @returns {string[]}
 */
export function avoidableSkips({ skippedNames, missing }, hasFixtures) {
  const isAvoidable = (name) => !NEEDS_DRIVER.test(name) && (hasFixtures || !NEEDS_FIXTURES.test(name));
  return [...skippedNames.filter(isAvoidable), ...missing.map(({ skipped }) => skipped)];
}

/** Continuous integration reads this line. */
export const countsLine = ({ passed, failed, skipped }) => `${passed} passed, ${failed} failed, ${skipped} skipped`;

function slowestFiles(parts) {
  const files = parts.flatMap((one) => one.files).toSorted((a, b) => b.processorMs - a.processorMs);
  const column = (ms) => formatDuration(ms).padEnd(16);
  return files.slice(0, SLOWEST_FILES).map((one) => `  ${column(one.processorMs)}${column(one.durationMs)}${one.path}`);
}

function skippedLines({ skippedNames, missing }) {
  const fixtures = {
    skipped: "the tests with archive files of other tools",
    remedy: "Set ARCHIVE_FIXTURES to a folder with them: see docs/internals/tests.md.",
  };
  const causes = skippedNames.some((name) => NEEDS_FIXTURES.test(name)) ? [...missing, fixtures] : missing;
  return [
    ...(skippedNames.length > LISTED_SKIPS
      ? [`skipped: ${skippedNames.length} tests, which total.json among the reports lists`]
      : skippedNames.map((name) => `skipped: ${name}`)),
    ...causes.map(({ skipped, remedy }) => `Not run: ${skipped}.\n  ${remedy}`),
  ];
}

function partLine({ name, durationMs, ...found }) {
  return `  ${name.padEnd(24)}${formatDuration(durationMs).padEnd(16)}${countsLine(found)}`;
}

/** @param {Failure} failure */
function failureLines({ outcome, name, reason, place }) {
  return `${outcome}: ${name}\n  ${reason}${place === undefined ? "" : ` (${place})`}`;
}

/**
 * The parts of a run that failed, and why.
 *
 * @param {ReturnType<typeof totalOf>} total
 * @param {Failure[]} failures
 */
export function failedLines({ parts }, failures) {
  const failed = parts.filter((one) => one.failed > 0);
  return [...failed.map(partLine), ...failures.slice(0, LISTED_FAILURES).map(failureLines)].join("\n");
}

/**
 * @param {ReturnType<typeof totalOf>} total
 * @param {Failure[]} failures
 * @param {string} reports folder
 * @returns {string} several lines
 */
export function closingLines(total, failures, reports) {
  const slowest = slowestFiles(total.parts);
  const failed = failedLines(total, failures);
  const used = total.processorMs === undefined ? "" : `, with ${formatDuration(total.processorMs)} of processor time`;
  return [
    "",
    ...(slowest.length === 0 ? [] : ["Most expensive test files (processor time, elapsed time):", ...slowest]),
    ...skippedLines(total),
    ...(failed === "" ? [] : ["", failed, ""]),
    `Reports and logs: ${reports}`,
    `In ${formatDuration(total.durationMs)}${used}:`,
    countsLine(total),
  ].join("\n");
}
