/** How many files are parsed at a time. Threads start only while files are waiting. */
import { availableParallelism } from "node:os";
import { memoryBudgetBytes } from "../../platform/limits/machine.ts";

/** Even on one core, an upload must not wait for one large file. */
const MIN_THREADS = 2;
/** One thread writes all captures to the catalog. */
const MAX_THREADS = 8;
/** Leaves most of the memory to the other work of the node. */
const BUDGET_BYTES_PER_THREAD = 256 * 1024 ** 2;

export function parserThreads(): number {
  const affordable = Math.floor(memoryBudgetBytes() / BUDGET_BYTES_PER_THREAD);
  return Math.max(MIN_THREADS, Math.min(availableParallelism(), affordable, MAX_THREADS));
}
