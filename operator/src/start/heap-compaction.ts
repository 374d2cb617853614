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

/** How much the heap may grow before the next full collection; 0 leaves the choice to V8. */
const GROWTH_FLAG = "--heap-growing-percent=";
const GIVEN_PERCENT = Number(process.execArgv.find((flag) => flag.startsWith(GROWTH_FLAG))?.split("=")[1] ?? 0);
/** For a large heap. A tight limit costs little while idle, when collections are rare. */
const IDLE_PERCENT = 10;
/** A busy operator would fill a quarter of a small heap, and collect all of it, every few seconds. */
const BUSY_ROOM_BYTES = 40 * 1024 ** 2;

function growthPercent(isIdle: boolean): number {
  if (isIdle || GIVEN_PERCENT === 0) return GIVEN_PERCENT;
  return Math.max(GIVEN_PERCENT, Math.round((100 * BUSY_ROOM_BYTES) / getHeapStatistics().used_heap_size));
}

const heapBytes = (): number => getHeapStatistics().total_heap_size;

export function compactHeapWhenIdle(): Disposable {
  let compactedBytes = 0;
  let previous = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const isIdle = performance.eventLoopUtilization(previous).utilization < MAX_UTILIZATION;
    const bytes = heapBytes();
    const mayShrink = isIdle && bytes > HEAP_BYTES.min && bytes < HEAP_BYTES.max;
    setFlagsFromString(`${GROWTH_FLAG}${mayShrink ? IDLE_PERCENT : growthPercent(isIdle)}`);
    if (mayShrink && bytes > compactedBytes + MIN_GROWTH_BYTES) {
      // `gc` exists only in contexts that are created after the flag is set.
      setFlagsFromString("--expose-gc");
      runInNewContext('gc({ type: "major", flavor: "last-resort" })');
      compactedBytes = heapBytes();
    }
    previous = performance.eventLoopUtilization();
  }, INTERVAL_MS);
  return timer.unref();
}
