/**
 * Removes a file from the archive: writes a marker on the volume, then the journal line, then updates the catalog and
 * deletes the content. After an interruption, either nothing has changed or the next start completes it from the line
 * and the marker.
 */

import { wholeSeconds } from "../../contract/whole-seconds.ts";
import type { Semaphore } from "../../platform/limits/semaphore.ts";
import type { WithdrawnFile } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { WithdrawOptions } from "../services/withdrawal-service.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import type { WithdrawnFiles } from "./withdrawn-files.ts";

export interface WithdrawalDeps {
  readonly blobs: Pick<BlobStore, "markUnsettled">;
  readonly index: Pick<CaptureIndex, "read" | "withdraw">;
  /** Called after each withdrawal. */
  readonly withdrawn: (collection: string) => void;
  /** Called when a file could be neither kept nor deleted; the next start resolves it. */
  readonly onCleanupFailed: (hash: string, error: unknown) => void;
  readonly now: () => Date;
}

/**
 * A retry completes an interrupted call.
 *
 * @returns the withdrawal; `undefined` when the collection never held the file
 */
export async function withdrawFile(
  deps: WithdrawalDeps & { readonly withdrawnFiles: WithdrawnFiles },
  locks: Semaphore,
  file: { readonly collection: string; readonly hash: string },
  { evenIfUnknown = false, unlessHeld = false, isRenewed = false, replacedBy }: WithdrawOptions = {},
): Promise<WithdrawnFile | undefined> {
  const { collection, hash } = file;
  using _held = await locks.acquire(hash);
  const { index, withdrawnFiles } = deps;
  const stored = await index.read("blob", file);
  if (stored !== undefined && unlessHeld) return undefined;
  const isKnown = stored ?? (await index.read("withdrawn", file));
  if (isKnown === undefined && !evenIfUnknown) return undefined;
  if (stored !== undefined) withdrawnFiles.note(stored);
  const isRepeated = stored === undefined && isKnown !== undefined;
  // The takedown of a file that was only replaced needs a line of its own.
  const needsLine =
    isRepeated &&
    replacedBy === undefined &&
    (isRenewed || (await withdrawnFiles.replacementsIn(collection)).has(hash));
  const note = await deps.blobs.markUnsettled(hash);
  const leave = async (): Promise<void> =>
    (await index.read("holds", hash)) ? note.settle() : note.discard({ named: true });
  try {
    const withdrawnAt = wholeSeconds(deps.now());
    await index.withdraw({
      withdrawal: { collection, hash, ...(replacedBy && { replacedBy }), withdrawnAt },
      journalEnd: undefined,
      isUnknown: isKnown === undefined || needsLine,
    });
  } catch (error) {
    await leave().catch((failure: unknown) => deps.onCleanupFailed(hash, failure));
    throw error;
  }
  deps.withdrawn(file.collection);
  await leave();
  return await index.read("withdrawn", file);
}
