/**
 * A vitest reporter that records tests that passed only on retry, with the first failure and its location. `npm test`
 * prints them, so that a stall of a shared machine neither fails the run nor hides a bug. Appends one line each to the
 * file in ARCHIVE_RETRIED_TESTS.
 */
import { appendFileSync } from "node:fs";
import { relative } from "node:path";

const fromHere = (path) => relative(process.cwd(), path);

export default class RetriedTests {
  onTestCaseResult(test) {
    const file = process.env.ARCHIVE_RETRIED_TESTS;
    const retries = test.diagnostic()?.retryCount ?? 0;
    if (file === undefined || retries === 0 || test.result().state !== "passed") return;
    const [error] = test.result().errors ?? [];
    const at = error?.stacks?.[0];
    const noted = {
      name: `${fromHere(test.module.moduleId)}: ${test.fullName}`,
      reason: String(error?.message ?? "").split("\n")[0],
      place: at === undefined ? undefined : `${fromHere(at.file)}:${at.line}`,
    };
    appendFileSync(file, `${JSON.stringify(noted)}\n`);
  }
}
