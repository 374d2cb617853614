/**
 * Finds the ranges of ids that have documents, so that arrays by id take memory only for these. Ids are never reused, so an
 * upgrade leaves as many unused ids as there are documents. The system provides memory only for the parts of an array that
 * are written, so the unused parts must be neither copied nor cleared. Pure.
 */
import type { DocSet } from "./doc-sets.ts";

export type IdRange = readonly [from: number, end: number];

/** Copies the used ranges of an array into a new one, which can hold all ids. */
export type MoveColumn = <Column extends Uint32Array | Uint8Array>(column: Column) => Column;

/** Ranges begin and end at multiples of this. So many numbers of 32 bits fill a page of memory. */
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

/** @param size - the length of the new arrays */
export function columnMover(ranges: readonly IdRange[], size: number): MoveColumn {
  return (column) => {
    const moved = column instanceof Uint32Array ? new Uint32Array(size) : new Uint8Array(size);
    for (const [from, end] of ranges) {
      const part = column.subarray(from, end);
      // A part with only zeros is not written, because some columns have values for few documents.
      if (!isAllZero(part)) moved.set(part, from);
    }
    return moved as typeof column;
  };
}

function isAllZero(values: Uint32Array | Uint8Array): boolean {
  for (let at = 0; at < values.length; at += 1) if (values[at] !== 0) return false;
  return true;
}
