/** Finds the files that the feed of one of this archive's collections lists, and that are not here. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { isFreed } from "../../../archive/withdrawals/freed-copies.ts";
import { filesIn } from "../../../protocol/collection-feed.ts";
import { RecordError } from "../records/errors.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";

/** Yields one list for each block, without the files that the feed withdraws or replaces. @throws {RecordError} */
export async function* absentFiles(
  { store, services }: { readonly store: RecordStore; readonly services: Pick<ArchiveServices, "holdings"> },
  collection: string,
  feed: FeedState,
  signal: AbortSignal,
  firstBlock = 0,
): AsyncGenerator<readonly string[], void> {
  for (const hash of feed.chain.slice(firstBlock)) {
    const block = await store.block(ownRef(collection), hash, signal);
    if (block === undefined) throw new RecordError("RECORD_INVALID", { reason: "a block of its feed is not stored" });
    const files = filesIn(block);
    const held = await services.holdings.heldOf(collection, files, signal);
    yield files.filter((file) => !held.has(file) && !feed.isGone(file));
  }
}

/** The files whose withdrawal the feed has ended, and that are erased here. Withdrawing them again could erase the last copies. */
export async function disputedFiles(
  { holdings, edits, trash }: Pick<ArchiveServices, "holdings" | "edits" | "trash">,
  collection: string,
  feed: FeedState,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const ended = feed.changes().flatMap((one) => (one.type === "file-withdrawal" && !one.withdrawn ? one.file : []));
  const disputed: string[] = [];
  for (const hash of ended.length === 0 ? [] : await holdings.withdrawnOf(collection, ended, signal)) {
    const file = { collection, hash };
    if ((await isFreed(edits, file)) !== true && (await trash.file(file)) === undefined) disputed.push(hash);
  }
  return disputed;
}
