/**
 * Finds the ranges of document ids that are in use, so that arrays which are indexed by id take memory only for these. Ids
 * are never reused, so an upgrade that indexes every document again leaves as many unused ids as there are documents. The
 * operating system provides memory only for the parts of an array that are written, so the unused parts must be neither
 * copied nor cleared. Pure.
 */
import type { DocSet } from "./doc-sets.ts";

export type IdRange = readonly [from: number, end: number];

/**
 * Copies an array that is indexed by document id into a new one with room for all ids. Ranges without documents are skipped.
 */
export type MoveColumn = <Column extends Uint32Array | Uint8Array>(column: Column) => Column;

/** Ranges of document ids are made of blocks of this many ids, because 1,024 numbers of 32 bits fill a 4 KiB page of memory. */
const RANGE_IDS = 1_024;
const SET_NUMBERS = RANGE_IDS / 32;

export function usedRangesOf(present: DocSet, maxDoc: number): readonly IdRange[] {
  const ranges: [from: number, end: number][] = [];
  for (let at = 0; at <= maxDoc >>> 5; at += 1) {
    if ((present[at] ?? 0) === 0) continue;
    const from = 32 * (at - (at % SET_NUMBERS));
    const end = Math.min(from + RANGE_IDS, maxDoc + 1);
    const last = ranges.at(-1);
    if (last?.[1] === from) last[1] = end;
    else ranges.push([from, end]);
    at += SET_NUMBERS - 1 - (at % SET_NUMBERS);
  }
  return ranges;
}

export const idsIn = (ranges: readonly IdRange[]): number => ranges.reduce((sum, [from, end]) => sum + end - from, 0);

/** Returns a function that copies the given ranges of an array into a new array of length `size`. */
export function columnMover(ranges: readonly IdRange[], size: number): MoveColumn {
  return (column) => {
    const moved = column instanceof Uint32Array ? new Uint32Array(size) : new Uint8Array(size);
    for (const [from, end] of ranges) {
      const part = column.subarray(from, end);
      // The new array already reads as zeros, and writing to it would take memory. So a part with only zeros is skipped,
      // which is common in arrays that have values for few documents.
      if (!isAllZero(part)) moved.set(part, from);
    }
    return moved as typeof column;
  };
}

function isAllZero(values: Uint32Array | Uint8Array): boolean {
  for (let at = 0; at < values.length; at += 1) if (values[at] !== 0) return false;
  return true;
}
