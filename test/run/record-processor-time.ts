/** Runs before each test file, and appends the processor time that the file took to the report in `ARCHIVE_TEST_TIMES`. */
import { appendFileSync } from "node:fs";
import { afterAll, expect } from "vitest";
import { usedProcessorMs } from "./processor-time.mjs";

const REPORT = process.env["ARCHIVE_TEST_TIMES"];

if (REPORT !== undefined) {
  const beforeMs = usedProcessorMs();
  afterAll(() => {
    appendFileSync(
      REPORT,
      `${JSON.stringify({ path: expect.getState().testPath, processorMs: usedProcessorMs() - beforeMs })}\n`,
    );
  });
}
