/** Arrays for the work on one page. A new one for each page would have to be allocated, tracked and freed outside the heap. */

/** Longer arrays are not kept. */
const MAX_LENGTH = 32 * 1024;

/** @returns a function that gives an array of zeros, which is valid until its next call */
export function reusedArray<T extends Uint8Array | Int32Array | Uint32Array | Float64Array>(
  Type: new (length: number) => T,
): (length: number) => T {
  let kept: T | undefined;
  return (length) => {
    if (length > MAX_LENGTH) return new Type(length);
    kept ??= new Type(MAX_LENGTH);
    return kept.subarray(0, length).fill(0) as T;
  };
}
