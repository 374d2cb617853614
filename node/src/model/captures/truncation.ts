/** How a capture says that its body ends early. Pure. */
import { fieldOf } from "./header-field.ts";

/** A field of the record. An opened capture has it among its headers, so that it reaches peers and their caches too. */
export const TRUNCATED_FIELD = "WARC-Truncated";

type Fields = readonly (readonly [string, string])[];

/** Whether a record has only a part of a block that its writer has split. The last segment states the total length. */
export function isSegment(fields: Fields): boolean {
  const number = fieldOf(fields, "warc-segment-number");
  return number !== undefined && (number !== "1" || fieldOf(fields, "warc-segment-total-length") === undefined);
}

/** Why the body of a record ends early. Segments are not joined. */
export function truncationOf(fields: Fields): string | undefined {
  return fieldOf(fields, "warc-truncated") ?? (isSegment(fields) ? "unspecified" : undefined);
}

/** For an opened capture. */
export function isTruncated({ headers }: { readonly headers: Fields }): boolean {
  return fieldOf(headers, "warc-truncated") !== undefined;
}
