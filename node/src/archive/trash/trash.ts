/** Moves files and collections into the trash, lists them, and restores or erases them. Only the primary changes it. */
import { DAY_MS } from "../../contract/time-units.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { WithdrawnFile } from "../catalog/calls.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { ChangeDetails } from "../edits/audit-log.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { WithdrawOptions } from "../services/withdrawal-service.ts";
import { revokeFreed } from "../withdrawals/freed-copies.ts";
import type { WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";
import { type DeletedCollection, type MissedParts, missedFiles, missedPages } from "./missed-withdrawals.ts";
import { isTrash, reviewEdit, TRASH_REVIEW, trashOf, withoutTrash } from "./trashed-files.ts";

export const TRASH_DAYS = 30;

export interface TrashItem {
  readonly collection: string;
  /** Absent for a whole collection. */
  readonly hash?: string | undefined;
  readonly filename?: string | undefined;
  readonly files: number;
  readonly bytes: number;
  /** RFC 3339. */
  readonly deletedAt: string;
  /** It has a `reviewEdit`, and does not expire. */
  readonly isUnreviewed?: boolean | undefined;
}

interface FileName {
  readonly collection: string;
  readonly hash: string;
}

type TrashParts = MissedParts & {
  readonly ingest: Pick<IngestService, "addStored" | "withdraw">;
  readonly collectionList: Pick<CollectionList, "trashed" | "isTrashed" | "restore" | "eraseFromTrash">;
  readonly withdrawnPages: Pick<WithdrawnPages, "withdraw">;
  /** Runs a change if the volume and the index can be written. */
  readonly write: <T>(change: () => Promise<T>) => Promise<T>;
};

interface Restoring {
  /** Gets what stays hidden in a restored collection, for the audit log. */
  readonly record: (change: ChangeDetails) => Promise<void>;
  readonly signal: AbortSignal;
}

const PAGE = 1_000;
const MISSED = "withdrawn from another collection while this one was deleted";

/** In epoch milliseconds. `NaN`, which is never reached, if it is unreviewed or its time cannot be read. */
export const expiryOf = ({ deletedAt, isUnreviewed }: TrashItem): number =>
  isUnreviewed ? Number.NaN : Date.parse(deletedAt) + TRASH_DAYS * DAY_MS;

/** Each move adds before it removes, so an interruption loses nothing. All changes can throw a `StorageError`. */
export class Trash {
  readonly #parts: TrashParts;
  /** By the hash of a file. */
  readonly #locks = new Semaphore();

  constructor(parts: TrashParts) {
    this.#parts = parts;
  }

  async list(signal: AbortSignal): Promise<readonly TrashItem[]> {
    const { index, collectionList, edits } = this.#parts;
    const trashed = collectionList.trashed();
    const totals = trashed.length === 0 ? [] : await index.read("totals", undefined as never, signal);
    const items: TrashItem[] = trashed.map(({ name, deletedAt }) => {
      const { files = 0, bytes = 0 } = totals.find(({ collection }) => collection === name) ?? {};
      return { collection: name, files, bytes, deletedAt };
    });
    const hasMarks = (await edits.list({ kind: TRASH_REVIEW, limit: 1 }, signal)).length > 0;
    for await (const { collection, hash, filename, size, receivedAt, isBack } of this.#files(signal)) {
      if (isBack) continue;
      const item = { collection, hash, filename, files: 1, bytes: size, deletedAt: receivedAt };
      items.push(hasMarks && (await this.#isUnreviewed(item)) ? { ...item, isUnreviewed: true } : item);
    }
    return items;
  }

  /** The first files with a `reviewEdit`. */
  async toReview(signal: AbortSignal): Promise<readonly CatalogBlob[]> {
    const files: CatalogBlob[] = [];
    for (const { key, collection = "" } of await this.#parts.edits.list({ kind: TRASH_REVIEW, limit: PAGE }, signal)) {
      const file = await this.file({ collection, hash: key.slice(collection.length + 1) });
      if (file !== undefined) files.push({ ...file, collection });
    }
    return files;
  }

  /** The entry of a file in the trash of a collection. */
  file({ collection, hash }: FileName): Promise<CatalogBlob | undefined> {
    return this.#parts.index.read("blob", { collection: trashOf(collection), hash });
  }

  /** Whether the trash of a collection has files. Their captures are not indexed. */
  async hasFiles(collection: string, signal: AbortSignal): Promise<boolean> {
    const query = { collection: trashOf(collection), before: undefined, limit: 1 };
    return (await this.#parts.index.read("blobs", query, signal)).length > 0;
  }

  /** See `WithdrawalService`. Without `trashedAt`, the file is also erased from the trash. */
  async withdraw(file: FileName, options: WithdrawOptions = {}): Promise<WithdrawnFile | undefined> {
    const { ingest, collectionList } = this.#parts;
    const { collection, hash } = file;
    const { trashedAt, unlessHeld, unlessRestored, replacedBy } = options;
    using _turn = await this.#locks.acquire(hash);
    if (unlessRestored === true && (await this.#isHeld(file)) && !collectionList.isTrashed(collection))
      return undefined;
    if (trashedAt !== undefined && (await this.#isHeld(file))) {
      // A mark can be left from a backup, or from an upload of a file that was in the trash.
      if (options.withVersions === "requested") await this.#endReview(file);
      // An earlier entry would expire too soon.
      await this.#removeEntry(file);
      await ingest.addStored({ hash, from: collection, to: trashOf(collection), receivedAt: trashedAt });
    }
    const isForGood = trashedAt === undefined && unlessHeld !== true && replacedBy === undefined;
    const isErased = isForGood && (await this.file(file)) !== undefined;
    // Another primary may have restored it. Only a withdrawal that it has not seen overrules that.
    const withdrawn = await ingest.withdraw(file, { ...options, isRenewed: isErased });
    if (isErased) await this.#remove(file);
    return withdrawn;
  }

  /** @returns false if it is not in the trash */
  async restoreCollection(collection: string, restoring: Restoring): Promise<boolean> {
    const { collectionList } = this.#parts;
    const trashed = collectionList.trashed().find(({ name }) => name === collection);
    if (trashed === undefined) return false;
    await this.hideMissed(trashed, restoring);
    return collectionList.restore(collection);
  }

  /**
   * Call it before a deleted collection comes back. What was withdrawn from other collections meanwhile stays hidden, in a way
   * that can be undone: pages are withdrawn, and files go into the trash.
   */
  async hideMissed(deleted: DeletedCollection, { record, signal }: Restoring): Promise<void> {
    const { withdrawnPages, edits, write } = this.#parts;
    const collection = deleted.name;
    for await (const page of missedPages(this.#parts, deleted, signal)) {
      // The administrators of this collection may have no right to the reason.
      await withdrawnPages.withdraw(collection, { ...page, reason: MISSED }, "");
      await record({ action: "withdraw", collection, subject: `${page.address}: ${MISSED}` });
    }
    for await (const files of this.#pagesOf(collection, signal)) {
      for (const { hash, filename } of await missedFiles(this.#parts, deleted, files, signal)) {
        // A file that was once freed or recovered would otherwise be shown from peers, and copied back.
        await revokeFreed(edits, { collection, hash });
        await edits.write(reviewEdit({ collection, hash }));
        await write(() => this.withdraw({ collection, hash }, { trashedAt: wholeSeconds(new Date()) }));
        await record({ action: "trash", collection, subject: `${filename ?? hash}: ${MISSED}` });
      }
    }
  }

  /** The same for files that the collection no longer has. @returns those that may come back */
  async withoutMissed(
    deleted: DeletedCollection,
    hashes: readonly string[],
    { record, signal }: Restoring,
  ): Promise<readonly string[]> {
    const collection = deleted.name;
    const files = hashes.map((hash) => ({ hash }));
    const allowed = new Set(hashes);
    for (const { hash } of await missedFiles(this.#parts, deleted, files, signal)) {
      allowed.delete(hash);
      await revokeFreed(this.#parts.edits, { collection, hash });
      await record({ action: "withdraw", collection, subject: `${hash}: ${MISSED}` });
    }
    return [...allowed];
  }

  /** @returns false if it is not in the trash */
  async restoreFile({ collection, hash }: FileName): Promise<boolean> {
    const { ingest, write } = this.#parts;
    using _turn = await this.#locks.acquire(hash);
    return await write(async () => {
      // It arrives anew, after its withdrawal: backups and former primaries decide by these times.
      const receivedAt = wholeSeconds(new Date());
      const isRestored = await ingest.addStored({ hash, from: trashOf(collection), to: collection, receivedAt });
      if (isRestored) await this.#remove({ collection, hash });
      return isRestored;
    });
  }

  /** @returns false if it was restored or erased since it was listed */
  async expire({ collection, hash, deletedAt }: TrashItem): Promise<boolean> {
    const { collectionList, write } = this.#parts;
    if (hash === undefined) return collectionList.eraseFromTrash(collection, "", deletedAt);
    using _turn = await this.#locks.acquire(hash);
    if ((await this.file({ collection, hash }))?.receivedAt !== deletedAt) return false;
    await write(() => this.#remove({ collection, hash }));
    return true;
  }

  /** Drops the entries of files that their collection has again: after an upload, or an interrupted move. */
  async dropReturned(signal: AbortSignal): Promise<void> {
    for await (const { collection, hash, isBack } of this.#files(signal)) {
      using _turn = await this.#locks.acquire(hash);
      const file = { collection, hash };
      if (isBack && (await this.#isHeld(file))) await this.#parts.write(() => this.#remove(file));
    }
  }

  async #isHeld(file: FileName): Promise<boolean> {
    return (await this.#parts.index.read("blob", file)) !== undefined;
  }

  async #isUnreviewed(file: FileName): Promise<boolean> {
    return (await this.#parts.edits.get(TRASH_REVIEW, reviewEdit(file).key)) !== undefined;
  }

  async #endReview(file: FileName): Promise<void> {
    if (await this.#isUnreviewed(file)) await this.#parts.edits.write({ ...reviewEdit(file), value: null });
  }

  async #remove(file: FileName): Promise<void> {
    await this.#removeEntry(file);
    await this.#endReview(file);
  }

  async #removeEntry(file: FileName): Promise<void> {
    if ((await this.file(file)) === undefined) return;
    await this.#parts.ingest.withdraw({ ...file, collection: trashOf(file.collection) });
  }

  async *#files(signal: AbortSignal): AsyncGenerator<CatalogBlob & { readonly isBack: boolean }, void> {
    const { index } = this.#parts;
    const counts = await index.read("fileCounts", undefined as never, signal);
    for (const { collection: name } of counts.filter(({ collection }) => isTrash(collection))) {
      const collection = withoutTrash(name);
      for await (const page of this.#pagesOf(name, signal)) {
        const held = new Set(await index.read("heldOf", { collection, hashes: page.map(({ hash }) => hash) }, signal));
        yield* page.map((file) => ({ ...file, collection, isBack: held.has(file.hash) }));
      }
    }
  }

  async *#pagesOf(collection: string, signal: AbortSignal): AsyncGenerator<readonly CatalogBlob[], void> {
    let before: number | undefined;
    do {
      const page = await this.#parts.index.read("blobs", { collection, before, limit: PAGE }, signal);
      yield page;
      before = page[PAGE - 1]?.sequence;
    } while (before !== undefined);
  }
}
