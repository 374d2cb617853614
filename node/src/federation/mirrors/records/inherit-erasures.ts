/** Gives a collection of this archive the erasures in a feed, so that they stay erasures. They wait for a confirmation. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { withdrawalId } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { rewriteIn } from "../../../protocol/collection-feed.ts";
import type { FeedState } from "./feed-state.ts";

/** Call it when the feed's pages are withdrawn here. It can be repeated. @param takenDownAt - the latest possible time */
export async function inheritErasures(
  { erasureStore, withdrawnPages }: Pick<ArchiveServices, "erasureStore" | "withdrawnPages">,
  collection: string,
  feed: FeedState,
  takenDownAt: string,
): Promise<void> {
  const erased = new Set<string>();
  for (const change of feed.changes()) {
    if (change.type === "page-withdrawal" && change.withdrawn && change.erased === true)
      erased.add(withdrawalId(change));
    const rewrite = change.type === "file-withdrawal" && change.withdrawn && rewriteIn(change);
    if (!rewrite || erasureStore.rewriteOf({ collection, hash: change.file }) !== undefined) continue;
    const { copy, records, pages: erasures } = rewrite;
    const original = { collection, hash: change.file, takenDownAt };
    await erasureStore.saveRewrite({ ...original, ...(copy && { copy }), records, erasures, isReported: true });
  }
  for (const page of withdrawnPages.of(collection)) if (erased.has(page.id)) await erasureStore.inherit(page);
}
