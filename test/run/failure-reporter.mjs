/**
 * A vitest reporter that records each failure with its reason and location, including tests that passed on retry and
 * errors between tests. `npm test` prints them last, so that the end of a long log names the cause, and a retry hides no
 * bug. Appends one line each to the file in ARCHIVE_TEST_FAILURES.
 */
import { appendFileSync } from "node:fs";
import { relative } from "node:path";

const fromHere = (path) => relative(process.cwd(), path);

function record(outcome, name, error) {
  const file = process.env.ARCHIVE_TEST_FAILURES;
  if (file === undefined) return;
  const at = error?.stacks?.[0];
  const failure = {
    outcome,
    name,
    reason: String(error?.message ?? "").split("\n")[0],
    place: at === undefined ? undefined : `${fromHere(at.file)}:${at.line}`,
  };
  appendFileSync(file, `${JSON.stringify(failure)}\n`);
}

export default class FailureReporter {
  onTestCaseResult(test) {
    const { state, errors: [first] = [] } = test.result();
    const name = `${fromHere(test.module.moduleId)}: ${test.fullName}`;
    if (state === "failed") record("failed", name, first);
    else if (state === "passed" && test.diagnostic()?.retryCount > 0) record("passed on retry", name, first);
  }

  onTestRunEnd(modules, unhandledErrors) {
    for (const module of modules) {
      const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
      for (const error of errors) record("failed", fromHere(module.moduleId), error);
    }
    for (const error of unhandledErrors) record("uncaught error", fromHere(error.VITEST_TEST_PATH ?? "."), error);
  }
}
