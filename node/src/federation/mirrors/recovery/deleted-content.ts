/**
 * Undoes a deletion that an administrator names, with the copies at the mirrors. It readmits the files, and
 * `ReturningFiles` then gets them.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { costsOf } from "../../../contract/collection-costs.ts";
import { type CollectionRules, rulesOf, stricterRules, tightened } from "../../../contract/collection-rules.ts";
import { narrowerCustody } from "../../../contract/custody.ts";
import type { PresentId } from "../../../contract/present-id.ts";
import type { Recoverable } from "../../../contract/restore-status.ts";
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
import { hasFiles } from "../follow/stored-files.ts";
import { isKnownVersion, restoredEdit, unconfirmedEdit } from "../owner/known-versions.ts";
import { RecordError } from "../records/errors.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef } from "../records/record-store.ts";
import { applyContent } from "./apply-record.ts";
import { type CollectionRestorer, type Found, hasRules, type RestorerParts } from "./collection-restorer.ts";
import { absentFiles, fileChanges, mergedFiles } from "./feed-files.ts";
import { type Returning, returningEdit, withNamedFiles } from "./returning-files.ts";

export interface DeletedContentParts extends RestorerParts {
  readonly services: RestorerParts["services"] & Pick<ArchiveServices, "collections" | "blobs">;
  /** The peers that are connected and support mirrors. */
  readonly connected: () => readonly string[];
  readonly nameOf: (nodeId: string) => string;
}

type Offer = CollectionOffer & { readonly peer: string };

/** How long holders have to respond, for a list and for a recovery. */
const ASK_MS = { list: 3_000, recover: 15_000 } as const;
const MAX_LISTED = 100;
/** They are one line of the journal, most of them twice. */
const MAX_NAMED = 1_000;
const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };

const refusal = (collection: string, reason: string) => new RecordError("RECOVERY_REFUSED", { collection, reason });

export class DeletedContent {
  readonly #parts: DeletedContentParts;
  readonly #restorer: CollectionRestorer;

  constructor(parts: DeletedContentParts, restorer: CollectionRestorer) {
    this.#parts = parts;
    this.#restorer = restorer;
  }

  async list(signal: AbortSignal): Promise<readonly Recoverable[]> {
    const { services, store, returning, nameOf } = this.#parts;
    const deleted = services.collectionList.deleted().filter((name) => services.collectionList.isErased(name));
    const found: Omit<Recoverable, "holders">[] = [];
    for (const collection of [...deleted, ...services.collectionList.own().map(({ name }) => name)].sort()) {
      const feed = await store.feed(ownRef(collection), signal);
      const isDeleted = deleted.includes(collection);
      const files = isDeleted ? [] : await this.#withdrawnIn(collection, feed, signal);
      const isGivenUp = returning.isGivenUp(collection);
      if (isDeleted || isGivenUp || files.length > 0) found.push({ collection, isDeleted, isGivenUp, files });
    }
    const offers = found.length === 0 ? [] : await this.#offers([], ASK_MS.list, signal);
    return found.flatMap((one) => {
      const holders = offers
        .filter(({ collection }) => collection === one.collection)
        .map(({ peer, files }) => ({ nodeId: peer, name: nameOf(peer), files }));
      return holders.length > 0 || store.own(one.collection) !== undefined ? { ...one, holders } : [];
    });
  }

  /** @param files - none: the whole collection @throws {RecordError} {@link PeerError} {@link StorageError} */
  async recover(collection: string, files: readonly string[], author: string, signal: AbortSignal): Promise<void> {
    const { services, returning } = this.#parts;
    if (files.length === 0 && (await this.#takeFromTrash({ collection }, author, signal))) return;
    const isDeleted = this.#isDeleted(collection);
    if (isDeleted && files.length === 0) return this.#recoverCollection(collection, author, signal);
    if (isDeleted) throw refusal(collection, "the collection is deleted; recover it first, and then these files");
    if (!services.collectionList.own().some(({ name }) => name === collection))
      throw refusal(collection, "this archive has no such collection; after a loss, first restore it from a mirror");
    if (files.length > 0) return this.#recoverFiles(collection, files, author, signal);
    if (returning.all().some((one) => one.collection === collection && one.isUndeleted && one.isCopying)) return;
    throw refusal(collection, "a collection with this name exists; name the files that you want back");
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
    const files = Array.from(await services.history.states(collection, hashes, signal), ([hash, { withdrawal }]) => {
      const [filename, withdrawnAt] = [names?.get(hash), !withdrawal?.isDateUnknown && withdrawal?.at];
      return { hash, ...(filename && { filename }), ...(withdrawnAt && { withdrawnAt }) };
    });
    return files.sort((one, other) => (other.withdrawnAt ?? "").localeCompare(one.withdrawnAt ?? ""));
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
    if (offers.length === 0)
      throw refusal(collection, "no trusted peer that responds keeps a mirror of it; connect a holder, and try again");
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
    const { services, store, publisher, returning, changes } = this.#parts;
    const feed = await store.feed(ownRef(collection), signal);
    const unknown = wanted.find((hash) => !feed.isListed(hash));
    if (unknown !== undefined) throw refusal(collection, `no mirror has ever been offered the file ${unknown}`);
    const { sources } = await this.#holders(collection, signal);
    // Afterwards the publisher compares all files again, and ends these withdrawals at the holders.
    using _publishing = await publisher.suspend(collection);
    using _erasing = await services.collectionList.erasing.acquire(collection, signal);
    if (this.#isDeleted(collection)) throw refusal(collection, "the collection has been deleted meanwhile");
    const states = await services.history.states(collection, wanted, signal);
    const next = withNamedFiles(returning.of(collection), sources, [...states.values()]);
    if (next.files.length > MAX_NAMED) throw refusal(collection, "too many files are still awaited; try again later");
    await services.history.readmit(collection, wanted, returningEdit(collection, next));
    for (const hash of wanted) {
      const subject = `the withdrawn file ${hash} of ${collection} from its mirrors`;
      await changes.record(author, { action: "restore", collection, subject });
    }
  }

  /** The collection stays deleted until the last write, so an interruption leaves nothing half open. */
  async #recoverCollection(collection: string, author: string, signal: AbortSignal): Promise<void> {
    const { services, store, calls, publisher, changes } = this.#parts;
    const ref = ownRef(collection);
    this.#checkName(collection);
    const { offers, sources } = await this.#holders(collection, signal);
    const waiting = anySignal([signal, AbortSignal.timeout(ASK_MS.recover)]);
    const found = await this.#recordsAt(offers, author, waiting);
    using _publishing = await publisher.suspend(collection);
    using _erasing = await services.collectionList.erasing.acquire(collection, signal);
    if (!services.collectionList.isErased(collection)) throw refusal(collection, "it has been recovered meanwhile");
    const own = store.get(ref)?.signed;
    const lost = await this.#lostAmong(found, own?.record);
    const signed = lost[0]?.signed ?? own;
    if (signed === undefined) throw refusal(collection, "no holder has a record that this archive has signed");
    const record = beforeDeletion(signed.record);
    if (lost[0] !== undefined) await calls.fetchBlocks(lost[0].peer, ref, record, signal);
    const feed = await store.readFeed(ref, record, signal);
    const isKept = offers.some(({ files }) => files > 0) || (await hasFiles(services, collection, signal));
    if (feed.countFiles() > 0 && !isKept)
      throw refusal(
        collection,
        "the holders that respond report none of its files; their numbers are up to a minute old",
      );
    const entry = this.#entryOf(collection, lost, found);
    await applyContent(this.#parts, record, feed, new Date().toISOString(), signal);
    await this.#restorer.restoreImage(collection, await this.#imageOf(record, found, waiting));
    const barred = await this.#readmitFiles(collection, feed, author, signal);
    const isKnown = await isKnownVersion(services.edits, collection, record.version);
    await store.save(
      ref,
      { signed },
      signal,
      ...(isKnown ? [] : [restoredEdit(collection, record.version)]),
      // The next blocks withdraw the barred files. That is nobody's decision to erase their last copies.
      ...(isKnown && barred === 0 ? [] : [unconfirmedEdit(record, Math.ceil(barred / FEED_LIMITS.files))]),
      editOf("collections", collection, entry, author),
      placementEdit(collection, record.placement),
      returningEdit(collection, { sources, awaited: [], isCopying: true, isUndeleted: true }),
    );
    await services.collectionList.overrides.settle(collection, record.version);
    const subject = `the deleted collection ${collection} from its mirrors, with access ${entry.access}`;
    await changes.record(author, { action: "restore", collection, subject });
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
  #entryOf(name: string, lost: readonly Found[], found: readonly Found[]): CollectionConfig {
    const { services, store, current } = this.#parts;
    const own = store.own(name);
    const isComplete = own !== undefined && lost.length === 0 && hasRules(own);
    const records = [...(own ? [own] : []), ...(isComplete ? [] : found.map(({ signed }) => signed.record))];
    const isExact = isComplete && services.collectionList.overrides.rollbackOf(name) === undefined;
    const recorded = strictestOf(name, records, isExact ? [] : [PRIVATE], current);
    const last = services.collectionList.beforeErasure(name).entry;
    return { name, ...((last && tightened(recorded, last, current)) ?? recorded), ...costsOf(last ?? {}) };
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
  async #readmitFiles(collection: string, feed: FeedState, author: string, signal: AbortSignal): Promise<number> {
    const { edits, history, collectionList, trash } = this.#parts.services;
    const deleted = { name: collection, deletedAt: collectionList.absentSince(collection), isRebuilt: false };
    const restoring = { record: (change: ChangeDetails) => this.#parts.changes.record(author, change), signal };
    const seconds = (time = "") => Math.floor(Date.parse(time) / 1_000);
    const erasedAt = seconds((await edits.get(COLLECTIONS.editKind, collection, signal))?.editedAt);
    // The feed may lack the last files that were deleted one by one.
    const wasDeletedWith = ({ cause, withdrawal }: KnownFile) =>
      cause === "deleted" && seconds(withdrawal?.at) >= erasedAt;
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
