/** Lets the withdrawn pages of a file follow it into another collection. */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import { hiddenCaptures } from "./hidden-captures.ts";
import type { WithdrawnPages } from "./withdrawn-pages.ts";

interface MovedFileParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly withdrawnPages: Pick<WithdrawnPages, "collections" | "of" | "carry">;
}

/** Call it before the file is listed. Copies from peers follow their owner instead. @throws {StorageError} */
export async function carryWithdrawals(
  { index, withdrawnPages }: MovedFileParts,
  { collection: to, hash, origin }: Pick<JournalEntry, "collection" | "hash" | "origin">,
): Promise<void> {
  if (origin?.kind !== "upload" && origin?.kind !== "source") return;
  const others = withdrawnPages.collections.flatMap((collection) => (collection === to ? [] : { collection, hash }));
  if (others.length === 0) return;
  const states = await index.read("fileStates", others);
  for (const { collection } of states.filter(({ isHeld, cause }) => isHeld || cause !== undefined)) {
    for (const page of withdrawnPages.of(collection)) {
      const files = await index.read("filesEverWith", { collection, ranges: hiddenCaptures(page) });
      if (files.includes(hash)) await withdrawnPages.carry(to, page, page.author);
    }
  }
}
