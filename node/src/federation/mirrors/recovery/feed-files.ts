/** Compares the feed of one of this archive's collections with the files here. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { type FileWithdrawal, filesIn } from "../../../protocol/collection-feed.ts";
import { RecordError } from "../records/errors.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { type MergedFiles, mergeFiles } from "./record-history.ts";

/** Yields one list for each block, without the files that the feed withdraws or replaces. @throws {RecordError} */
export async function* absentFiles(
  {
    store,
    services,
  }: { readonly store: RecordStore; readonly services: Pick<ArchiveServices, "holdings" | "history"> },
  collection: string,
  feed: FeedState,
  signal: AbortSignal,
  firstBlock = 0,
): AsyncGenerator<readonly KnownFile[], void> {
  for (const hash of feed.chain.slice(firstBlock)) {
    const block = await store.block(ownRef(collection), hash, signal);
    if (block === undefined) throw new RecordError("RECORD_INVALID", { reason: "a block of its feed is not stored" });
    const files = filesIn(block);
    const held = await services.holdings.heldOf(collection, files, signal);
    const absent = files.filter((file) => !held.has(file) && !feed.isGone(file));
    yield [...(await services.history.states(collection, absent, signal)).values()].filter(({ isHeld }) => !isHeld);
  }
}

export const fileChanges = (feed: FeedState, withdrawn: boolean): readonly FileWithdrawal[] =>
  feed.changes().flatMap((one) => (one.type === "file-withdrawal" && one.withdrawn === withdrawn ? one : []));

export async function mergedFiles(
  { history }: Pick<ArchiveServices, "history">,
  collection: string,
  changes: readonly FileWithdrawal[],
  signal: AbortSignal,
): Promise<MergedFiles> {
  const ours = await history.states(
    collection,
    changes.map(({ file }) => file),
    signal,
  );
  return mergeFiles(collection, [...ours.values()], changes);
}
