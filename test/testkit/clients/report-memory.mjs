/**
 * Preloaded by tests (`NODE_OPTIONS=--import=...`): prints the process's peak memory and CPU time at exit. It uses the
 * kernel's high-water mark, because `getrusage` also counts the parent's memory at the time of the fork.
 */
import { readFileSync } from "node:fs";

process.on("exit", () => {
  const kib =
    process.platform !== "linux"
      ? process.resourceUsage().maxRSS
      : Number(/VmHWM:\s+(\d+) kB/.exec(readFileSync("/proc/self/status", "latin1"))?.[1]);
  const { userCPUTime, systemCPUTime } = process.resourceUsage();
  const cpuSeconds = (userCPUTime + systemCPUTime) / 1e6;
  process.stderr.write(`${JSON.stringify({ maxRssBytes: kib * 1024, cpuSeconds })}\n`);
});
