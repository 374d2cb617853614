/**
 * A pool of arrays with one byte per document. A query needs several of them. With new ones for each query the engine
 * would stop for a full garbage collection every thirty queries.
 */

/** Arrays that are kept for the next query. */
const MAX_POOLED = 8;
const free: Uint8Array[] = [];

/**
 * @param size - bytes of each array
 * @param work - may use the arrays from `lend` until it returns; they are filled with zeros
 */
export function withScratchBytes<T>(size: number, work: (lend: () => Uint8Array) => T): T {
  const lent: Uint8Array[] = [];
  const lend = () => {
    const kept = free.pop();
    const whole = kept !== undefined && kept.length >= size ? kept : new Uint8Array(Math.ceil(size * 1.125));
    lent.push(whole);
    return whole.subarray(0, size).fill(0);
  };
  try {
    return work(lend);
  } finally {
    free.push(...lent.slice(0, MAX_POOLED - free.length));
  }
}
