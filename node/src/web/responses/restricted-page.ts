/**
 * Keeps the addresses in restricted pages from Memento and CDX archives. The requests of a page do not say which page
 * sent them. So such a page is moved out of the view of all archives, into one that never asks those archives.
 */
import type { AccessPolicy } from "../../archive/access.ts";
import { ANONYMOUS } from "../../archive/caller.ts";
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type { RawCapture, SharedCaptureService } from "../../archive/services/raw-capture-service.ts";
import type { View } from "../../archive/services/view.ts";
import { ALL_ARCHIVES, PEER_ARCHIVES } from "../../contract/replay-path.ts";
import { allCaptures } from "./listed-captures.ts";

interface Services {
  readonly access: AccessPolicy;
  readonly cdx: CdxService;
  readonly captures: Pick<SharedCaptureService, "otherArchives">;
}

/**
 * The view that is offered for an address that this one lacks. The address may come from a link in a restricted page.
 *
 * @returns `undefined` if there is none
 */
export function widerView(view: View, access: Pick<AccessPolicy, "isPublic">): string | undefined {
  if (view.name === ALL_ARCHIVES || view.name === PEER_ARCHIVES) return undefined;
  return access.isPublic(view) ? ALL_ARCHIVES : PEER_ARCHIVES;
}

/**
 * Whether the rewritten pages of a view must be kept from requesting other views. They have an opaque origin, so their
 * requests have no `Referer` and look like those of public pages.
 */
export function isConfined(view: View, { access, captures }: Omit<Services, "cdx">): boolean {
  const mayBeRestricted = view.name === PEER_ARCHIVES || (view.otherArchives === undefined && !access.isPublic(view));
  return mayBeRestricted && (captures.otherArchives?.(access.view(ANONYMOUS, ALL_ARCHIVES)).length ?? 0) > 0;
}

/** Whether the page must be shown in the view `PEER_ARCHIVES` instead. */
export async function needsPeerView(
  view: View,
  { url, timestamp, heldBy }: Pick<RawCapture, "url" | "timestamp" | "heldBy">,
  { access, cdx, captures }: Services,
  signal: AbortSignal,
): Promise<boolean> {
  const others = captures.otherArchives?.(view) ?? [];
  if (others.length === 0 || others.some(({ id }) => id === heldBy)) return false;
  // A peer may show it to members only.
  if (heldBy !== undefined) return view.audience === "member";
  const collections = view.collections.filter((name) => !access.isReadable(ANONYMOUS, name));
  if (collections.length === 0) return false;
  const query = { url, matchType: "exact", from: timestamp, to: timestamp, fields: "timestamp", limit: "1" } as const;
  // Only a capture that is known to be public stays: the key of a response to a form differs from that of its URL.
  const open = view.collections.filter((name) => !collections.includes(name));
  const [restricted, shown] = await Promise.all(
    [collections, open].map((names) =>
      allCaptures(cdx, { name: view.name, collections: names, audience: undefined }, query, signal),
    ),
  );
  return restricted?.length !== 0 || shown?.length === 0;
}
