/**
 * A vitest reporter that records each failure with its reason and location, including tests that passed on retry and
 * errors between tests. `npm test` prints them last, so that the end of a long log names the cause, and a retry hides no
 * bug. Appends one line each to the file in ARCHIVE_TEST_FAILURES.
 *
 * It also repeats the console output of failed files at the end. Name it before the default reporter, whose errors then follow.
 */
import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";

const END_OF_TESTS = "--- All test files have ended.";
const LINES_AFTER_CRASH = 200;
/** The error of a command has its cause below the first line, and no log keeps it after a successful retry. */
const REASON_LINES = 5;

/**
 * @param {string} log the output of a failed run with this reporter
 * @returns {string} the part that explains the failure
 */
export function failuresInLog(log) {
  const lines = (process.stdout.isTTY ? log : stripVTControlCharacters(log)).trimEnd().split("\n");
  const end = lines.findLastIndex((line) => line.endsWith(END_OF_TESTS));
  return lines.slice(end === -1 ? -LINES_AFTER_CRASH : end + 1).join("\n");
}

const fromHere = (path) => relative(process.cwd(), path);

function record(outcome, name, error) {
  const file = process.env.ARCHIVE_TEST_FAILURES;
  if (file === undefined) return;
  const at = error?.stacks?.[0];
  const failure = {
    outcome,
    name,
    reason: String(error?.message ?? "")
      .split("\n", REASON_LINES)
      .join("\n  "),
    place: at === undefined ? undefined : `${fromHere(at.file)}:${at.line}`,
  };
  appendFileSync(file, `${JSON.stringify(failure)}\n`);
}

/** Of the whole file, because a hook or an earlier test may have printed the seed. */
function repeatConsoleOutput(module) {
  const logs = [module, ...module.children.allSuites(), ...module.children.allTests()].flatMap((one) => one.logs());
  if (logs.length === 0) return;
  const printed = logs.toSorted((a, b) => a.time - b.time).map(({ content }) => content);
  process.stdout.write(`Console output of ${fromHere(module.moduleId)}:\n${printed.join("")}\n`);
}

export default class FailureReporter {
  onTestCaseResult(test) {
    const { state, errors: [first] = [] } = test.result();
    const name = `${fromHere(test.module.moduleId)}: ${test.fullName}`;
    if (state === "failed") record("failed", name, first);
    else if (state === "passed" && test.diagnostic()?.retryCount > 0) record("passed on retry", name, first);
  }

  onTestRunEnd(modules, unhandledErrors) {
    process.stdout.write(`${END_OF_TESTS}\n`);
    for (const module of modules) {
      const hasThrown = unhandledErrors.some((error) => error.VITEST_TEST_PATH === module.moduleId);
      if (hasThrown || !module.ok()) repeatConsoleOutput(module);
      const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
      for (const error of errors) record("failed", fromHere(module.moduleId), error);
    }
    for (const error of unhandledErrors) record("uncaught error", fromHere(error.VITEST_TEST_PATH ?? "."), error);
  }
}
