/**
 * Removes a file from the archive: writes a marker on the volume, then the journal line, then updates the catalog and
 * deletes the content. After an interruption, either nothing has changed or the next start completes it from the line
 * and the marker.
 */

import type { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { Withdrawal } from "../catalog/journal.ts";
import type { BlobStore } from "../storage/blob-store.ts";

export interface WithdrawalDeps {
  readonly blobs: Pick<BlobStore, "markUnsettled">;
  readonly index: Pick<CaptureIndex, "read" | "withdraw">;
  /** Called after each withdrawal. */
  readonly withdrawn: (collection: string, isReplaced: boolean) => void;
  /** Called when a file could be neither kept nor deleted; the next start resolves it. */
  readonly onCleanupFailed: (hash: string, error: unknown) => void;
  readonly now: () => Date;
}

/**
 * @param line - without it, the call only erases bytes that an interrupted one has left
 * @returns false, and does nothing, if `isHeld` is out of date
 */
export type WithdrawFile = (
  file: { readonly collection: string; readonly hash: string; readonly isHeld: boolean },
  line: Withdrawal | undefined,
) => Promise<boolean>;

export async function withdrawFile(
  deps: WithdrawalDeps,
  locks: Semaphore,
  ...[{ collection, hash, isHeld }, line]: Parameters<WithdrawFile>
): Promise<boolean> {
  using _held = await locks.acquire(hash);
  const { index } = deps;
  if (((await index.read("blob", { collection, hash })) !== undefined) !== isHeld) return false;
  const note = await deps.blobs.markUnsettled(hash);
  const leave = async (): Promise<void> =>
    (await index.read("holds", hash)) ? note.settle() : note.discard({ named: true });
  try {
    if (line !== undefined) await index.withdraw({ withdrawal: line, journalEnd: undefined, isUnknown: true });
  } catch (error) {
    await leave().catch((failure: unknown) => deps.onCleanupFailed(hash, failure));
    throw error;
  }
  deps.withdrawn(collection, line?.cause === "replaced");
  await leave();
  return true;
}
