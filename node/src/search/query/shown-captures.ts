/** Chooses among the captures of one text, which can have different payloads. Lists are ordered oldest first. Pure. */
import type { DateOrder } from "../../protocol/search-messages.ts";

export interface TextCapture {
  /** 14 digits as a number. */
  readonly timestamp: number;
  readonly digest: string;
  readonly isRevisit: boolean;
}

/**
 * Leaves out the hidden captures. A revisit is also hidden when all captures that hold its payload are, even if another
 * payload has the same text. That does not apply to a borrowed text, which has no such capture.
 *
 * @param isHidden - whether a rule hides this time. An embargo or a requested period must not count, because they hide no
 *   revisits
 */
export function withoutHidden<C extends TextCapture>(captures: readonly C[], isHidden: (time: number) => boolean): C[] {
  const hasShownHolder = new Map<string, boolean>();
  for (const { timestamp, digest, isRevisit } of captures) {
    if (!isRevisit) hasShownHolder.set(digest, hasShownHolder.get(digest) === true || !isHidden(timestamp));
  }
  return captures.filter(({ timestamp, digest }) => !isHidden(timestamp) && hasShownHolder.get(digest) !== false);
}

/** Within one second, a capture that holds its payload comes first. */
function inOrder(order: DateOrder): (a: TextCapture, b: TextCapture) => number {
  const sign = order === "newest" ? -1 : 1;
  return (a, b) =>
    sign * (a.timestamp - b.timestamp) ||
    Number(a.isRevisit) - Number(b.isRevisit) ||
    Number(a.digest > b.digest) - Number(a.digest < b.digest);
}

/** The capture that a hit opens. */
export function captureFor<C extends TextCapture>(captures: readonly C[], order: DateOrder = "newest"): C | undefined {
  return captures.toSorted(inOrder(order))[0];
}

/** The first capture of each payload, in the order. */
export function onePerPayload<C extends TextCapture>(captures: readonly C[], order: DateOrder = "newest"): C[] {
  const digests = new Set<string>();
  return captures.toSorted(inOrder(order)).filter(({ digest }) => !digests.has(digest) && digests.add(digest));
}
