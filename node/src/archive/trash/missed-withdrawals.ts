/**
 * Finds what was withdrawn from the archive's other collections while one was in the trash or erased, so that nobody could
 * withdraw it there too. Mirrors do not count: their owners do not decide about other collections.
 */

import type { AddressInTime } from "../../contract/address-in-time.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { CaptureReader } from "../catalog/stored-capture.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { EditService } from "../edits/edits.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { BeginsWith } from "../withdrawals/file-prefixes.ts";
import { isFreed } from "../withdrawals/freed-copies.ts";
import { hiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { showsAny } from "../withdrawals/hidden-preview.ts";
import { knownVersions } from "../withdrawals/known-versions.ts";
import { latestVersions, shorterVersionsIn } from "../withdrawals/replacements.ts";
import type { WithdrawnPage, WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";

export interface MissedParts {
  readonly index: Pick<CaptureIndex, "read"> & CaptureReader;
  readonly ingest: Pick<IngestService, "withdrawnFiles">;
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  readonly beginsWith: BeginsWith;
  readonly collectionList: Pick<CollectionList, "withTrashed">;
  readonly withdrawnPages: Pick<WithdrawnPages, "of" | "hiddenIn">;
}

export interface DeletedCollection {
  readonly name: string;
  /** RFC 3339. */
  readonly deletedAt: string;
}

const othersThan = ({ collectionList }: MissedParts, { name }: DeletedCollection): readonly string[] =>
  collectionList.withTrashed().flatMap((one) => (one.mirror === undefined && one.name !== name ? one.name : []));

const isMissed = (withdrawnAt: string, { deletedAt }: DeletedCollection): boolean =>
  Date.parse(withdrawnAt) >= Date.parse(deletedAt);

/** See `WithdrawalService`. */
export async function hadPage(
  index: Pick<CaptureIndex, "read">,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
): Promise<boolean> {
  const asked = hiddenCaptures(page).map((range) => index.read("hadCapture", { collection, ...range }, signal));
  return (await Promise.all(asked)).includes(true);
}

/** Those of which the collection would show a capture, also from files that it gets back from other archives. */
export async function* missedPages(
  parts: MissedParts,
  deleted: DeletedCollection,
  signal: AbortSignal,
): AsyncGenerator<WithdrawnPage, void> {
  const { index, withdrawnPages } = parts;
  const collection = deleted.name;
  for (const page of othersThan(parts, deleted).flatMap((name) => withdrawnPages.of(name))) {
    if (!isMissed(page.withdrawnAt, deleted) || withdrawnPages.of(collection).some(({ id }) => id === page.id))
      continue;
    const before = [withdrawnPages.hiddenIn(collection) ?? []].flat();
    const ranges = hiddenCaptures(page);
    const had = await hadPage(index, collection, page, signal);
    if (had || (await showsAny(index, { collection, ranges, before }, signal))) yield page;
  }
}

/** @param files - of the collection */
export async function missedFiles<F extends { readonly hash: string }>(
  parts: MissedParts,
  deleted: DeletedCollection,
  files: readonly F[],
  signal: AbortSignal,
): Promise<readonly F[]> {
  const { index, edits, ingest } = parts;
  const others = new Set(othersThan(parts, deleted));
  const shorterThan = shorterVersionsIn(await knownVersions(parts, deleted.name));
  const contentsOf = ({ hash }: F): readonly string[] => [hash, ...shorterThan(hash)];
  const asked = files.flatMap(contentsOf).map((file) => ({ urlkey: "", file }));
  const missed = new Set<string>();
  for (const { collection, hash } of await index.read("withdrawnAmong", asked, signal)) {
    if (!others.has(collection)) continue;
    // A replacement is no takedown, unless the longer file was taken down.
    const replacements = await ingest.withdrawnFiles.replacementsIn(collection);
    const file = { collection, hash: latestVersions(replacements, [hash]).get(hash) ?? hash };
    const withdrawn = await index.read("withdrawn", file, signal);
    if (withdrawn === undefined || !isMissed(withdrawn.withdrawnAt, deleted)) continue;
    if ((await isFreed(edits, file)) !== true) missed.add(hash);
  }
  const found: F[] = [];
  for (const file of files) {
    const starts = contentsOf(file).filter((hash) => missed.has(hash));
    if (await mayBeginWithAny(parts, file.hash, starts)) found.push(file);
  }
  return found;
}

async function mayBeginWithAny({ beginsWith }: MissedParts, hash: string, starts: readonly string[]): Promise<boolean> {
  for (const start of starts) if (start === hash || (await beginsWith(hash, start)) !== false) return true;
  return false;
}
