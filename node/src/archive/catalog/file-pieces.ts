/** Divides a pass over the captures of many files into parts of a limited size. Pure. */
import type { SQLOutputValue } from "node:sqlite";

/** The sequence of a file, and the last of its captures that was read; 0 before its first. */
export type FilePosition = { readonly file: number; readonly id: number };

export type Piece = readonly [file: number, first: number, last: number];

/** Reading the row of a file takes about as long as passing this many captures. */
const FILE_COST = 10;

/**
 * @param files - in the order of `sequence`, from the file of `after` on, with `first_id` and `last_id`
 * @returns the pieces, what they cost in captures, and the position after them. A file without captures has an empty piece
 */
export function nextPieces(
  files: Iterable<Record<string, SQLOutputValue>>,
  after: FilePosition | undefined,
  budget: number,
): { readonly pieces: readonly Piece[]; readonly cost: number; readonly end: FilePosition | undefined } {
  const pieces: Piece[] = [];
  let cost = 0;
  let end: FilePosition | undefined;
  for (const row of files) {
    const [file, lastId] = [Number(row["sequence"]), Number(row["last_id"])];
    const first = Math.max(Number(row["first_id"]), file === after?.file ? after.id + 1 : 0);
    const last = Math.min(lastId, first + budget - cost - 1);
    pieces.push([file, first, last]);
    cost += Math.max(0, last - first + 1) + FILE_COST;
    end = last === lastId ? { file: file + 1, id: 0 } : { file, id: last };
    if (cost >= budget) break;
  }
  return { pieces, cost, end };
}
