/**
 * Shared by all entry scripts: the Node version check, termination of child processes, and failure hints. Runs before
 * `npm install`; on an older Node it must still be able to report the version problem.
 */
import { statfsSync } from "node:fs";
import { CACHE } from "../cluster/cache-folder.mjs";
import { areChildrenEnding, endChildren, endChildrenOnSignals } from "./children.mjs";
import { failureHint, nodeProblem } from "./failure-hint.mjs";
import { PlainError } from "./steps.mjs";

/** Shell convention: 128 plus the signal number. */
const EXIT_CODES = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 };

function freeBytes(folder) {
  try {
    const { bavail, bsize } = statfsSync(folder);
    return bavail * bsize;
  } catch {
    return undefined; // it does not exist yet
  }
}

/**
 * Runs a script's `main`, turns its failure into an exit code, and prints only what helps.
 *
 * @param {() => Promise<number | void>} main
 * @param {{whenStopped?: string}} options the message after an interruption
 */
export async function runScript(main, { whenStopped = "Run the same command again: finished steps are kept." } = {}) {
  const problem = nodeProblem(process.versions.node);
  if (problem !== undefined) {
    process.stderr.write(`${problem}\n`);
    process.exit(1);
  }
  endChildrenOnSignals((signal) => {
    process.stderr.write(`\nStopped (${signal}). ${whenStopped}\n`);
    process.exit(EXIT_CODES[signal]);
  });
  try {
    process.exitCode = (await main()) ?? 0;
  } catch (error) {
    if (areChildrenEnding()) return; // the signal is the cause, and is reported separately
    process.stderr.write(`\n${error instanceof PlainError ? error.message : error.stack}\n`);
    const hint = failureHint(
      error.message,
      [CACHE, "/tmp"].map((folder) => [folder, freeBytes(folder)]),
    );
    if (hint !== undefined) process.stderr.write(`\n${hint}\n`);
    process.exitCode = 1;
  }
  await endChildren(); // programs still running in parallel with the failed step, or past a deadline
}
