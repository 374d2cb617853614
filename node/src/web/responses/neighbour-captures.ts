/** Finds the captures before and after the one that a toolbar describes. */
import type { ViewReader } from "../../archive/reader.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { allCaptures } from "../../model/captures/listed-captures.ts";

/** Several files of a collection can hold a capture of the same second. */
const CANDIDATES = "10";

export interface Neighbours {
  /** 14 digits. */
  readonly previous: string | undefined;
  readonly next: string | undefined;
}

/**
 * Neither is the capture that this one stands in for, which would lead back here.
 *
 * @returns `undefined` for a view of all archives. They are asked only when the reader follows the link.
 */
export async function neighboursOf(
  view: ViewReader,
  { url, timestamp, insteadOf }: Pick<RawCapture, "url" | "timestamp" | "insteadOf">,
  signal: AbortSignal,
): Promise<Neighbours | undefined> {
  if (view.audience !== undefined) return undefined;
  const [first = timestamp, last = timestamp] = [timestamp, insteadOf?.timestamp ?? timestamp].sort();
  const query = { url, matchType: "exact", fields: "timestamp", limit: CANDIDATES } as const;
  const [before, after] = await Promise.all([
    allCaptures(view, { ...query, to: first, sort: "reverse" }, signal),
    allCaptures(view, { ...query, from: last }, signal),
  ]);
  return {
    previous: before.find((other) => other.timestamp < first)?.timestamp,
    next: after.find((other) => other.timestamp > last)?.timestamp,
  };
}
