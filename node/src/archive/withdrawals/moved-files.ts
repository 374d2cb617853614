/** Lets the withdrawn pages of a file follow it into another collection. */

import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import type { ErasureStore } from "../erasure/erasure-store.ts";
import type { FileName } from "../history/file-state.ts";
import { hiddenCaptures } from "./hidden-captures.ts";
import type { WithdrawnPage, WithdrawnPages } from "./withdrawn-pages.ts";

interface MovedFileParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly withdrawnPages: Pick<WithdrawnPages, "collections" | "of" | "carry">;
  readonly erasureStore: Pick<ErasureStore, "isActive" | "inherit" | "chainOf">;
}

/** Call it before the file is listed. Copies from peers follow their owner instead. @throws {StorageError} */
export async function carryWithdrawals(
  parts: MovedFileParts,
  { collection: to, hash, origin }: Pick<JournalEntry, "collection" | "hash" | "origin">,
): Promise<void> {
  const { index, withdrawnPages, erasureStore } = parts;
  if (origin?.kind !== "upload" && origin?.kind !== "source") return;
  const others = withdrawnPages.collections.flatMap((collection) => (collection === to ? [] : { collection, hash }));
  if (others.length === 0) return;
  const states = await index.read("fileStates", others);
  for (const { collection } of states.filter(({ isHeld, cause }) => isHeld || cause !== undefined)) {
    for await (const page of pagesIn(parts, { collection, hash })) {
      await withdrawnPages.carry(to, page, page.author);
      if (erasureStore.isActive(page)) await erasureStore.inherit({ ...page, collection: to });
    }
  }
}

async function* pagesIn(parts: MovedFileParts, { collection, hash }: FileName): AsyncGenerator<WithdrawnPage, void> {
  // After a restore or a rebuild, the catalog lacks the captures of an erased file.
  const erased = parts.erasureStore.chainOf({ collection, hash }).flatMap(({ erasures }) => erasures);
  for (const page of parts.withdrawnPages.of(collection)) {
    const files = await parts.index.read("filesEverWith", { collection, ranges: hiddenCaptures(page) });
    if (files.includes(hash) || erased.includes(page.id)) yield page;
  }
}
