/**
 * Undoes a deletion that an administrator names, from the trash, the backups and the mirrors. It readmits the files,
 * and `ReturningFiles` then gets them.
 */

import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import type { Recovered } from "../../../model/collections/restore-status.ts";
import { ownRef } from "../records/record-store.ts";
import type { CollectionRestorer } from "./collection-restorer.ts";
import { ErasedCollections } from "./erased-collections.ts";
import {
  type DeletedContentParts,
  holdersOf,
  NO_HOLDER,
  notInBackups,
  refusal,
  searchBackups,
} from "./recovery-sources.ts";
import { returningEdit, withNamedFiles } from "./returning-files.ts";

/** They are one line of the journal, most of them twice. */
const MAX_NAMED = 1_000;

export class DeletedContent {
  readonly #parts: DeletedContentParts;
  readonly #erased: ErasedCollections;

  constructor(parts: DeletedContentParts, restorer: CollectionRestorer) {
    this.#parts = parts;
    this.#erased = new ErasedCollections(parts, restorer);
  }

  /** @param files - none: the whole collection @throws {RecordError} {@link PeerError} {@link StorageError} */
  async recover(
    collection: string,
    files: readonly string[],
    author: string,
    signal: AbortSignal,
  ): Promise<Partial<Recovered>> {
    const { services, returning } = this.#parts;
    if (files.length === 0 && (await this.#takeFromTrash({ collection }, author, signal))) return {};
    const isDeleted = this.#isDeleted(collection);
    if (isDeleted && files.length === 0) return this.#erased.recover(collection, author, signal);
    if (isDeleted) throw refusal(collection, "the collection is deleted; recover it first, and then these files");
    if (!services.collectionList.own().some(({ name }) => name === collection))
      throw refusal(
        collection,
        "this archive has no such collection; after a loss, first restore it from a mirror or a backup",
      );
    const { isUndeleted, isCopying, backedUp } = returning.of(collection) ?? {};
    if (files.length > 0) await this.#recoverFiles(collection, files, author, signal);
    else if (isUndeleted && (isCopying || backedUp !== undefined)) returning.retryBackups(collection);
    else throw refusal(collection, "a collection with this name exists; name the files that you want back");
    return {};
  }

  /** @returns false if it is not there */
  async #takeFromTrash(
    item: { readonly collection: string; readonly hash?: string },
    author: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { services, changes } = this.#parts;
    const { collection, hash } = item;
    const record = (change: ChangeDetails) => changes.record(author, change);
    const isRestored = await (hash === undefined
      ? services.trash.restoreCollection(collection, { record, signal })
      : services.trash.restoreFile({ collection, hash }));
    if (isRestored) await record({ action: "restore", collection, subject: hash ?? collection });
    return isRestored;
  }

  #isDeleted(collection: string): boolean {
    return this.#parts.services.collectionList.isTrashedOrErased(collection);
  }

  async #recoverFiles(collection: string, hashes: readonly string[], author: string, signal: AbortSignal) {
    const { services } = this.#parts;
    const states = await services.history.states(collection, hashes, signal);
    const placeOf = ({ isHeld, kept }: KnownFile) => (isHeld ? "held" : kept.trash ? "trashed" : "absent");
    const { held = [], trashed = [], absent = [] } = Object.groupBy(states.values(), placeOf);
    for (const { hash } of held) {
      if ((await services.blobs.blob(collection, hash, signal))?.fault !== undefined)
        throw refusal(collection, `it has a damaged copy of the file ${hash}; repair that instead`);
    }
    const wanted = absent.map(({ hash }) => hash);
    if (wanted.length > 0) await this.#requestFiles(collection, wanted, author, signal);
    for (const { hash } of trashed) await this.#takeFromTrash({ collection, hash }, author, signal);
  }

  async #requestFiles(collection: string, wanted: readonly string[], author: string, signal: AbortSignal) {
    const { services, store, publisher, returning, changes, backups } = this.#parts;
    using _kept = backups.guard.hold();
    const inBackups = await searchBackups(this.#parts, { collections: [collection], hashes: wanted }, signal);
    const backup = inBackups.backedUp.get(collection);
    const backedUp = new Set(backup?.files.map(({ hash }) => hash));
    const others = wanted.filter((hash) => !backedUp.has(hash));
    const feed = await store.feed(ownRef(collection), signal);
    const unknown = others.find((hash) => !feed.isListed(hash));
    if (unknown !== undefined)
      throw refusal(
        collection,
        `no mirror has ever been offered the file ${unknown}, and ${notInBackups(inBackups, "it")}`,
      );
    const { offers, sources } = await holdersOf(this.#parts, collection, signal);
    if (others.length > 0 && offers.length === 0)
      throw refusal(collection, `${notInBackups(inBackups, `the file ${others[0]}`)}, and ${NO_HOLDER}`);
    // Afterwards the publisher compares all files again, and ends these withdrawals at the holders.
    using _publishing = await publisher.suspend(collection);
    using _erasing = await services.collectionList.erasing.acquire(collection, signal);
    if (this.#isDeleted(collection)) throw refusal(collection, "the collection has been deleted meanwhile");
    const states = await services.history.states(collection, wanted, signal);
    const next = withNamedFiles(returning.of(collection), sources, [...states.values()]);
    if (next.files.length > MAX_NAMED) throw refusal(collection, "too many files are still awaited; try again later");
    await backup?.applyTakedowns();
    const fromBackups = backedUp.size > 0 && { backedUp: (next.backedUp ?? 0) + backedUp.size };
    await services.history.readmit(collection, wanted, returningEdit(collection, { ...next, ...fromBackups }));
    for (const hash of wanted) {
      const subject = `the withdrawn file ${hash} of ${collection} from its ${backedUp.has(hash) ? "backups" : "mirrors"}`;
      await changes.record(author, { action: "restore", collection, subject });
    }
  }
}
