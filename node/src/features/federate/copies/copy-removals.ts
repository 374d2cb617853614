/**
 * Finds two kinds of files among those that an operation deletes: promised copies, which this archive has promised a peer to
 * keep, and last copies, which no other archive is known to have.
 */

import type { ArchiveServices, BlobInfo } from "../../../archive/archive.ts";
import type { CopyMapService, KeptElsewhere } from "../../../federation/copy-map/copy-map-service.ts";
import type { CopyComparer } from "../../../federation/mirrors/follow/copy-comparer.ts";
import type { OwnerWithdrawals } from "../../../federation/mirrors/follow/owner-withdrawals.ts";
import { filesOf } from "../../../federation/mirrors/follow/stored-files.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import type { RemovedCopies } from "../../../model/collections/effects.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import type { Removal } from "../../../operations/operation.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { LocalFactsReader } from "./local-facts.ts";

export interface RemovalParts {
  readonly services: Pick<ArchiveServices, "blobs" | "collectionList" | "history" | "holdings">;
  readonly copyMap: Pick<CopyMapService, "keptElsewhere" | "leave">;
  readonly sync: Pick<Sync, "keeping">;
  readonly mirrors: {
    readonly withdrawals: Pick<OwnerWithdrawals, "filesToDelete">;
    readonly comparer: Pick<CopyComparer, "replacedIn">;
  };
  readonly localFacts: Pick<LocalFactsReader, "all">;
  readonly logger: Logger;
}

type StoredFile = Pick<BlobInfo, "hash" | "filename" | "origin"> & {
  /** The mirror keeps a copy of it without erased pages. */
  readonly isReplaced?: boolean;
};

/** The files that an operation deletes from one collection. `pages` yields them in batches. */
interface Listed {
  readonly collection: string;
  readonly pages: (
    signal: AbortSignal,
  ) => AsyncIterable<readonly StoredFile[]> | Iterable<Promise<readonly StoredFile[]>>;
}

/**
 * How long the search for promised and last copies may take. The limit is shorter if only this archive's own collections are
 * affected, because a deletion there can be a takedown, which is urgent.
 */
const LIMIT_MS = { own: 3_000, mirror: 10_000 } as const;
const MAX_NAMED = 20;
const PAGE = 1_000;

export class CopyRemovals {
  readonly #parts: RemovalParts;

  constructor(parts: RemovalParts) {
    this.#parts = parts;
  }

  /**
   * For a preview, finds the files that the removals would delete although they are promised to a peer, or are the last known
   * copy. Never rejects: a check that fails or takes too long returns what it has found, with `isCut`.
   *
   * @returns `undefined` if there are no such files
   */
  assess(removals: readonly Removal[], signal: AbortSignal): Promise<RemovedCopies | undefined> {
    return this.#check(removals.map(this.#listed), true, signal);
  }

  /**
   * Runs `change`, which deletes files, and reports which of them were promised to a peer or were the last known copy.
   *
   * This archive stops listing its copies before it asks other holders for theirs. Otherwise two holders that delete a file
   * at the same time could each count on the other's copy. Single files are checked after the change, so that a takedown does
   * not wait. A whole collection is checked before the change, because its copy map is deleted with it.
   */
  async during<Result>(
    removals: readonly Removal[],
    change: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<{ readonly result: Result; readonly removed: RemovedCopies | undefined }> {
    if (removals.some(({ files }) => typeof files === "string")) {
      using leaving = new DisposableStack();
      for (const { collection, files } of removals) {
        if (files !== "all") continue;
        leaving.use(this.#parts.copyMap.leave(collection));
        // Until the collection is deleted, this archive promises no peer to keep its files. The deletion would break a
        // promise that was given after the check, and nobody would be told.
        leaving.use(this.#parts.sync.keeping.stopPromising(collection));
      }
      const removed = await this.#check(removals.map(this.#listed), false, signal);
      return { removed, result: await change() };
    }
    // The catalog's entries for the files are read before the change, because the check needs to know where each file came
    // from, and the change deletes that. If the read fails, the change still runs, and the check reports that it is
    // incomplete.
    const read = removals.map(({ collection, files }) => {
      const page = this.#stored(collection, files, signal);
      return { collection, pages: () => [page] };
    });
    await Promise.allSettled(read.flatMap(({ pages }) => pages()));
    const result = await change();
    return { result, removed: await this.#check(read, false, signal) };
  }

  readonly #listed = (removal: Removal): Listed => ({
    collection: removal.collection,
    pages: (signal) => this.#pagesOf(removal, signal),
  });

  async #check(
    removals: readonly Listed[],
    isPreview: boolean,
    until: AbortSignal,
  ): Promise<RemovedCopies | undefined> {
    if (removals.length === 0) return undefined;
    const hasMirror = removals.some(({ collection }) => this.#mirrorOf(collection) !== undefined);
    const signal = anySignal([until, AbortSignal.timeout(LIMIT_MS[hasMirror ? "mirror" : "own"])]);
    const found: RemovedCopies = { promised: 0, last: 0, isCut: false, files: [] };
    try {
      await unlessAborted(this.#count(removals, isPreview, found, signal), signal);
    } catch (err) {
      if (!signal.aborted) this.#parts.logger.warn({ err }, "could not check a removal for promised and last copies");
      return { ...structuredClone(found), isCut: true };
    }
    return found.files.length === 0 ? undefined : found;
  }

  async #count(
    removals: readonly Listed[],
    isPreview: boolean,
    found: RemovedCopies,
    signal: AbortSignal,
  ): Promise<void> {
    const { services, sync } = this.#parts;
    const promises = await sync.keeping.openPromises(signal);
    const staying = new Set(services.collectionList.all().map(({ name }) => name));
    for (const { collection } of removals) staying.delete(collection);
    for (const removal of removals) {
      if (this.#mirrorOf(removal.collection)?.isIndexOnly === true) continue;
      for await (const copy of this.#copiesOf({ ...removal, isPreview }, promises, staying, signal))
        add(found, removal.collection, copy, promises.get(copy.hash));
    }
  }

  /**
   * Yields the deleted files that count as copies, and says of each whether it is the last one. A file counts if it is in a
   * mirror, came from a peer, or is promised to a peer. A file is skipped if one of the `staying` collections, which the
   * operation does not touch, has it too.
   */
  async *#copiesOf(
    removal: Listed & { readonly isPreview: boolean },
    promises: ReadonlyMap<string, number>,
    staying: ReadonlySet<string>,
    signal: AbortSignal,
  ): AsyncGenerator<RemovedFile, void> {
    const { services, copyMap } = this.#parts;
    const isMirror = this.#mirrorOf(removal.collection) !== undefined;
    let keptAmong: KeptElsewhere | undefined;
    for await (const page of removal.pages(signal)) {
      signal.throwIfAborted();
      const copies = page.filter(({ hash, origin }) => isMirror || origin?.peer !== undefined || promises.has(hash));
      if (copies.length === 0) continue;
      const hashes = copies.map(({ hash }) => hash);
      keptAmong ??= await copyMap.keptElsewhere(removal.collection, removal.isPreview, signal);
      const [elsewhere, held] = await Promise.all([keptAmong?.(hashes), services.holdings.filesOf(hashes, signal)]);
      const here = new Set(held.filter(({ collection }) => staying.has(collection)).map(({ hash }) => hash));
      yield* copies
        .filter(({ hash }) => !here.has(hash))
        .map((file) => ({ ...file, isLast: file.isReplaced !== true && !elsewhere?.has(file.hash) }));
    }
  }

  async *#pagesOf({ collection, files }: Removal, signal: AbortSignal): AsyncGenerator<readonly StoredFile[], void> {
    const { services, mirrors, localFacts } = this.#parts;
    const { history } = services;
    if (files === "all") {
      yield* filesOf(services, collection, signal);
      yield* history.keptFiles(collection, "quarantine", signal);
      yield* history.keptFiles(collection, "trash", signal);
    } else if (files === "withdrawn") {
      const isDeleted = localFacts.all().get(collection)?.isDeleted === true;
      const replaced = isDeleted ? undefined : await mirrors.comparer.replacedIn(collection);
      const page: StoredFile[] = [];
      for await (const file of mirrors.withdrawals.filesToDelete(collection, isDeleted, signal))
        if (page.push({ ...file, isReplaced: replaced?.has(file.hash) === true }) === PAGE) yield page.splice(0);
      yield page;
    } else yield await this.#stored(collection, files, signal);
  }

  async #stored(collection: string, hashes: Iterable<string>, signal: AbortSignal): Promise<readonly StoredFile[]> {
    const { blobs } = this.#parts.services;
    const stored = async (hash: string) =>
      (await blobs.blob(collection, hash, signal)) ?? (await blobs.blob(collection, hash, signal, "trash")) ?? [];
    return (await Promise.all([...new Set(hashes)].map(stored))).flat();
  }

  #mirrorOf(collection: string) {
    return this.#parts.services.collectionList.all().find(({ name }) => name === collection)?.mirror;
  }
}

type RemovedFile = StoredFile & { readonly isLast: boolean };

function add(
  found: RemovedCopies,
  collection: string,
  { hash, filename, isLast }: RemovedFile,
  untilMs: number | undefined,
): void {
  const isPromised = untilMs !== undefined;
  found.promised += Number(isPromised);
  found.last += Number(isLast);
  if (!((isPromised && found.promised <= MAX_NAMED) || (isLast && found.last <= MAX_NAMED))) return;
  found.files.push({
    ...{ collection, hash, isLast },
    ...(filename !== undefined && { filename }),
    ...(isPromised && { promisedUntil: wholeSeconds(new Date(untilMs)) }),
  });
}
