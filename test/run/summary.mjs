/** The summary of a test run. Pure. */
import { formatDuration } from "./steps.mjs";

const SLOWEST_FILES = 20;
/** A part that ran no test and was done at once is not worth a line. */
const WORTH_MS = 1_000;

/**
 * @typedef {import("./projects.mjs").Counts & {name: string, durationMs: number}} Part
 * @typedef {{name: string, reason: string, place?: string}} RetriedTest what failed at the first try, and where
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

/**
 * @param {ReturnType<typeof totalOf>} total
 * @param {RetriedTest[]} retried
 * @param {string} reports folder
 * @returns {string} several lines; continuous integration reads the last one
 */
export function closingLines(total, retried, reports) {
  const slowest = slowestFiles(total.parts);
  return [
    ...total.skippedNames.map((name) => `skipped: ${name}`),
    ...retried.map(
      ({ name, reason, place }) =>
        `passed on retry: ${name}\n  first failure: ${reason}${place === undefined ? "" : ` (${place})`}`,
    ),
    ...(slowest.length === 0 ? [] : ["", "Slowest test files:", ...slowest]),
    "",
    ...total.parts.filter((one) => one.files.length > 0 || one.failed > 0 || one.durationMs > WORTH_MS).map(partLine),
    "",
    ...(total.fullOnly === 0 ? [] : [`${total.fullOnly} more tests run in npm run test:full.`]),
    `Reports: ${reports}. In ${formatDuration(total.durationMs)}:`,
    `${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`,
  ].join("\n");
}
