/** The summary of a test run. Pure. */
import { formatDuration } from "./steps.mjs";

const SLOWEST_FILES = 20;
const LISTED_FAILURES = 30;
/** A part that ran no test and was done at once is not worth a line. */
const WORTH_MS = 1_000;

/**
 * @typedef {import("./projects.mjs").Counts & {name: string, durationMs: number}} Part
 * @typedef {{outcome: string, name: string, reason: string, place?: string}} Failure of the first try
 */

/** @param {Part[]} parts */
export function totalOf(parts, durationMs) {
  const sum = (name) => parts.reduce((count, one) => count + one[name], 0);
  const skippedNames = parts.flatMap((one) => one.skippedNames);
  return {
    passed: sum("passed"),
    failed: sum("failed"),
    skipped: sum("skipped"),
    skippedNames,
    fullOnly: sum("fullOnly"),
    durationMs,
    parts,
  };
}

function slowestFiles(parts) {
  const files = parts.flatMap((one) => one.files).toSorted((a, b) => b.durationMs - a.durationMs);
  return files.slice(0, SLOWEST_FILES).map((one) => `  ${formatDuration(one.durationMs).padEnd(16)}${one.path}`);
}

function partLine({ name, passed, failed, skipped, durationMs }) {
  return `  ${name.padEnd(16)}${formatDuration(durationMs).padEnd(16)}${passed} passed, ${failed} failed, ${skipped} skipped`;
}

/** @param {Failure} failure */
function failureLines({ outcome, name, reason, place }) {
  return `${outcome}: ${name}\n  ${reason}${place === undefined ? "" : ` (${place})`}`;
}

/**
 * @param {ReturnType<typeof totalOf>} total
 * @param {Failure[]} failures
 * @param {string} reports folder
 * @returns {string} several lines; continuous integration reads the last one
 */
export function closingLines(total, failures, reports) {
  const slowest = slowestFiles(total.parts);
  return [
    ...total.skippedNames.map((name) => `skipped: ${name}`),
    ...(slowest.length === 0 ? [] : ["", "Slowest test files:", ...slowest]),
    ...(failures.length === 0 ? [] : ["", ...failures.slice(0, LISTED_FAILURES).map(failureLines)]),
    "",
    ...total.parts.filter((one) => one.files.length > 0 || one.failed > 0 || one.durationMs > WORTH_MS).map(partLine),
    "",
    ...(total.fullOnly === 0 ? [] : [`${total.fullOnly} more tests run in npm run test:full.`]),
    `Reports: ${reports}. In ${formatDuration(total.durationMs)}:`,
    `${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`,
  ].join("\n");
}
