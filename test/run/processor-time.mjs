/** The processor time that this process has used. No dependencies. */
import { readFileSync } from "node:fs";

const TICK_MS = 10;

/** Only Linux reports the time of child processes: `cutime` and `cstime` in proc(5). */
export const COUNTS_CHILDREN = process.platform === "linux";

function childrenMs() {
  const status = readFileSync("/proc/self/stat", "utf8");
  const fields = status.slice(status.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS;
}

/** @returns {number} with the child processes that have ended, and their own children */
export function usedProcessorMs() {
  const { user, system } = process.cpuUsage();
  return Math.round((user + system) / 1_000) + (COUNTS_CHILDREN ? childrenMs() : 0);
}
