/**
 * How a handshake's refusal says that the times of the caller's record are too far from the peer's clock. The protocol has no
 * field for that, and released peers write and read it, so this wording is a format. Pure.
 */

/** Where the record's times lie, seen from the node that checks it. */
export type Skew = "future" | "past";

/** @param event - such as "it was issued" */
export function skewed(event: string, skew: Skew): { readonly refused: string; readonly skew: Skew } {
  return { refused: `${event} more than two days ${skew === "future" ? "from now" : "ago"}`, skew };
}

export const recordRefusal = (refused: string): string => `record: ${refused}`;

export function skewIn(refusal: string): Skew | undefined {
  const when = /^record: .* more than two days (from now|ago)/.exec(refusal)?.[1];
  if (when === undefined) return undefined;
  return when === "ago" ? "past" : "future";
}
