/** Finds the captures before and after the one that a toolbar describes. */
import type { ViewReader } from "../../archive/reader.ts";
import { allCaptures } from "./listed-captures.ts";

/** Several files of a collection can hold a capture of the same second. */
const CANDIDATES = "10";

export interface Neighbours {
  /** 14 digits. */
  readonly previous: string | undefined;
  readonly next: string | undefined;
}

/** @returns `undefined` for a view of all archives. They are asked only when the reader follows the link. */
export async function neighboursOf(
  view: ViewReader,
  { url, timestamp }: { readonly url: string; readonly timestamp: string },
  signal: AbortSignal,
): Promise<Neighbours | undefined> {
  if (view.audience !== undefined) return undefined;
  const query = { url, matchType: "exact", fields: "timestamp", limit: CANDIDATES } as const;
  const [before, after] = await Promise.all([
    allCaptures(view, { ...query, to: timestamp, sort: "reverse" }, signal),
    allCaptures(view, { ...query, from: timestamp }, signal),
  ]);
  return {
    previous: before.find((other) => other.timestamp < timestamp)?.timestamp,
    next: after.find((other) => other.timestamp > timestamp)?.timestamp,
  };
}
