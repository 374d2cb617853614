/** Counts the files that a target lacked, and that came from other sources while it could not fetch any. */
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { LocalCollection } from "./read-list.ts";
import type { TargetFiles } from "./target-files.ts";

/**
 * @param nowMs - epoch milliseconds. A file becomes due when it arrives
 * @throws {StorageError} the signal's reason
 */
export async function countArrived(
  files: Pick<TargetFiles, "due" | "done">,
  { holdings, collection }: LocalCollection,
  nowMs: number,
  signal: AbortSignal,
): Promise<void> {
  for (let after: DueItem | undefined; ;) {
    const items: readonly DueItem[] = await files.due({ nowMs, limit: SYNC_LIMITS.items, after });
    if (items.length === 0) return;
    const hashes = items.map(({ hash }) => hash);
    const held = await holdings.heldOf(collection, hashes, signal);
    const arrived = items.filter(({ hash }) => held.has(hash));
    if (arrived.length > 0) await files.done(arrived, []);
    after = items.at(-1);
  }
}
