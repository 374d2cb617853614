/**
 * Finds what was taken down in the archive's other collections while one was in the trash or erased, so that nobody could
 * withdraw it there too. Mirrors do not count: their owners do not decide about other collections.
 */

import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { EditService } from "../edits/edits.ts";
import type { FileHistory } from "../history/file-history.ts";
import { type Decision, type Growth, historyOf, mergeHistory, subjectKey } from "../history/merge.ts";
import { outcomesOf } from "../history/merge-outcome.ts";
import { mergePages } from "../history/merge-pages.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { BeginsWith } from "../withdrawals/file-prefixes.ts";
import { hiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { showsAny, variantsOf } from "../withdrawals/hidden-preview.ts";
import { knownVersions } from "../withdrawals/known-versions.ts";
import { latestVersions, shorterVersionsIn } from "../withdrawals/replacements.ts";
import type { WithdrawnPage, WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";

export interface MissedParts {
  readonly index: Pick<CaptureIndex, "read" | "scan">;
  readonly ingest: Pick<IngestService, "withdrawnFiles">;
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  readonly history: Pick<FileHistory, "state" | "everywhere">;
  readonly beginsWith: BeginsWith;
  readonly collectionList: Pick<CollectionList, "asIfRecovered">;
  readonly withdrawnPages: Pick<WithdrawnPages, "of" | "hiddenIn">;
}

export interface DeletedCollection {
  readonly name: string;
  /** RFC 3339. */
  readonly deletedAt: string;
  /** The archive knows some of its files only from a record, and so neither their pages nor when they went. */
  readonly isRebuilt?: boolean;
}

const othersThan = ({ collectionList }: MissedParts, { name }: DeletedCollection): readonly string[] =>
  collectionList.asIfRecovered().flatMap((one) => (one.mirror === undefined && one.name !== name ? one.name : []));

/** A rebuilt archive knows only when it learnt of the deletion, so any takedown may have come after it. */
const isMissed = (withdrawnAt: string, { deletedAt, isRebuilt }: DeletedCollection): boolean =>
  isRebuilt === true || Date.parse(withdrawnAt) >= Date.parse(deletedAt);

/** See `WithdrawalService`. */
export async function hadPage(
  index: Pick<CaptureIndex, "read">,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
): Promise<boolean> {
  const ranges = hiddenCaptures(page);
  const variants = await variantsOf(index, { collection, ranges, withFormer: true }, signal);
  const asked = [...ranges, ...variants].map((range) => index.read("hadCapture", { collection, ...range }, signal));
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
  const idsOf = (pages: readonly WithdrawnPage[]) => pages.map(({ id }) => id);
  const missed = othersThan(parts, deleted)
    .flatMap((name) => withdrawnPages.of(name))
    .filter(({ withdrawnAt }) => isMissed(withdrawnAt, deleted));
  const added = new Set(mergePages(collection, idsOf(withdrawnPages.of(collection)), idsOf(missed)));
  for (const page of missed) {
    if (!added.delete(page.id)) continue;
    const before = [withdrawnPages.hiddenIn(collection) ?? []].flat();
    const ranges = hiddenCaptures(page);
    const had = deleted.isRebuilt === true || (await hadPage(index, collection, page, signal));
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
  const collection = deleted.name;
  const shorterThan = shorterVersionsIn(await knownVersions(parts, collection));
  const takedowns = await missedTakedowns(
    parts,
    deleted,
    files.flatMap(({ hash }) => [hash, ...shorterThan(hash)]),
    signal,
  );
  const growths: Growth[] = [];
  for (const { hash: longer } of files) {
    for (const hash of shorterThan(longer).filter((one) => takedowns.has(one)))
      if ((await parts.beginsWith(longer, hash)) !== false) growths.push({ collection, hash, longer });
  }
  const returning = files.map(({ hash }) => ({ type: "readmitted", collection, hash, at: deleted.deletedAt }) as const);
  const outcomes = outcomesOf(mergeHistory(historyOf(returning, growths), historyOf(takedowns.values())));
  return files.filter(({ hash }) => outcomes.has(subjectKey({ collection, hash })));
}

/** By hash, as if they had been made in the deleted collection. Other causes concern only their own collection. */
async function missedTakedowns(
  parts: MissedParts,
  deleted: DeletedCollection,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Decision>> {
  const { history, ingest } = parts;
  const others = new Set(othersThan(parts, deleted));
  const takedowns = new Map<string, Decision>();
  for (const { collection, hash, mayCopyElsewhere } of await history.everywhere(hashes, signal)) {
    if (mayCopyElsewhere || !others.has(collection)) continue;
    // A replaced file went when its latest version was taken down.
    const latest = latestVersions(await ingest.withdrawnFiles.replacementsIn(collection), [hash]).get(hash) ?? hash;
    const { withdrawal } = await history.state({ collection, hash: latest }, signal);
    if (withdrawal && isMissed(withdrawal.at, deleted))
      takedowns.set(hash, { ...withdrawal, collection: deleted.name, hash });
  }
  return takedowns;
}
