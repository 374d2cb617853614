/**
 * Decides which captures of a document (one indexed text of a page) a query may show. Captures with the same text can have
 * different response bodies. A revisit is hidden if all captures that contain its particular body are hidden. Pure.
 */
import { withoutHidden } from "../query/shown-captures.ts";
import { type Capture, parseCapture, type StoredDocument } from "./documents.ts";
import { type Bounds, hiddenTimes, visibleTimes } from "./filters.ts";

/** The fields to request from OpenSearch with each hit, as doc values, so that {@link shownCaptures} can be called. */
export const CAPTURE_FIELDS = ["collection", "keys", "times", "digest", "captures"] as const;

export interface CaptureFields {
  readonly collection: readonly [string];
  readonly keys: readonly string[];
  /** The times of the captures that have this text, each as the number YYYYMMDDhhmmss, in ascending order. */
  readonly times: readonly number[];
  readonly digest: readonly [string];
  /**
   * One string for each capture, oldest first, with its time, its payload digest and whether it is a revisit
   * (`parseCapture`). Absent if all captures have the same payload; `times` and `digest` then describe them.
   */
  readonly captures?: readonly string[];
}

/** The captures of a hit that the query may show, oldest first. */
export function shownCaptures({ collection, keys, times, digest, captures }: CaptureFields, bounds: Bounds) {
  const all =
    captures?.map(parseCapture) ?? times.map((timestamp) => ({ timestamp, digest: digest[0], isRevisit: false }));
  return shownOf(all, { collection: collection[0], keys }, bounds);
}

/**
 * Returns the captures of a document that the query may show, oldest first. Unlike `shownCaptures`, which needs only a few
 * fields of a hit, this takes the stored document from OpenSearch, with its list of captures (`sightings`).
 */
export function shownSightings(
  document: Pick<StoredDocument, "collection" | "keys" | "digest" | "sightings">,
  bounds: Bounds,
) {
  const all = document.sightings.map((sighting) => ({ digest: document.digest, isRevisit: false, ...sighting }));
  return shownOf(all, document, bounds);
}

/** @param captures - all captures of one indexed text, oldest first. Hidden ones must be included, as they can hide revisits */
function shownOf<C extends Capture>(
  captures: readonly C[],
  page: Parameters<typeof visibleTimes>[1],
  bounds: Bounds,
): readonly C[] {
  const isVisible = visibleTimes(bounds, page);
  return withoutHidden(captures, hiddenTimes(bounds, page)).filter(({ timestamp }) => isVisible(timestamp));
}
