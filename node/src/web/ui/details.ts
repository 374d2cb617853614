/** The lines of a list of facts, which pages show as markup and commands as text. */
import type { Part } from "./html.ts";

/** A line, or one that introduces a list. */
export type Detail = Part | Listing;

interface Listing {
  readonly line: Part;
  readonly items: readonly Part[];
}

export const listingOf = (detail: Detail): Listing =>
  typeof detail === "object" && detail !== null && "items" in detail ? detail : { line: detail, items: [] };
