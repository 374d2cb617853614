/**
 * Decides which captures of a document a query may show. The captures of one document can have different payloads, and
 * a revisit is hidden with its own payload. Pure.
 */
import { withoutHidden } from "../query/shown-captures.ts";
import { type Capture, parseCapture, type StoredDocument } from "./documents.ts";
import { type Bounds, hiddenTimes, visibleTimes } from "./filters.ts";

/** The doc values that {@link shownCaptures} needs. */
export const CAPTURE_FIELDS = ["collection", "keys", "times", "digest", "captures"] as const;

export interface CaptureFields {
  readonly collection: readonly [string];
  readonly keys: readonly string[];
  /** Ascending. */
  readonly times: readonly number[];
  readonly digest: readonly [string];
  /** Oldest first. Absent if all captures have the same payload. */
  readonly captures?: readonly string[];
}

/** The captures of a hit that the query may show, oldest first. */
export function shownCaptures({ collection, keys, times, digest, captures }: CaptureFields, bounds: Bounds) {
  const all =
    captures?.map(parseCapture) ?? times.map((timestamp) => ({ timestamp, digest: digest[0], isRevisit: false }));
  return shownOf(all, { collection: collection[0], keys }, bounds);
}

/** Like `shownCaptures`, for a document that was read whole. */
export function shownSightings(
  document: Pick<StoredDocument, "collection" | "keys" | "digest" | "sightings">,
  bounds: Bounds,
) {
  const all = document.sightings.map((sighting) => ({ digest: document.digest, isRevisit: false, ...sighting }));
  return shownOf(all, document, bounds);
}

/** @param captures - all of a document, oldest first */
function shownOf<C extends Capture>(
  captures: readonly C[],
  page: Parameters<typeof visibleTimes>[1],
  bounds: Bounds,
): readonly C[] {
  const isVisible = visibleTimes(bounds, page);
  return withoutHidden(captures, hiddenTimes(bounds, page)).filter(({ timestamp }) => isVisible(timestamp));
}
