/** Brings back an erased collection from backups and holders: its rules and values, and the admission of its files. */

import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import type { BackedUp } from "../../../archive/trash-and-expiry/backup-source.ts";
import { noteVersions } from "../../../archive/withdrawals/known-versions.ts";
import { COLLECTIONS } from "../../../contract/settings/collections.ts";
import type { Recovered } from "../../../model/collections/restore-status.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { FEED_LIMITS } from "../../../protocol/collection-feed.ts";
import { beforeDeletion, type CollectionRecord } from "../../../protocol/collection-record.ts";
import { hasFiles, WITHOUT_WAITING } from "../follow/stored-files.ts";
import { isKnownVersion, restoredEdit, unconfirmedEdit } from "../owner/known-versions.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef } from "../records/record-store.ts";
import { applyContent } from "./apply-record.ts";
import type { CollectionRestorer, Found } from "./collection-restorer.ts";
import { absentFiles } from "./feed-files.ts";
import { recoveredEntry } from "./recovered-rules.ts";
import {
  ASK_MS,
  type DeletedContentParts,
  holdersOf,
  type InBackups,
  NO_HOLDER,
  notInBackups,
  type Offer,
  refusal,
  searchBackups,
} from "./recovery-sources.ts";
import { type Returning, returningEdit } from "./returning-files.ts";

interface Fetched {
  readonly signed: Found["signed"];
  /** As it was before the deletion. */
  readonly record: CollectionRecord;
  readonly image: Buffer | undefined;
}

interface Published extends Fetched {
  readonly feed: FeedState;
}

/** What the backups and the holders have responded. */
interface Gathered {
  readonly inBackups: InBackups;
  readonly isBackedUp: boolean;
  readonly offers: readonly Offer[];
  readonly sources: Returning["sources"];
  readonly found: readonly Found[];
  readonly lost: readonly Found[];
  readonly fetched: Fetched | undefined;
}

interface Readmission {
  readonly author: string;
  readonly backup: BackedUp | undefined;
}

const VALUES_PER_WRITE = 500;

const sourceNames = (hasBackups: boolean, hasMirrors: boolean): string =>
  [hasBackups && "backups", hasMirrors && "mirrors"].filter(Boolean).join(" and ");

/** If all files were withdrawn one by one, the collection must come back before they can. */
const givesBack = ({ files, missing, withdrawn }: BackedUp): boolean =>
  files.length > 0 || (missing.length === 0 && withdrawn.length > 0);

export class ErasedCollections {
  readonly #parts: DeletedContentParts;
  readonly #restorer: CollectionRestorer;

  constructor(parts: DeletedContentParts, restorer: CollectionRestorer) {
    this.#parts = parts;
    this.#restorer = restorer;
  }

  async recover(collection: string, author: string, signal: AbortSignal): Promise<Partial<Recovered>> {
    const { services, store, publisher, backups } = this.#parts;
    this.#checkName(collection);
    using _kept = backups.guard.hold();
    const inBackups = await searchBackups(this.#parts, { collections: [collection] }, signal);
    const backup = inBackups.backedUp.get(collection);
    const isBackedUp = backup !== undefined && givesBack(backup);
    const { offers, sources } = await holdersOf(this.#parts, collection, signal);
    if (!isBackedUp && offers.length === 0)
      throw refusal(collection, `${notInBackups(inBackups, "its files")}, and ${NO_HOLDER}`);
    const found = await this.#recordsAt(offers, author, anySignal([signal, AbortSignal.timeout(ASK_MS.recover)]));
    const ownSignature = () => store.get(ownRef(collection))?.signed.sig;
    for (;;) {
      const before = ownSignature();
      const lost = await this.#lostAmong(found, store.own(collection));
      // Before the collection's turn, so that a slow holder delays nothing else.
      const fetched = await this.#fetchLast(collection, lost[0], found, signal);
      using _publishing = await publisher.suspend(collection);
      using _erasing = await services.collectionList.erasing.acquire(collection, signal);
      if (!services.collectionList.isErased(collection)) throw refusal(collection, "it has been recovered meanwhile");
      // A record that was stored meanwhile may have stricter rules.
      if (ownSignature() !== before) continue;
      const gathered = { inBackups, isBackedUp, offers, sources, found, lost, fetched };
      return await this.#apply(collection, gathered, author, signal);
    }
  }

  /** The collection stays deleted until the last write, so an interruption leaves nothing half open. */
  async #apply(
    collection: string,
    gathered: Gathered,
    author: string,
    signal: AbortSignal,
  ): Promise<Partial<Recovered>> {
    const { services, store, changes } = this.#parts;
    const { inBackups, isBackedUp, offers, sources, found, lost, fetched } = gathered;
    const backup = inBackups.backedUp.get(collection);
    const published = fetched && { ...fetched, feed: await store.readFeed(ownRef(collection), fetched.record, signal) };
    if (!isBackedUp) await this.#checkHeld(collection, published?.feed, offers, signal);
    const { entry, ...doubt } = recoveredEntry(this.#parts, collection, { lost, found }, inBackups);
    await backup?.applyTakedowns();
    const ofRecord = published ? await this.#applyPublished(published, { author, backup }, signal) : [];
    const { backedUp, ...counts } = await this.#applyBackedUp(
      collection,
      { backup, feed: published?.feed },
      author,
      signal,
    );
    const isCopying = published !== undefined;
    const edits = [
      ...ofRecord,
      editOf("collections", collection, entry, author),
      returningEdit(collection, {
        sources,
        awaited: [],
        isCopying,
        isUndeleted: true,
        ...(isBackedUp && { backedUp }),
      }),
    ];
    if (published === undefined) await services.edits.write(...edits);
    else await store.save(ownRef(collection), { signed: published.signed }, signal, ...edits);
    await services.collectionList.overrides.marks.settle(collection, published?.record.version ?? 0);
    const subject = `the deleted collection ${collection} from its ${sourceNames(isBackedUp, isCopying)}, with access ${entry.access}`;
    await changes.record(author, { action: "restore", collection, subject });
    return { ...counts, ...doubt };
  }

  /** @returns `undefined` if it was never mirrored */
  async #fetchLast(
    collection: string,
    lost: Found | undefined,
    found: readonly Found[],
    signal: AbortSignal,
  ): Promise<Fetched | undefined> {
    const { store, calls } = this.#parts;
    const ref = ownRef(collection);
    const signed = lost?.signed ?? store.get(ref)?.signed;
    if (signed === undefined) return undefined;
    const record = beforeDeletion(signed.record);
    if (lost !== undefined) await calls.fetchBlocks(lost.peer, ref, record, signal);
    const waiting = anySignal([signal, AbortSignal.timeout(ASK_MS.recover)]);
    return { signed, record, image: await this.#imageOf(record, found, waiting) };
  }

  async #checkHeld(collection: string, feed: FeedState | undefined, offers: readonly Offer[], signal: AbortSignal) {
    if (feed === undefined) throw refusal(collection, "no holder has a record that this archive has signed");
    const isKept = offers.some(({ files }) => files > 0) || (await hasFiles(this.#parts.services, collection, signal));
    if (feed.countFiles() > 0 && !isKept)
      throw refusal(
        collection,
        "the holders that respond report none of its files; their numbers are up to a minute old",
      );
  }

  /** @returns the values to store with the record */
  async #applyPublished({ record, feed, image }: Published, request: Readmission, signal: AbortSignal) {
    const { collection, version } = record;
    await applyContent(this.#parts, record, feed, new Date().toISOString(), signal);
    await this.#restorer.restoreImage(collection, image);
    const barred = await this.#readmitFiles(collection, feed, request, signal);
    const isKnown = await isKnownVersion(this.#parts.services.edits, collection, version);
    return [
      ...(isKnown ? [] : [restoredEdit(collection, version)]),
      // The next blocks withdraw the barred files. That is nobody's decision to erase their last copies.
      ...(isKnown && barred === 0 ? [] : [unconfirmedEdit(record, Math.ceil(barred / FEED_LIMITS.files))]),
      placementEdit(collection, record.placement),
    ];
  }

  /** Adds the values and readmits the files that the record, if there is one, has not decided about. */
  async #applyBackedUp(
    collection: string,
    { backup, feed }: { readonly backup: BackedUp | undefined; readonly feed: FeedState | undefined },
    author: string,
    signal: AbortSignal,
  ): Promise<Partial<Recovered> & { readonly backedUp: number }> {
    const { edits, history, trash, withdrawals } = this.#parts.services;
    if (backup === undefined) return { backedUp: 0 };
    await this.#writeAbsent(backup.values);
    await noteVersions(edits, collection, backup.shorter);
    const hashes = backup.files.map(({ hash }) => hash);
    // The longer version may have been taken down in another collection.
    const states = [...(await history.states(collection, [...hashes, ...backup.shorter.values()], signal)).values()];
    const open = states.filter(({ hash, mayCopyElsewhere }) => mayCopyElsewhere && feed?.isWithdrawn(hash) !== true);
    const absent = open.flatMap(({ hash, isHeld }) => (isHeld ? [] : hash));
    const passed = new Set(
      await trash.withoutMissed(this.#deleted(collection), absent, this.#restoring(author, signal)),
    );
    const allowed = new Set(hashes.filter((hash) => passed.has(hash) && passed.has(backup.shorter.get(hash) ?? hash)));
    await history.readmit(collection, [...allowed]);
    for (const { hash } of open.filter((file) => file.cause === undefined && allowed.has(file.hash)))
      await withdrawals.withdraw(collection, hash, WITHOUT_WAITING, { cause: "freed", evenIfUnknown: true });
    await trash.hideMissed(
      { ...this.#deleted(collection), isRebuilt: backup.isInDoubt },
      this.#restoring(author, signal),
    );
    const after = await history.states(collection, [...hashes, ...backup.missing], signal);
    const isAway = (hash: string) => after.get(hash)?.isShown !== true;
    const [barred, missingFiles] = [hashes.filter(isAway).length, backup.missing.filter(isAway).length];
    const withdrawnFiles = backup.withdrawn.length + barred;
    return { backedUp: hashes.length - barred, withdrawnFiles, ...(missingFiles > 0 && { missingFiles }) };
  }

  async #writeAbsent(values: BackedUp["values"]): Promise<void> {
    const { edits } = this.#parts.services;
    for (let at = 0; at < values.length; at += VALUES_PER_WRITE) {
      const page = values.slice(at, at + VALUES_PER_WRITE);
      const absent = [];
      for (const edit of page) if ((await edits.get(edit.kind, edit.key)) === undefined) absent.push(edit);
      if (absent.length > 0) await edits.write(...absent);
    }
  }

  #deleted(name: string) {
    return { name, deletedAt: this.#parts.services.collectionList.absentSince(name), isRebuilt: false };
  }

  #restoring(author: string, signal: AbortSignal) {
    return { record: (change: ChangeDetails) => this.#parts.changes.record(author, change), signal };
  }

  async #recordsAt(offers: readonly Offer[], author: string, signal: AbortSignal): Promise<readonly Found[]> {
    const ask = async ({ collection, peer }: Offer) => {
      if (this.#restorer.repeatsDeletion(collection))
        await this.#restorer.keepRestrictions({ collection, peer }, signal);
      return this.#restorer.fetch(peer, { collection, peer, author }, signal);
    };
    return (await Promise.all(offers.map((offer) => ask(offer).catch(() => undefined)))).flatMap((one) => one ?? []);
  }

  /** These entries have no effect while the name is reserved. Afterwards they would replace the collection's rules. */
  #checkName(collection: string): void {
    const { settings } = this.#parts.services;
    const isDeclared = (["file", "operator"] as const).some((owner) =>
      settings.of(owner, "collections")?.has(collection),
    );
    if (isDeclared || settings.get("mirrors", collection) !== undefined)
      throw refusal(collection, "a declared collection or a mirror has its name now; remove that entry first");
  }

  /** The records that this archive has lost, the newest first. A former key may have been stolen. */
  async #lostAmong(found: readonly Found[], own: CollectionRecord | undefined): Promise<readonly Found[]> {
    const { services, ownIds } = this.#parts;
    const lost: Found[] = [];
    for (const one of found) {
      const { owner, collection, version } = one.signed.record;
      if (own === undefined || (owner === ownIds()[0] && !(await isKnownVersion(services.edits, collection, version))))
        lost.push(one);
    }
    return lost.sort((one, other) => other.signed.record.version - one.signed.record.version);
  }

  /** The deletion has removed it here and at the custodians. */
  async #imageOf(record: CollectionRecord, found: readonly Found[], signal: AbortSignal): Promise<Buffer | undefined> {
    const holder = found.find(({ signed }) => record.image !== undefined && signed.record.image === record.image);
    return holder && this.#parts.calls.image(holder.peer, record, signal).catch(() => undefined);
  }

  /** @returns the number of the feed's files that stay withdrawn */
  async #readmitFiles(
    collection: string,
    feed: FeedState,
    { author, backup }: Readmission,
    signal: AbortSignal,
  ): Promise<number> {
    const { edits, history, trash } = this.#parts.services;
    const [deleted, restoring] = [this.#deleted(collection), this.#restoring(author, signal)];
    const withdrawn = new Set(backup?.withdrawn);
    const seconds = (time = "") => Math.floor(Date.parse(time) / 1_000);
    const erasedAt = seconds((await edits.get(COLLECTIONS.editKind, collection, signal))?.editedAt);
    // The feed may lack the last files that were deleted one by one.
    const wasDeletedWith = ({ hash, cause, withdrawal }: KnownFile) =>
      cause === "deleted" && seconds(withdrawal?.at) >= erasedAt && !withdrawn.has(hash);
    for await (const absent of absentFiles(this.#parts, collection, feed, signal)) {
      deleted.isRebuilt = absent.some(({ cause }) => cause === undefined);
      if (deleted.isRebuilt) break;
    }
    await trash.hideMissed(deleted, restoring);
    let barred = 0;
    for await (const absent of absentFiles(this.#parts, collection, feed, signal)) {
      const wanted = absent.flatMap((file) => (file.mayCopyHere || wasDeletedWith(file) ? file.hash : []));
      const allowed = await trash.withoutMissed(deleted, wanted, restoring);
      await history.readmit(collection, allowed);
      barred += absent.length - allowed.length;
    }
    return barred;
  }
}
