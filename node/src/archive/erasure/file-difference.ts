/** How a file differs from another that may be its copy without erased pages. */
import Type, { type Static } from "typebox";

/** A comparison names one address more than this, which tells that there are more. */
export const MAX_ADDRESSES = 20;
/** A file with more records of its own is no copy, and none of its records keeps its date. */
export const MAX_ADDED = 1_000;

export const DifferenceSchema = Type.Object({
  /** The captures of the original that the copy has too. */
  keptCaptures: Type.Integer(),
  /** The captures of withdrawn pages that the copy lacks, and the first addresses of such records. */
  erasedCaptures: Type.Integer(),
  addresses: Type.Array(Type.String()),
  /** The other records that the copy lacks or has changed. With any, it does not replace the original. */
  lostRecords: Type.Integer(),
  /** The `placeKey`s of the copy's records that the original lacks. Absent if there are more than `MAX_ADDED`. */
  added: Type.Optional(Type.Array(Type.String())),
});
export type Difference = Static<typeof DifferenceSchema>;
