/** Runs before each test file, and appends the processor time that the file took to the report in `ARCHIVE_TEST_TIMES`. */
import { appendFileSync, readFileSync } from "node:fs";
import { afterAll, expect } from "vitest";

const REPORT = process.env["ARCHIVE_TEST_TIMES"];
const TICK_MS = 10;

/** Of child processes that have ended, with their own children. Only Linux reports it: `cutime` and `cstime` in proc(5). */
function childrenMs(): number {
  if (process.platform !== "linux") return 0;
  const status = readFileSync("/proc/self/stat", "utf8");
  const fields = status.slice(status.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS;
}

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return Math.round((user + system) / 1_000) + childrenMs();
}

if (REPORT !== undefined) {
  const beforeMs = usedMs();
  afterAll(() => {
    appendFileSync(
      REPORT,
      `${JSON.stringify({ path: expect.getState().testPath, processorMs: usedMs() - beforeMs })}\n`,
    );
  });
}
