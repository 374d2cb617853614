/** Lists the files and collections in the trash, and restores or erases them. Only the primary changes it. */

import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { PolicyCopies } from "../copies/policy-copies.ts";
import type { ChangeDetails } from "../edits/audit-log.ts";
import type { FileHistory } from "../history/file-history.ts";
import type { FileName } from "../history/file-state.ts";
import { reviewEdit, TRASH_REVIEW } from "../history/review-mark.ts";
import { trashExpiryMs } from "../lifecycle/describe-collection.ts";
import type { TrialList } from "../trials/trial-list.ts";
import type { WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";
import { type DeletedCollection, type MissedParts, missedFiles, missedPages } from "./missed-withdrawals.ts";

export interface TrashItem {
  readonly collection: string;
  /** Absent for a whole collection. */
  readonly hash?: string | undefined;
  readonly filename?: string | undefined;
  /** The id of the trial to which the file belongs. The collection never had it. */
  readonly trial?: string | undefined;
  readonly files: number;
  readonly bytes: number;
  /** RFC 3339. */
  readonly deletedAt: string;
  /** It has a `reviewEdit`, and does not expire. */
  readonly isUnreviewed?: boolean | undefined;
}

type TrashParts = MissedParts & {
  readonly history: FileHistory;
  readonly policyCopies: Pick<PolicyCopies, "beforeRestore">;
  readonly trials: Pick<TrialList, "parentOf">;
  readonly collectionList: Pick<CollectionList, "trashed" | "restore" | "eraseFromTrash">;
  readonly withdrawnPages: Pick<WithdrawnPages, "withdraw">;
  /** Runs a change if the volume and the index can be written. */
  readonly write: <T>(change: () => Promise<T>) => Promise<T>;
};

/** `isAbsent`: it was freed, or a restore lacks it. Its holders keep it until a person decides. */
type Reviewed = FileName & { readonly filename?: string | undefined; readonly isAbsent?: true };

interface Restoring {
  /** Gets what stays hidden in a restored collection, for the audit log. */
  readonly record: (change: ChangeDetails) => Promise<void>;
  readonly signal: AbortSignal;
}

const PAGE = 1_000;
const IN_DOUBT = { cause: "quarantined", keepIn: "trash", evenIfUnknown: true } as const;
const MISSED = "withdrawn from another collection while this one was deleted";

/** In epoch milliseconds. `NaN`, which is never reached, if it is unreviewed or its time cannot be read. */
export const expiryOf = ({ deletedAt, isUnreviewed }: TrashItem): number =>
  isUnreviewed ? Number.NaN : trashExpiryMs(deletedAt);

/** All changes can throw a `StorageError`. */
export class Trash {
  readonly #parts: TrashParts;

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
      const parent = this.#parts.trials.parentOf(collection);
      const place = { collection: parent, ...(parent !== collection && { trial: collection }) };
      const item = { ...place, hash, filename, files: 1, bytes: size, deletedAt: receivedAt };
      const isUnreviewed = hasMarks && (await this.#parts.history.isUnreviewed({ collection, hash }));
      items.push(isUnreviewed ? { ...item, isUnreviewed } : item);
    }
    return items;
  }

  /** The first files with a `reviewEdit`. Those that the source of a copy has marked are decided on together. */
  async toReview(signal: AbortSignal): Promise<readonly Reviewed[]> {
    const files: Reviewed[] = [];
    let after: string | undefined;
    do {
      const marks = await this.#parts.edits.list({ kind: TRASH_REVIEW, after, limit: PAGE }, signal);
      for (const { key, collection = "" } of marks.filter(({ author }) => author === "")) {
        const name = { collection, hash: key.slice(collection.length + 1) };
        const file = await this.file(name);
        if (file !== undefined) files.push({ ...file, collection: this.#parts.trials.parentOf(collection) });
        else if (await this.#parts.history.isInReview(await this.#parts.history.state(name)))
          files.push({ ...name, isAbsent: true });
      }
      after = marks[PAGE - 1]?.key;
    } while (after !== undefined && files.length < PAGE);
    return files;
  }

  /** The entry of a file in the trash of a collection. */
  file(file: FileName): Promise<CatalogBlob | undefined> {
    return this.#parts.history.keptFile(file, "trash");
  }

  /** Whether the trash of a collection has files. Their captures are not indexed. */
  hasFiles(collection: string, signal: AbortSignal): Promise<boolean> {
    return this.#parts.history.keepsAny(collection, "trash", signal);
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
        await edits.write(reviewEdit({ collection, hash }));
        await write(() => this.#parts.history.withdraw({ collection, hash }, IN_DOUBT));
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
      await this.#parts.history.withdraw({ collection, hash }, IN_DOUBT);
      await record({ action: "withdraw", collection, subject: `${hash}: ${MISSED}` });
    }
    return [...allowed];
  }

  /** @returns false if it is not in the trash */
  async restoreFile(file: FileName): Promise<boolean> {
    await this.#parts.policyCopies.beforeRestore(file);
    return this.#parts.history.bringBack(file, "trash");
  }

  /** @returns false if it was restored or erased since it was listed */
  async expire({ collection, hash, trial, deletedAt }: TrashItem): Promise<boolean> {
    const { collectionList, history } = this.#parts;
    if (hash === undefined) return collectionList.eraseFromTrash(collection, "", deletedAt);
    return history.discard(
      { collection: trial ?? collection, hash },
      "trash",
      ({ receivedAt }) => receivedAt === deletedAt,
    );
  }

  /** Drops the entries of files that their collection has again: after an upload, or an interrupted move. */
  async dropReturned(signal: AbortSignal): Promise<void> {
    const { history } = this.#parts;
    for await (const file of this.#files(signal))
      if (file.isBack) await history.discard(file, "trash", async () => (await history.state(file)).isHeld);
  }

  async *#files(signal: AbortSignal): AsyncGenerator<CatalogBlob & { readonly isBack: boolean }, void> {
    const { index, history } = this.#parts;
    for (const collection of await history.collectionsWith("trash", signal)) {
      for await (const page of history.keptFiles(collection, "trash", signal)) {
        const held = new Set(await index.read("heldOf", { collection, hashes: page.map(({ hash }) => hash) }, signal));
        yield* page.map((file) => ({ ...file, isBack: held.has(file.hash) }));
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
