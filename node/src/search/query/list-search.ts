/** Searches an ascending list of documents. */

/** Searching a list for one document takes as long as reading this many entries. */
export const ENTRIES_PER_SEARCH = 24;

/**
 * Index of the first of some ascending ids that is not below a given one. The steps double, so a near one is found soon.
 *
 * @param from - no earlier index is considered
 */
export function lowerBound(docs: Uint32Array, wanted: number, from = 0): number {
  let low = from;
  let high = from;
  for (let jump = 1; high < docs.length && (docs[high] ?? 0) < wanted; jump *= 2) {
    low = high + 1;
    high += jump;
  }
  high = Math.min(high, docs.length);
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((docs[middle] ?? 0) < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}
