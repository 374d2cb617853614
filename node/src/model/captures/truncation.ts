/** How a capture says that its body ends early. Pure. */
import { fieldOf } from "./header-field.ts";

/** A field of the record. An opened capture has it among its headers, so that it reaches peers and their caches too. */
export const TRUNCATED_FIELD = "WARC-Truncated";

export function isTruncated({ headers }: { readonly headers: readonly (readonly [string, string])[] }): boolean {
  return fieldOf(headers, "warc-truncated") !== undefined;
}
