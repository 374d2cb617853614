/**
 * Finds what was withdrawn from the archive's other collections while one was in the trash, where nobody could withdraw it
 * too. Mirrors do not count: their owners do not decide about other collections.
 */
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { CaptureReader } from "../catalog/stored-capture.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { EditService } from "../edits/edits.ts";
import { isFreed } from "../withdrawals/freed-copies.ts";
import { hiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { showsAny } from "../withdrawals/hidden-preview.ts";
import type { WithdrawnPage, WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";

export interface MissedParts {
  readonly index: Pick<CaptureIndex, "read"> & CaptureReader;
  readonly edits: Pick<EditService, "get" | "write">;
  readonly collectionList: Pick<CollectionList, "withTrashed">;
  readonly withdrawnPages: Pick<WithdrawnPages, "of" | "hiddenIn">;
}

interface Trashed {
  readonly name: string;
  readonly deletedAt: string;
}

const othersThan = ({ collectionList }: MissedParts, { name }: Trashed): readonly string[] =>
  collectionList.withTrashed().flatMap((one) => (one.mirror === undefined && one.name !== name ? one.name : []));

const isMissed = (withdrawnAt: string, { deletedAt }: Trashed): boolean =>
  Date.parse(withdrawnAt) >= Date.parse(deletedAt);

/** Those of which the collection would show a capture. */
export async function* missedPages(
  parts: MissedParts,
  trashed: Trashed,
  signal: AbortSignal,
): AsyncGenerator<WithdrawnPage, void> {
  const { index, withdrawnPages } = parts;
  const collection = trashed.name;
  for (const page of othersThan(parts, trashed).flatMap((name) => withdrawnPages.of(name))) {
    if (!isMissed(page.withdrawnAt, trashed)) continue;
    const before = [withdrawnPages.hiddenIn(collection) ?? []].flat();
    if (await showsAny(index, { collection, ranges: hiddenCaptures(page), before }, signal)) yield page;
  }
}

/** @param files - of the collection */
export async function missedFiles(
  parts: MissedParts,
  trashed: Trashed,
  files: readonly CatalogBlob[],
  signal: AbortSignal,
): Promise<readonly CatalogBlob[]> {
  const { index, edits } = parts;
  const others = new Set(othersThan(parts, trashed));
  const asked = files.map(({ hash }) => ({ urlkey: "", file: hash }));
  const missed = new Set<string>();
  for (const { collection, hash } of await index.read("withdrawnAmong", asked, signal)) {
    const withdrawn = others.has(collection) ? await index.read("withdrawn", { collection, hash }, signal) : undefined;
    if (withdrawn === undefined || !isMissed(withdrawn.withdrawnAt, trashed)) continue;
    if ((await isFreed(edits, { collection, hash })) !== true) missed.add(hash);
  }
  return files.filter(({ hash }) => missed.has(hash));
}
