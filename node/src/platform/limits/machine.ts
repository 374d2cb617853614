/** How much memory this process may use, and how much of that is left. */
import { readFileSync } from "node:fs";
import { freemem, totalmem } from "node:os";
import { isInKubernetes } from "../config/env.ts";

/** What a pod requests by default. The node is not told its request, and a pod that exceeds it is evicted first. */
const DEFAULT_POD_BYTES = 512 * 1024 ** 2;

/** The limit of the control group. Without one, the machine's memory, or the default request in a pod. */
export function memoryBudgetBytes(): number {
  const limit = process.constrainedMemory();
  if (limit > 0 && limit < totalmem()) return limit;
  return isInKubernetes() ? DEFAULT_POD_BYTES : totalmem();
}

/** Mapped files, such as the full-text index, do not count as used: the system frees them when memory is short. */
export function spareMemoryBytes(): number {
  const used = anonymousBytes();
  if (used === undefined) return memoryBudgetBytes() - process.memoryUsage.rss();
  // Only on Linux does the free memory include caches that can be dropped.
  return Math.min(memoryBudgetBytes() - used, freemem());
}

/** `undefined` on systems that do not report it. */
function anonymousBytes(): number | undefined {
  try {
    const kibibytes = /^RssAnon:\s*(\d+)/m.exec(readFileSync("/proc/self/status", "latin1"))?.[1];
    return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
  } catch {
    return undefined;
  }
}
