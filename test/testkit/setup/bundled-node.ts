/**
 * Builds the bundle that users install, once for all tests that start archive nodes. The variable `ARCHIVE_TEST_BUNDLE`
 * makes `node/bin/archive-node` run it.
 */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { locked } from "../../../tools/scripts/lock.mjs";

const BUILD = resolve(import.meta.dirname, "../../../build/programs.mjs");

/** Called by vitest before the first test. */
export async function setup(): Promise<void> {
  await locked("bundle of the node", () => promisify(execFile)(process.execPath, [BUILD, "node"]));
}
