/**
 * Keeps the addresses in restricted pages from Memento and CDX archives. The requests of a page do not say which page
 * sent them. So such a page is moved out of the view of all archives, into one that never asks those archives.
 */

import type { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS } from "../../archive/caller.ts";
import type { ViewReader } from "../../archive/reader.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { ALL_ARCHIVES, PEER_ARCHIVES } from "../../contract/collections/replay-path.ts";
import { allCaptures } from "../../model/captures/listed-captures.ts";

/**
 * The view that is offered for an address that this one lacks. The address may come from a link in a restricted page.
 *
 * @returns `undefined` if there is none
 */
export function widerView(view: ViewReader): string | undefined {
  if (view.name === ALL_ARCHIVES || view.name === PEER_ARCHIVES) return undefined;
  return view.isPublic ? ALL_ARCHIVES : PEER_ARCHIVES;
}

/**
 * Whether the rewritten pages of a view must be kept from requesting other views. They have an opaque origin, so their
 * requests have no `Referer` and look like those of public pages.
 */
export function isConfined(view: ViewReader): boolean {
  const mayBeRestricted = view.name === PEER_ARCHIVES || (!view.mayAskOtherArchives && !view.isPublic);
  return mayBeRestricted && view.reader.hasOtherArchives;
}

/** Whether the page must be shown in the view `PEER_ARCHIVES` instead. */
export async function needsPeerView(
  view: ViewReader,
  { url, timestamp, heldBy }: Pick<RawCapture, "url" | "timestamp" | "heldBy">,
  access: Pick<AccessPolicy, "isReadable">,
  signal: AbortSignal,
): Promise<boolean> {
  const others = view.otherArchives();
  if (others.length === 0 || others.some(({ id }) => id === heldBy)) return false;
  // A peer may show it to members only.
  if (heldBy !== undefined) return view.audience === "member";
  const collections = view.collections.filter((name) => !access.isReadable(ANONYMOUS, name));
  if (collections.length === 0) return false;
  const query = { url, matchType: "exact", from: timestamp, to: timestamp, fields: "timestamp", limit: "1" } as const;
  // Only a capture that is known to be public stays: the key of a response to a form differs from that of its URL.
  const open = view.collections.filter((name) => !collections.includes(name));
  const [restricted, shown] = await Promise.all(
    [collections, open].map((names) => allCaptures(view.only(names), query, signal)),
  );
  return restricted?.length !== 0 || shown?.length === 0;
}
