/**
 * A pool of arrays with an entry for each document or page. A query needs several of them. With new ones for each query
 * the engine would stop for a full garbage collection every thirty queries.
 */
import type { IdRange } from "./used-ranges.ts";

/** Arrays that are kept for the next query. */
const MAX_POOLED = 8;
/** The shortest first. */
let free: Uint8Array[] = [];

/**
 * @param size - bytes of each array
 * @param work - may use the arrays from `lend` until it returns. They are filled with zeros, or only in the given ranges
 */
export function withScratchBytes<T>(size: number, work: (lend: (used?: readonly IdRange[]) => Uint8Array) => T): T {
  const lent: Uint8Array[] = [];
  const lend = (used: readonly IdRange[] = [[0, size]]) => {
    // If none is long enough, the index is -1: the longest one is replaced.
    const [kept] = free.splice(
      free.findIndex(({ length }) => length >= size),
      1,
    );
    const whole = kept !== undefined && kept.length >= size ? kept : new Uint8Array(Math.ceil(size * 1.125));
    lent.push(whole);
    if (whole === kept) for (const [from, end] of used) whole.fill(0, from, end);
    return whole.subarray(0, size);
  };
  try {
    return work(lend);
  } finally {
    free = [...free, ...lent].sort((a, b) => a.length - b.length).slice(-MAX_POOLED);
  }
}

/** The same memory as 32-bit numbers. */
export function asNumbers({ buffer, length }: Uint8Array): Int32Array {
  return new Int32Array(buffer, 0, length / Int32Array.BYTES_PER_ELEMENT);
}
