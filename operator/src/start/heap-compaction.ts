/**
 * Compacts the heap while the operator is idle. Filling the caches and reconciling every object leaves much of the heap
 * unused, and V8 would keep that memory indefinitely.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const INTERVAL_MS = 10_000;
const MAX_UTILIZATION = 0.15;
/** A compaction blocks the event loop, so it waits for this much growth. */
const MIN_GROWTH_BYTES = 24 * 1024 ** 2;
/** A smaller heap is not worth it, and a larger one would pause the renewal of the lease for too long. */
const HEAP_BYTES = { min: 96 * 1024 ** 2, max: 512 * 1024 ** 2 };

/**
 * How much a compacted heap may grow before the next full collection, in percent. The limit of the image suits the start, when
 * collections are frequent.
 */
const IDLE_GROWTH_PERCENT = 10;

const heapBytes = (): number => getHeapStatistics().total_heap_size;

export function compactHeapWhenIdle(): Disposable {
  let compactedBytes = 0;
  let previous = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const isIdle = performance.eventLoopUtilization(previous).utilization < MAX_UTILIZATION;
    const bytes = heapBytes();
    if (isIdle && bytes > Math.max(HEAP_BYTES.min, compactedBytes + MIN_GROWTH_BYTES) && bytes < HEAP_BYTES.max) {
      setFlagsFromString(`--heap-growing-percent=${IDLE_GROWTH_PERCENT}`);
      // `gc` exists only in contexts that are created after the flag is set.
      setFlagsFromString("--expose-gc");
      runInNewContext('gc({ type: "major", flavor: "last-resort" })');
      compactedBytes = heapBytes();
    }
    previous = performance.eventLoopUtilization();
  }, INTERVAL_MS);
  return timer.unref();
}
