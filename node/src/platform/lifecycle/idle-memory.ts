/**
 * Releases memory when a thread becomes idle. V8 collects garbage only on allocation, so it keeps what startup or a
 * busy period needed: an idle archive would hold 30 MB of it indefinitely. Caches that are sized for bulk work would
 * slowly fill under a light load, where they save almost nothing.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const CHECK_MS = 30_000;
/** Event loop utilization above which the thread is not idle. A collection takes about 0.1 s. */
const BUSY = 0.2;
/** Less is not worth a collection. Each of a node's dozen threads can keep this much garbage. */
const GROWTH_BYTES = 2 * 1024 ** 2;
/** A collection pauses its thread for longer the larger the heap, so larger heaps are not collected here. */
const MAX_HEAP_BYTES = 128 * 1024 ** 2;
/** Minimum time between collections, so that a lightly used archive does not collect constantly. */
const PAUSE_MS = 10 * 60_000;

export interface Sample {
  readonly atMs: number;
  /** From 0 to 1, since the last check. */
  readonly utilization: number;
  readonly heapBytes: number;
}

export class IdleMemory {
  /** After the last collection. */
  #settled = { atMs: -Infinity, heapBytes: 0 };
  readonly #collect: () => number;
  readonly #trims: Iterable<() => void>;

  /**
   * @param collect - returns the bytes of the heap that are left
   * @param trims - each shrinks one cache
   */
  constructor(collect: () => number, trims: Iterable<() => void>) {
    this.#collect = collect;
    this.#trims = trims;
  }

  check({ atMs, utilization, heapBytes }: Sample): void {
    if (utilization > BUSY) return;
    for (const trim of this.#trims) trim();
    const { atMs: lastMs, heapBytes: leftBytes } = this.#settled;
    if (atMs < lastMs + PAUSE_MS) return;
    if (heapBytes < leftBytes + GROWTH_BYTES || heapBytes > MAX_HEAP_BYTES) return;
    this.#settled = { atMs, heapBytes: this.#collect() };
  }
}

const trims = new Set<() => void>();

/** Calls `trim` every 30 s while the calling thread is not busy. A function that is added twice runs once. */
export function trimWhenIdle(trim: () => void): void {
  trims.add(trim);
}

/** Applies to the calling thread for its lifetime. */
export function releaseMemoryWhenIdle(): void {
  const memory = new IdleMemory(collectGarbage, trims);
  let before = performance.eventLoopUtilization();
  const check = () => {
    const now = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(now, before);
    before = now;
    memory.check({ atMs: performance.now(), utilization, heapBytes: getHeapStatistics().total_heap_size });
  };
  setInterval(check, CHECK_MS).unref();
}

/**
 * No other V8 call also releases the young generation's memory. `gc` is exposed only in contexts created after the flag
 * is set.
 *
 * @returns the bytes of the heap that are left
 */
export function collectGarbage(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext('gc({ type: "major", flavor: "last-resort" })');
  return getHeapStatistics().total_heap_size;
}
