/** Lists what was deleted from this archive's collections, and whether the trash, backups or holders have it. */

import type { BackedUp, BackedUpFile } from "../../../archive/trash-and-expiry/backup-source.ts";
import type { TrashItem } from "../../../archive/trash-and-expiry/trash.ts";
import type { Recoverable } from "../../../model/collections/restore-status.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef } from "../records/record-store.ts";
import { fileChanges, mergedFiles } from "./feed-files.ts";
import { ASK_MS, type DeletedContentParts, offersOf, searchBackups } from "./recovery-sources.ts";

const MAX_LISTED = 100;
/** How long the backups are searched for a list. */
const SEARCH_MS = 20_000;

type ListedFile = Recoverable["files"][number];

interface Sources {
  readonly isDeleted: boolean;
  readonly trash: readonly TrashItem[];
  readonly backedUp: BackedUp | undefined;
  /** The withdrawn files in the feed for holders. */
  readonly published: readonly ListedFile[];
}

const listed = ({ hash, filename, withdrawnAt }: BackedUpFile): ListedFile => ({
  hash,
  ...(filename && { filename }),
  ...(withdrawnAt && { withdrawnAt }),
});

export async function listRecoverable(
  parts: DeletedContentParts,
  signal: AbortSignal,
): Promise<readonly Recoverable[]> {
  const { services, store, returning, nameOf } = parts;
  const deleted = services.collectionList.deleted();
  const collections = [...deleted, ...services.collectionList.own().map(({ name }) => name)].sort();
  const trash = Map.groupBy(
    (await services.trash.list(signal)).filter(({ trial }) => trial === undefined),
    ({ collection }) => collection,
  );
  const within = anySignal([signal, AbortSignal.timeout(SEARCH_MS)]);
  const { backedUp, ...problem } = await searchBackups(parts, { collections }, within);
  const found: Omit<Recoverable, "holders">[] = [];
  for (const collection of collections) {
    const feed = await store.feed(ownRef(collection), signal);
    const isDeleted = deleted.includes(collection);
    const published = isDeleted ? [] : await withdrawnIn(parts, collection, feed, signal);
    const kept = recoverableOf({
      isDeleted,
      published,
      trash: trash.get(collection) ?? [],
      backedUp: backedUp.get(collection),
    });
    const isGivenUp = returning.isGivenUp(collection);
    if (isDeleted || isGivenUp || kept.files.length > 0 || problem.backupProblem)
      found.push({
        collection,
        isDeleted,
        isGivenUp,
        ...kept,
        files: await withReasons(parts, collection, kept.files),
        ...problem,
      });
  }
  const offers = found.length === 0 ? [] : await offersOf(parts, [], ASK_MS.list, signal);
  return found.flatMap((one) => {
    const holders = offers
      .filter(({ collection }) => collection === one.collection)
      .map(({ peer, files }) => ({ nodeId: peer, name: nameOf(peer), files }));
    const mayBeKept = (one.keptIn ?? one.backupProblem ?? holders[0] ?? store.own(one.collection)) !== undefined;
    return mayBeKept || !one.isDeleted ? { ...one, holders } : [];
  });
}

async function withReasons({ services }: DeletedContentParts, collection: string, files: readonly ListedFile[]) {
  const explained: ListedFile[] = [];
  for (const file of files) {
    const name = { collection, hash: file.hash };
    const { reason, author } = (await services.withdrawals.reasons.of(name)) ?? {};
    const isTakedown = !(await services.history.state(name)).mayCopyElsewhere;
    explained.push({
      ...file,
      ...(isTakedown && { isTakedown }),
      ...(reason && { reason }),
      ...(author && { author }),
    });
  }
  return explained;
}

async function withdrawnIn(
  parts: DeletedContentParts,
  collection: string,
  feed: FeedState,
  signal: AbortSignal,
): Promise<Recoverable["files"]> {
  const { services } = parts;
  const { disputed } = await mergedFiles(services, collection, fileChanges(feed, false), signal);
  const hashes = [...feed.withdrawnFiles(), ...disputed].slice(-MAX_LISTED).reverse();
  const names = hashes.length === 0 ? undefined : await services.withdrawals.namesIn(collection);
  return Array.from(await services.history.states(collection, hashes, signal), ([hash, { withdrawal }]) => {
    const [filename, withdrawnAt] = [names?.get(hash), !withdrawal?.isDateUnknown && withdrawal?.at];
    return { hash, ...(filename && { filename }), ...(withdrawnAt && { withdrawnAt }) };
  });
}

/** For one collection. Pure. */
function recoverableOf({
  isDeleted,
  trash,
  backedUp,
  published,
}: Sources): Pick<Recoverable, "files" | "keptIn" | "keptFiles"> {
  const whole = trash.find(({ hash }) => hash === undefined);
  const inBackups = backedUp?.files ?? [];
  if (whole !== undefined) return { files: [], keptIn: "trash", keptFiles: whole.files };
  if (isDeleted)
    return inBackups.length === 0 ? { files: [] } : { files: [], keptIn: "backups", keptFiles: inBackups.length };
  const files = new Map(published.map((file) => [file.hash, file]));
  for (const file of inBackups) files.set(file.hash, { ...listed(file), keptIn: "backups" });
  for (const { hash = "", filename, deletedAt } of trash)
    files.set(hash, { ...(files.get(hash) ?? listed({ hash, filename, withdrawnAt: deletedAt })), keptIn: "trash" });
  const sorted = [...files.values()].sort((one, other) =>
    (other.withdrawnAt ?? "").localeCompare(one.withdrawnAt ?? ""),
  );
  return { files: sorted.slice(0, MAX_LISTED) };
}
