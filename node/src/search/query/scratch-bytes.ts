/**
 * A pool of arrays with an entry for each document or page. A query needs several of them. With new ones for each query
 * the engine would stop for a full garbage collection every thirty queries.
 */

/** Arrays that are kept for the next query. */
const MAX_POOLED = 8;
/** The shortest first. */
let free: Uint8Array[] = [];

/**
 * @param size - bytes of each array, unless `lend` is given another number
 * @param work - may use the arrays from `lend` until it returns; they are filled with zeros
 */
export function withScratchBytes<T>(size: number, work: (lend: (bytes?: number) => Uint8Array) => T): T {
  const lent: Uint8Array[] = [];
  const lend = (bytes = size) => {
    // If none is long enough, the index is -1: the longest one is replaced.
    const [kept] = free.splice(
      free.findIndex(({ length }) => length >= bytes),
      1,
    );
    const whole = kept !== undefined && kept.length >= bytes ? kept : new Uint8Array(Math.ceil(bytes * 1.125));
    lent.push(whole);
    return whole.subarray(0, bytes).fill(0);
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
