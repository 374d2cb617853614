/** Where test runs keep their reports. Node 20, no dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";

/**
 * @param {string} suite its name
 * @returns {string} a folder
 */
export const reportsOf = (suite) => join(CACHE, "test-reports", suite);

/**
 * @param {string} path of a file with one JSON value in each line; it need not exist
 * @returns {any[]}
 */
export function readLines(path) {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  // The last one is empty, or is still being written.
  return lines.slice(0, -1).map((line) => JSON.parse(line));
}
