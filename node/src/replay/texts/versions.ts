/** Decides which captures of a page are compared, and which of them have the same content. Pure. */

import { hash } from "node:crypto";
import { isError } from "../../archive/captures/capture-choice.ts";
import type { StatusChange, WantedText } from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import { localView, type View } from "../../archive/services/view.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";
import { EMPTY_DIGEST } from "../raw-capture.ts";

export const isRevisit = ({ mime }: ListedCapture): boolean => mime === "warc/revisit";

/** They depend on the request or on a proxy, and say the same about the page as 200. */
const LIKE_OK: ReadonlySet<number> = new Set([203, 206, 304]);

export function statusChangeOf(before: number | undefined, after: number | undefined): StatusChange | undefined {
  if (before === undefined || after === undefined) return undefined;
  const meaning = (status: number): number => (LIKE_OK.has(status) ? 200 : status);
  return meaning(before) === meaning(after) ? undefined : { before, after };
}

/** One capture for each second, as in replay: from this archive if it has one. */
export function comparedCaptures(listed: readonly ListedCapture[]): readonly ListedCapture[] {
  const bySecond = new Map<string, ListedCapture>();
  for (const capture of listed.filter((one) => !isRedirect(one))) {
    const known = bySecond.get(capture.timestamp);
    const isBetter = known === undefined || (known.heldBy !== undefined && capture.heldBy === undefined);
    bySecond.set(capture.timestamp, isBetter ? capture : withSibling(known, capture));
  }
  return [...bySecond.values()];
}

/**
 * Replay decides which of two captures of one second is read. A digest of both keeps that text from being taken for the text
 * of another second, and from staying in the cache when one of the two is withdrawn.
 */
export function withSibling<T extends Pick<ListedCapture, "collection" | "digest" | "heldBy" | "status">>(
  known: T,
  other: T,
): T {
  const isSibling = known.collection === other.collection && known.heldBy === other.heldBy;
  if (!isSibling) return known;
  // Replay shows the page rather than a failed attempt.
  const shown = isError(known) && !isError(other) ? { ...known, status: other.status } : known;
  if (digestKey(known.digest) === digestKey(other.digest)) return shown;
  return { ...shown, digest: hash("sha256", `${known.digest} ${other.digest}`) };
}

/**
 * For each capture, the one that is read in its place: the first with the same digest, if possible not a revisit. A digest
 * is only a claim, so it counts within one collection of one archive.
 */
export function sourcesOf(captures: readonly ListedCapture[]): readonly ListedCapture[] {
  const keys = captures.map(contentKey);
  const sources = new Map<string, ListedCapture>();
  for (const [at, capture] of captures.entries()) {
    const key = keys[at] ?? "";
    const known = sources.get(key);
    if (known === undefined || (isRevisit(known) && !isRevisit(capture))) sources.set(key, capture);
  }
  return captures.map((capture, at) => sources.get(keys[at] ?? "") ?? capture);
}

function contentKey({ heldBy = "", collection, digest, timestamp }: ListedCapture): string {
  const key = digestKey(digest);
  return key.length < 2 || key === EMPTY_DIGEST ? timestamp : `${heldBy} ${collection} ${key}`;
}

/** Narrows a view to where a listed capture is, so that no other archive is asked for a local one. */
export function viewOfCapture(view: View, { collection, heldBy }: WantedText): View {
  if (collection === undefined || view.otherArchives === "named") return view;
  if (heldBy === undefined && view.collections.includes(collection)) return localView(collection);
  const { otherArchives: _otherArchives, ...ofPeers } = view;
  return ofPeers;
}
