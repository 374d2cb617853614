/**
 * Undoes a deletion that an administrator names, from the trash, the backups and the mirrors. It readmits the files,
 * and `ReturningFiles` then gets them.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import type { BackedUp, BackupSource } from "../../../archive/trash/backup-source.ts";
import { noteVersions } from "../../../archive/withdrawals/known-versions.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { costsOf } from "../../../contract/collection-costs.ts";
import { type CollectionRules, rulesOf, stricterRules, tightened } from "../../../contract/collection-rules.ts";
import { custodyOf, narrowerCustody } from "../../../contract/custody.ts";
import type { PresentId } from "../../../contract/present-id.ts";
import type { Recoverable, Recovered } from "../../../contract/restore-status.ts";
import { COLLECTIONS, type CollectionConfig } from "../../../contract/settings/collections.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { FEED_LIMITS } from "../../../protocol/collection-feed.ts";
import type { CollectionOffer } from "../../../protocol/collection-messages.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  knownHolders,
  ownerCustody,
  recordRules,
  trustedMirrors,
} from "../../../protocol/collection-record.ts";
import { hasFiles, WITHOUT_WAITING } from "../follow/stored-files.ts";
import { isKnownVersion, restoredEdit, unconfirmedEdit } from "../owner/known-versions.ts";
import { RecordError } from "../records/errors.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef } from "../records/record-store.ts";
import { applyContent } from "./apply-record.ts";
import { type CollectionRestorer, type Found, hasRules, type RestorerParts } from "./collection-restorer.ts";
import { absentFiles, fileChanges, mergedFiles } from "./feed-files.ts";
import { MAX_LISTED, recoverableOf } from "./recoverable.ts";
import { type Returning, returningEdit, withNamedFiles } from "./returning-files.ts";

export interface DeletedContentParts extends RestorerParts {
  readonly services: RestorerParts["services"] & Pick<ArchiveServices, "collections" | "blobs">;
  readonly backups: BackupSource;
  /** The peers that are connected and support mirrors. */
  readonly connected: () => readonly string[];
  readonly nameOf: (nodeId: string) => string;
}

type Offer = CollectionOffer & { readonly peer: string };

interface Published {
  readonly signed: Found["signed"];
  /** As it was before the deletion. */
  readonly record: CollectionRecord;
  readonly feed: FeedState;
}

interface Readmission {
  readonly author: string;
  readonly backup: BackedUp | undefined;
}

interface InBackups extends Pick<Recovered, "backupProblem"> {
  readonly backedUp: ReadonlyMap<string, BackedUp>;
}

/** How long holders have to respond, for a list and for a recovery. */
const ASK_MS = { list: 3_000, recover: 15_000 } as const;
/** How long the backups are searched for a list. */
const SEARCH_MS = 20_000;
const VALUES_PER_WRITE = 500;
/** They are one line of the journal, most of them twice. */
const MAX_NAMED = 1_000;
const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };

const refusal = (collection: string, reason: string) => new RecordError("RECOVERY_REFUSED", { collection, reason });

const sourceNames = (hasBackups: boolean, hasMirrors: boolean): string =>
  [hasBackups && "backups", hasMirrors && "mirrors"].filter(Boolean).join(" and ");

const notInBackups = ({ backupProblem }: InBackups, what: string): string =>
  backupProblem === undefined ? `no backup has ${what}` : `the backups cannot be read (${backupProblem})`;

/** If all files were withdrawn one by one, the collection must come back before they can. */
const givesBack = ({ files, missing, withdrawn }: BackedUp): boolean =>
  files.length > 0 || (missing.length === 0 && withdrawn.length > 0);

const NO_HOLDER = "no trusted peer that responds keeps a mirror of it; connect a holder, and try again";

export class DeletedContent {
  readonly #parts: DeletedContentParts;
  readonly #restorer: CollectionRestorer;

  constructor(parts: DeletedContentParts, restorer: CollectionRestorer) {
    this.#parts = parts;
    this.#restorer = restorer;
  }

  async list(signal: AbortSignal): Promise<readonly Recoverable[]> {
    const { services, store, returning, nameOf } = this.#parts;
    const deleted = services.collectionList.deleted();
    const collections = [...deleted, ...services.collectionList.own().map(({ name }) => name)].sort();
    const trash = Map.groupBy(await services.trash.list(signal), ({ collection }) => collection);
    const within = anySignal([signal, AbortSignal.timeout(SEARCH_MS)]);
    const { backedUp, ...problem } = await this.#inBackups({ collections }, within);
    const found: Omit<Recoverable, "holders">[] = [];
    for (const collection of collections) {
      const feed = await store.feed(ownRef(collection), signal);
      const isDeleted = deleted.includes(collection);
      const published = isDeleted ? [] : await this.#withdrawnIn(collection, feed, signal);
      const kept = recoverableOf({
        isDeleted,
        published,
        trash: trash.get(collection) ?? [],
        backedUp: backedUp.get(collection),
      });
      const isGivenUp = returning.isGivenUp(collection);
      if (isDeleted || isGivenUp || kept.files.length > 0 || problem.backupProblem)
        found.push({ collection, isDeleted, isGivenUp, ...kept, ...problem });
    }
    const offers = found.length === 0 ? [] : await this.#offers([], ASK_MS.list, signal);
    return found.flatMap((one) => {
      const holders = offers
        .filter(({ collection }) => collection === one.collection)
        .map(({ peer, files }) => ({ nodeId: peer, name: nameOf(peer), files }));
      const mayBeKept = (one.keptIn ?? one.backupProblem ?? holders[0] ?? store.own(one.collection)) !== undefined;
      return mayBeKept || !one.isDeleted ? { ...one, holders } : [];
    });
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
    if (isDeleted && files.length === 0) return this.#recoverCollection(collection, author, signal);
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

  /** A bucket that is down must not block the other sources. */
  #inBackups(wanted: Parameters<BackupSource["find"]>[0], signal: AbortSignal): Promise<InBackups> {
    return this.#parts.backups.find(wanted, signal).then(
      (backedUp) => ({ backedUp }),
      (error: unknown) => ({ backedUp: new Map(), backupProblem: messageOf(error) }),
    );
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
    return this.#parts.services.settings.reserved("collections").has(collection);
  }

  async #withdrawnIn(collection: string, feed: FeedState, signal: AbortSignal): Promise<Recoverable["files"]> {
    const { services } = this.#parts;
    const { disputed } = await mergedFiles(services, collection, fileChanges(feed, false), signal);
    const hashes = [...feed.withdrawnFiles(), ...disputed].slice(-MAX_LISTED).reverse();
    const names = hashes.length === 0 ? undefined : await services.withdrawals.namesIn(collection);
    return Array.from(await services.history.states(collection, hashes, signal), ([hash, { withdrawal }]) => {
      const [filename, withdrawnAt] = [names?.get(hash), !withdrawal?.isDateUnknown && withdrawal?.at];
      return { hash, ...(filename && { filename }), ...(withdrawnAt && { withdrawnAt }) };
    });
  }

  /** What the connected peers and these ones keep of this archive's collections, as far as they are trusted. */
  async #offers(peers: readonly string[], waitMs: number, signal: AbortSignal): Promise<readonly Offer[]> {
    const { calls, connected, isTrusted, ownIds } = this.#parts;
    const waiting = anySignal([signal, AbortSignal.timeout(waitMs)]);
    const ask = async (peer: string) => {
      const offers = (await calls.offers(peer, waiting).catch(() => undefined)) ?? [];
      return offers.flatMap((offer) => (ownIds().includes(offer.owner) ? { ...offer, peer } : []));
    };
    return (await Promise.all([...new Set([...peers, ...connected()])].filter(isTrusted).map(ask))).flat();
  }

  /** @returns the holders that respond, and as sources also the other mirrors, which may return later */
  async #holders(collection: string, signal: AbortSignal) {
    const { store, current } = this.#parts;
    const own = store.own(collection);
    const last = own && beforeDeletion(own);
    const all = await this.#offers(last ? knownHolders(last).map(current) : [], ASK_MS.recover, signal);
    const offers = all.filter((offer) => offer.collection === collection);
    const named = new Map([
      ...(last ? trustedMirrors(last) : []).map((mirror) => [current(mirror.node_id), mirror.collection] as const),
      ...offers.map(({ peer, local }) => [peer, local] as const),
    ]);
    const sources: Returning["sources"] = Array.from(named, ([peer, local]) => ({ peer, collection: local }));
    return { offers, sources };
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
    const inBackups = await this.#inBackups({ collections: [collection], hashes: wanted }, signal);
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
    const { offers, sources } = await this.#holders(collection, signal);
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

  /** The collection stays deleted until the last write, so an interruption leaves nothing half open. */
  async #recoverCollection(collection: string, author: string, signal: AbortSignal): Promise<Partial<Recovered>> {
    const { services, store, publisher, changes, backups } = this.#parts;
    this.#checkName(collection);
    using _kept = backups.guard.hold();
    const inBackups = await this.#inBackups({ collections: [collection] }, signal);
    const backup = inBackups.backedUp.get(collection);
    const isBackedUp = backup !== undefined && givesBack(backup);
    const { offers, sources } = await this.#holders(collection, signal);
    if (!isBackedUp && offers.length === 0)
      throw refusal(collection, `${notInBackups(inBackups, "its files")}, and ${NO_HOLDER}`);
    const found = await this.#recordsAt(offers, author, anySignal([signal, AbortSignal.timeout(ASK_MS.recover)]));
    using _publishing = await publisher.suspend(collection);
    using _erasing = await services.collectionList.erasing.acquire(collection, signal);
    if (!services.collectionList.isErased(collection)) throw refusal(collection, "it has been recovered meanwhile");
    const lost = await this.#lostAmong(found, store.own(collection));
    const published = await this.#lastPublished(collection, lost[0], signal);
    if (!isBackedUp) await this.#checkHeld(collection, published?.feed, offers, signal);
    const { entry, ...doubt } = this.#entryOf(collection, { lost, found }, inBackups);
    await backup?.applyTakedowns();
    const ofRecord = published ? await this.#applyPublished(published, found, { author, backup }, signal) : [];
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
    await services.collectionList.overrides.settle(collection, published?.record.version ?? 0);
    const subject = `the deleted collection ${collection} from its ${sourceNames(isBackedUp, isCopying)}, with access ${entry.access}`;
    await changes.record(author, { action: "restore", collection, subject });
    return { ...counts, ...doubt };
  }

  /** @returns `undefined` if it was never mirrored */
  async #lastPublished(
    collection: string,
    lost: Found | undefined,
    signal: AbortSignal,
  ): Promise<Published | undefined> {
    const { store, calls } = this.#parts;
    const ref = ownRef(collection);
    const signed = lost?.signed ?? store.get(ref)?.signed;
    if (signed === undefined) return undefined;
    const record = beforeDeletion(signed.record);
    if (lost !== undefined) await calls.fetchBlocks(lost.peer, ref, record, signal);
    return { signed, record, feed: await store.readFeed(ref, record, signal) };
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
  async #applyPublished(
    { record, feed }: Published,
    found: readonly Found[],
    request: Readmission,
    signal: AbortSignal,
  ) {
    const { collection, version } = record;
    await applyContent(this.#parts, record, feed, new Date().toISOString(), signal);
    const waiting = anySignal([signal, AbortSignal.timeout(ASK_MS.recover)]);
    await this.#restorer.restoreImage(collection, await this.#imageOf(record, found, waiting));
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

  /** The strictest of the last rules. It is private unless they are known to be the last ones. */
  #entryOf(
    name: string,
    { lost, found }: Readonly<Record<"lost" | "found", readonly Found[]>>,
    { backedUp, ...problem }: InBackups,
  ) {
    const { services, current } = this.#parts;
    const backup = backedUp.get(name);
    const last = services.collectionList.beforeErasure(name).entry;
    const exact = [this.#recordedEntry(name, lost, found), last && { ...last, name }].filter(
      (one) => one !== undefined,
    );
    const [first = { name, ...PRIVATE }, ...others] = [...exact, ...(backup?.rules ?? [])];
    const strictest = others.reduce((one, other) => ({ name, ...(tightened(one, other, current) ?? one) }), first);
    const isInDoubt = exact.length === 0 || backup?.isInDoubt === true || problem.backupProblem !== undefined;
    const rules = isInDoubt ? tightened(strictest, { ...custodyOf(strictest), ...PRIVATE }, current) : undefined;
    const entry: CollectionConfig = { name, ...(rules ?? strictest), ...costsOf(last ?? {}) };
    return { entry, ...problem, ...(isInDoubt && { isInDoubt }) };
  }

  #recordedEntry(name: string, lost: readonly Found[], found: readonly Found[]): CollectionConfig | undefined {
    const { services, store, current } = this.#parts;
    const own = store.own(name);
    const isComplete = own !== undefined && lost.length === 0 && hasRules(own);
    const records = [...(own ? [own] : []), ...(isComplete ? [] : found.map(({ signed }) => signed.record))];
    const isExact = isComplete && services.collectionList.overrides.rollbackOf(name) === undefined;
    return records.length === 0 ? undefined : strictestOf(name, records, isExact ? [] : [PRIVATE], current);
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

/** Pure. */
function strictestOf(
  name: string,
  all: readonly CollectionRecord[],
  more: readonly CollectionRules[],
  current: PresentId,
): CollectionConfig {
  const records = all.filter(hasRules).map(beforeDeletion);
  const rules = records.map((record): CollectionRules => {
    const signed = recordRules(record);
    if (signed === undefined) throw refusal(name, "its record has a rule that is unknown here; upgrade the node");
    return rulesOf({ ...signed, networks: record.networks ?? [] });
  });
  const custody = (records.length > 0 ? records : all)
    .map(ownerCustody)
    .reduce((one, other) => narrowerCustody(one, other, current));
  return { name, ...[...rules, ...more].reduce(stricterRules), ...custody };
}
