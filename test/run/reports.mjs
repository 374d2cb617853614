/** Where test runs keep their reports. No dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";

const REPORTS = resolve(process.env.ARCHIVE_TEST_REPORTS || join(CACHE, "test-reports"));

/**
 * @param {string} name of a level or a suite
 * @returns {string} a folder
 */
export const reportsOf = (name) => join(REPORTS, name);

/**
 * @param {string} path of a file with one JSON value in each line; it need not exist
 * @returns {any[]}
 */
export function readLines(path) {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  // The last one is empty, or is still being written.
  return lines.slice(0, -1).map((line) => JSON.parse(line));
}
