/**
 * Chooses which captures of a search document are shown. These captures have the same extracted text, but their payloads
 * (response bodies) can differ, for example in markup. The lists that callers pass are ordered oldest first. Pure.
 */
import type { DateOrder } from "../../protocol/search-messages.ts";

export interface TextCapture {
  /** The time of the capture, as the number YYYYMMDDhhmmss. */
  readonly timestamp: number;
  readonly digest: string;
  readonly isRevisit: boolean;
}

/**
 * Leaves out the captures that a rule hides. A revisit is also left out if all its originals (the full captures with its
 * digest) are hidden, even if a visible capture with another digest has the same text. A revisit of another URL has no
 * original in the list, so only its own time is tested.
 *
 * @param isHidden - whether a rule hides the captures of this time. It must ignore embargoes and the period that the query
 *   asks for, because an original that only these leave out does not hide its revisits
 */
export function withoutHidden<C extends TextCapture>(captures: readonly C[], isHidden: (time: number) => boolean): C[] {
  const hasShownHolder = new Map<string, boolean>();
  for (const { timestamp, digest, isRevisit } of captures) {
    if (!isRevisit) hasShownHolder.set(digest, hasShownHolder.get(digest) === true || !isHidden(timestamp));
  }
  return captures.filter(({ timestamp, digest }) => !isHidden(timestamp) && hasShownHolder.get(digest) !== false);
}

/** Sorts captures by time, newest or oldest first. Within one second, a full capture comes before a revisit. */
function inOrder(order: DateOrder): (a: TextCapture, b: TextCapture) => number {
  const sign = order === "newest" ? -1 : 1;
  return (a, b) =>
    sign * (a.timestamp - b.timestamp) ||
    Number(a.isRevisit) - Number(b.isRevisit) ||
    Number(a.digest > b.digest) - Number(a.digest < b.digest);
}

/** The capture to which a search hit links: the newest of `captures`, or the oldest if that is the `order`. */
export function captureFor<C extends TextCapture>(captures: readonly C[], order: DateOrder = "newest"): C | undefined {
  return captures.toSorted(inOrder(order))[0];
}

/** Sorts the captures newest or oldest first, as `order` says, and keeps only the first one with each content digest. */
export function onePerPayload<C extends TextCapture>(captures: readonly C[], order: DateOrder = "newest"): C[] {
  const digests = new Set<string>();
  return captures.toSorted(inOrder(order)).filter(({ digest }) => !digests.has(digest) && digests.add(digest));
}
