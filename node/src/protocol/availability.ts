/**
 * Messages of `GET /blob/{hash}/availability`: which pieces of a file a node has while it is still fetching the others.
 * Pieces are those of `pieces.ts`.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { MAX_PIECES, pieceBytesOf } from "./pieces.ts";

/** Worst case: a digit and a comma for each piece. */
const MAX_CHARS = 2 * (MAX_PIECES + 2);
export const AVAILABILITY_BYTES = MAX_CHARS + 1_024;

export const AvailabilitySchema = Type.Object({
  size: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  piece_size: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  /**
   * Alternating run lengths of missing and present pieces: `0,5,3,2` means five present, three missing, two present.
   */
  have: Type.String({ maxLength: MAX_CHARS, pattern: "^[0-9]+(,[0-9]+)*$" }),
});
export type Availability = Static<typeof AvailabilitySchema>;

/** @param here - 1 for each piece that is there */
export function availabilityOf(size: number, here: Uint8Array): Availability {
  const runs = [0];
  let current = 0;
  for (const piece of here) {
    if (piece !== current) {
      current = piece;
      runs.push(0);
    }
    runs[runs.length - 1] = (runs.at(-1) ?? 0) + 1;
  }
  return { size, piece_size: pieceBytesOf(size), have: runs.join(",") };
}

/** @returns 1 for each piece that is there; `undefined` when the response is malformed or has a different file size */
export function readAvailability(response: unknown, size: number): Uint8Array | undefined {
  if (!Value.Check(AvailabilitySchema, response) || response.size !== size) return undefined;
  const here = new Uint8Array(Math.ceil(size / pieceBytesOf(size)));
  let at = 0;
  for (const [turn, length] of response.have.split(",").map(Number).entries()) {
    if (turn % 2 === 1) here.fill(1, at, at + length);
    at += length;
  }
  return at === here.length ? here : undefined;
}
