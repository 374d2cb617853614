/** Restores one collection of this archive from the newest record that its mirrors have. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { areAsStrict, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { checkImage } from "../../../contract/collections/raster-image.ts";
import { typedAddress } from "../../../contract/identity/federation-url.ts";
import { isAmong } from "../../../contract/identity/present-id.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { RecordResponse } from "../../../protocol/collection-messages.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  isDeletion,
  knownHolders,
  ownerCustody,
  recordRules,
  type SignedCollectionRecord,
  trustedMirrors,
} from "../../../protocol/collection-record.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import type { PeerEditor } from "../../settings/peer-editor.ts";
import { WITHOUT_WAITING } from "../follow/stored-files.ts";
import { isKnownVersion, restoredEdit, unconfirmedEdit, versionEdit } from "../owner/known-versions.ts";
import type { Publisher } from "../owner/publisher.ts";
import { RecordError } from "../records/errors.ts";
import type { FeedState } from "../records/feed-state.ts";
import type { RecordCalls } from "../records/record-calls.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { type ApplyParts, applyRecord, applyWithdrawals, FROM_RECORD } from "./apply-record.ts";
import { absentFiles, fileChanges, mergedFiles } from "./feed-files.ts";
import type { LostHandovers } from "./lost-handovers.ts";
import type { LostRecords } from "./lost-records.ts";
import type { Rebuilt, RejoinGroups } from "./rebuilt.ts";
import { type Returning, type ReturningFiles, returningEdit } from "./returning-files.ts";

export interface RestorerParts extends ApplyParts {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "peerMarks" | "holdings" | "trash">;
  readonly store: RecordStore;
  readonly calls: RecordCalls;
  readonly returning: ReturningFiles;
  readonly lostHandovers: Pick<LostHandovers, "repeat">;
  readonly publisher: Pick<Publisher, "publish" | "suspend" | "countUnsignedWithdrawals">;
  readonly peerEditor: Pick<PeerEditor, "add" | "remove" | "entryOf">;
  readonly isTrusted: (nodeId: string) => boolean;
  /** This node's id, then its former ones. */
  readonly ownIds: () => readonly string[];
  readonly changes: Pick<AuditLogService, "record">;
}

export interface RestoreRequest {
  readonly collection: string;
  /** A mirror of it. */
  readonly peer: string;
  /** Set if an administrator has asked for it. */
  readonly author?: string | undefined;
}

/** A request that is repeated until its holder has sent the record. */
export interface RecordSource {
  request: RestoreRequest;
  /** The holder has shown a record that this archive has signed, and that is not restored yet. Otherwise it only claims one. */
  hasShown: boolean;
  failure?: string | undefined;
}

export interface Found {
  readonly peer: string;
  readonly local: string;
  readonly signed: SignedCollectionRecord;
  /** Whether this archive knows the version of that record, so that it has lost nothing of it. */
  readonly isKnown: boolean;
  readonly response: RecordResponse;
  /** The newest version of which the peer knows, even if it no longer got that record. */
  readonly noticed: number;
  /** Whether that version deletes the collection. */
  readonly isDeleted: boolean;
  /** See `RecordResponse`. */
  readonly applied: number | undefined;
}

/** How long the other mirrors have to respond. A later record that one of them has is restored when it calls. */
const ASK_MS = 10_000;

export const refused = (reason: string) => new RecordError("RESTORE_REFUSED", { reason });

/** The deletion of an earlier release has only rules that show nothing, even to staff. */
export const hasRules = (record: CollectionRecord): boolean => !isDeletion(record) || record.former !== undefined;

/**
 * Lost records come first, and then the newest. A record that this archive has signed since its loss has a later version than the
 * lost one, but lacks its restrictions.
 */
const byPrecedence = (one: Found, other: Found): number =>
  Number(one.isKnown) - Number(other.isKnown) || other.signed.record.version - one.signed.record.version;

/** The holder that knows of the latest version. A known record without a notice does not displace the first. */
function latestNoticed([first, ...others]: readonly [Found, ...Found[]]): Found {
  const mayBeLost = others.filter(({ isKnown, noticed, signed }) => !isKnown || noticed > signed.record.version);
  return mayBeLost.reduce((one, other) => (other.noticed > one.noticed ? other : one), first);
}

function originEdits({ collection, handovers: received, adoptions }: CollectionRecord) {
  const origin = { ...(received && { received }), ...(adoptions && { adoptions }) };
  return Object.keys(origin).length === 0 ? [] : [handoverEdit(collection, origin)];
}

export class CollectionRestorer {
  readonly #parts: RestorerParts;
  /** See `Rebuilt`. */
  readonly addedPeers = new Set<string>();
  readonly #rejoin: RejoinGroups;
  readonly #lost: Pick<LostRecords, "hide" | "closeFor">;

  constructor(parts: RestorerParts, rejoin: RejoinGroups, lost: Pick<LostRecords, "hide" | "closeFor">) {
    this.#lost = lost;
    this.#parts = parts;
    this.#rejoin = rejoin;
  }

  /** See `RejoinGroups`. */
  async rejoinGroups(peer: string, choices: Rebuilt["choices"], signal: AbortSignal): Promise<readonly string[]> {
    const { store, peerEditor, services } = this.#parts;
    // A later record may have ended an approval.
    const isLatest = ({ collection, version }: CollectionRecord) =>
      (services.collectionList.overrides.marks.awaitedVersion(collection) ?? 0) <= version;
    const records = store.allOwn().flatMap(({ record }) => (record.deleted !== true && isLatest(record) ? record : []));
    const members = await this.#rejoin({ peer, records, added: this.addedPeers, choices }, signal);
    for (const id of this.addedPeers) if (peerEditor.entryOf(id)?.owner !== "user") this.addedPeers.delete(id);
    return members;
  }

  /** Keeps `source.hasShown` up to date. @throws {RecordError} {@link PeerError} {@link StorageError} */
  async restore(source: RecordSource, signal: AbortSignal): Promise<void> {
    const { request } = source;
    const { collection, peer, author } = request;
    const first = await this.fetch(peer, request, signal);
    if (first === undefined) throw refused("it has no record of this collection that this archive has signed");
    let wasDeleted = false;
    if (this.#isDeleted(collection) || (first.isKnown && author === undefined)) {
      await this.#awaitRecord(collection, first.noticed);
      source.hasShown = false;
    } else wasDeleted = await this.#restoreNewest(first, source, signal);
    if (author === undefined) return;
    const recover = `archive-node collection recover ${collection}`;
    if (this.#isDeleted(collection)) throw refused(`it was deleted, and comes back only if you name it: ${recover}`);
    if (wasDeleted) throw refused(`it was deleted, and a collection here has its name; use ${recover} --file HASH`);
  }

  #isDeleted(collection: string): boolean {
    return this.#parts.services.collectionList.isTrashedOrErased(collection);
  }

  /** @returns whether the newest version deletes the collection */
  async #restoreNewest(first: Found, source: RecordSource, signal: AbortSignal): Promise<boolean> {
    const { store, publisher, services } = this.#parts;
    const { request } = source;
    const { collection, author } = request;
    source.hasShown = true;
    await this.#awaitRecord(collection, first.signed.record.version);
    // An archive that still has a record also still knows whom it trusts, unless an administrator says otherwise.
    const before = store.own(collection);
    const mayTrust = author !== undefined || before === undefined;
    let deletedIn: number | undefined;
    {
      using _held = await publisher.suspend(collection);
      const found = await this.#askMirrors(first, request, mayTrust, signal);
      const { noticed, isDeleted } = latestNoticed(found);
      // A holder may not have heard yet that a deletion was undone.
      if (isDeleted && !(await isKnownVersion(services.edits, collection, noticed))) deletedIn = noticed;
      await this.#awaitRecord(collection, noticed);
      for (const { peer, applied } of found) await this.#awaitApplied({ collection, peer }, applied);
      const exists = services.settings.get("collections", collection) !== undefined;
      const { trashed, version } = found[0].signed.record;
      // Nothing in the trash was to be erased, so its files come back, under the rules of that record, which show nothing.
      if (exists && trashed === true && version === deletedIn) deletedIn = undefined;
      // The next record would ask holders to erase the last copies. No record has this version, so an administrator decides.
      if (exists && deletedIn !== undefined) await this.#awaitRecord(collection, deletedIn + 1);
      const restored = this.#isDeleted(collection) ? 0 : await this.#apply(found, deletedIn, request, signal);
      await this.#hideLost(found, collection, signal);
      // Once it is open, it would be placed in a group that a manifest has founded anew.
      if (before === undefined) await this.rejoinGroups(first.peer, undefined, signal);
      await services.collectionList.overrides.marks.settle(collection, restored);
    }
    source.hasShown = false;
    // A needless version would replace a later record at a mirror that has not responded yet.
    const isBehind = (store.own(collection)?.version ?? 0) < (before?.version ?? 0);
    await publisher.publish(collection, { isForced: isBehind });
    return deletedIn !== undefined;
  }

  /** A holder that fails now must not keep the collection closed. It is asked again when it calls. */
  async #hideLost(found: readonly Found[], collection: string, signal: AbortSignal): Promise<void> {
    for (const { peer, response } of found) {
      await this.#lost.closeFor(collection, response);
      await this.#lost.hide(collection, peer, response, signal).catch(() => undefined);
    }
  }

  /**
   * A holder that a lost record has closed has only the notice of that record.
   *
   * @param beforeMs - a later version cannot have been lost
   */
  async checkNotice(request: RestoreRequest, beforeMs: number, signal: AbortSignal): Promise<void> {
    const { calls, ownIds } = this.#parts;
    const { collection, peer } = request;
    const [owner = ""] = ownIds();
    if (this.repeatsDeletion(collection) && this.#parts.isTrusted(peer)) await this.keepRestrictions(request, signal);
    const response = await calls.record(peer, { owner, collection, after: beforeMs }, signal);
    const notice = response?.notice?.notice;
    if (response === undefined || notice?.owner !== owner || notice.version > beforeMs) return;
    await this.#awaitRecord(collection, notice.version);
    await this.#lost.closeFor(collection, response);
  }

  /** Closes the collection if the peer knows of a lost version, and takes nothing else from it. See `checkNotice`. */
  async checkVersion(request: RestoreRequest, beforeMs: number, signal: AbortSignal): Promise<void> {
    const found = await this.fetch(request.peer, request, signal);
    if (found !== undefined && found.noticed <= beforeMs) await this.#awaitRecord(request.collection, found.noticed);
  }

  /**
   * Closes the collection if the holder knows of a version or a handover that is unknown here.
   *
   * @param onReached - called when the holder has responded, before anything is applied
   * @returns the version of its record
   */
  async checkHolder(
    { collection, peer }: RestoreRequest,
    signal: AbortSignal,
    onReached?: () => void,
  ): Promise<number | undefined> {
    const { ownIds, lostHandovers } = this.#parts;
    const response = await this.#ask(peer, collection, signal);
    onReached?.();
    const { signed, notice, handover, applied } = response ?? {};
    if (handover?.handover.collection === collection) await lostHandovers.repeat(handover);
    for (const found of [signed?.record, notice?.notice]) {
      if (found !== undefined && ownIds().includes(found.owner)) await this.#awaitRecord(collection, found.version);
    }
    await this.#awaitApplied({ collection, peer }, applied);
    await this.#lost.closeFor(collection, response ?? {});
    // An unknown version is restored as a whole, and what it does not know is hidden then.
    if (signed !== undefined && (await isKnownVersion(this.#parts.services.edits, collection, signed.record.version)))
      await this.#lost.hide(collection, peer, response, signal);
    return signed?.record.version;
  }

  /**
   * After a change of keys, the deletion of a collection is signed again, and replaces a lost record that had undone it.
   * Only the restrictions of that record are kept for a recovery, because the former key may have been stolen.
   */
  async keepRestrictions({ collection, peer }: RestoreRequest, signal: AbortSignal): Promise<void> {
    const { calls, ownIds, store, services } = this.#parts;
    const [owner = "", ...former] = ownIds();
    const { signed, notice } = (await calls.record(peer, { owner, collection }, signal)) ?? {};
    const isLost = async (one: Pick<CollectionRecord, "owner" | "version"> | undefined) =>
      one !== undefined &&
      former.includes(one.owner) &&
      !(await isKnownVersion(services.edits, collection, one.version));
    const record = signed && (await isLost(signed.record)) ? beforeDeletion(signed.record) : undefined;
    const lost = [record, (await isLost(notice?.notice)) ? notice?.notice : undefined];
    const { overrides } = services.collectionList;
    // A holder that was away or restored may still have a record whose loss was settled long ago.
    if (lost.some((one) => one !== undefined && !overrides.marks.isSettled(collection, one.version)))
      await overrides.marks.awaitAfterRestore([collection]);
    if (record === undefined) return;
    await calls.fetchBlocks(peer, ownRef(collection), record, signal);
    const feed = await store.readFeed(ownRef(collection), record, signal);
    using _erasing = await services.collectionList.erasing.acquire(collection, signal);
    if (!services.collectionList.isErased(collection)) return;
    const rules = hasRules(record) ? recordRules(record) : undefined;
    if (rules !== undefined)
      await services.collectionList.restrictErased(collection, { ...rules, ...ownerCustody(record) });
    await applyWithdrawals(this.#parts, collection, feed, new Date(record.version).toISOString(), signal);
  }

  /** Whether `keepRestrictions` applies. */
  repeatsDeletion(collection: string): boolean {
    const { ownIds, store, services } = this.#parts;
    return ownIds().length > 1 && store.own(collection) !== undefined && services.collectionList.isErased(collection);
  }

  /** Closes the collection if this archive does not know that version. */
  async #awaitRecord(collection: string, version: number): Promise<void> {
    const { edits, collectionList } = this.#parts.services;
    if (!(await isKnownVersion(edits, collection, version)))
      await collectionList.overrides.marks.awaitRecord(collection, version);
  }

  /**
   * Closes the collection if a holder enforces a version that this archive does not know. That claim is not signed, so it
   * counts only from a trusted holder, and only as far ahead as a fast clock explains: a higher version would mask later losses.
   */
  async #awaitApplied({ collection, peer }: RestoreRequest, applied: number | undefined): Promise<void> {
    if (applied !== undefined && applied <= Date.now() + ASFP_LIMITS.clockSlackMs && this.#parts.isTrusted(peer))
      await this.#awaitRecord(collection, applied);
  }

  #ask(peer: string, collection: string, signal: AbortSignal): Promise<RecordResponse | undefined> {
    const [owner = ""] = this.#parts.ownIds();
    return this.#parts.calls.record(peer, { owner, collection }, signal);
  }

  /** @returns `undefined` if the peer has no record that this archive has signed */
  async fetch(peer: string, request: RestoreRequest, signal: AbortSignal): Promise<Found | undefined> {
    const { ownIds, store, isTrusted } = this.#parts;
    const { collection, author } = request;
    const [owner = "", ...former] = ownIds();
    const response = await this.#ask(peer, collection, signal);
    if (response === undefined) return undefined;
    const { signed, local, notice, applied } = response;
    // A former key may have been stolen, and the peer may have lost its approval since the request.
    const takesFormer = isTrusted(request.peer) && (author !== undefined || store.own(collection) === undefined);
    const signers = takesFormer ? [owner, ...former] : [owner];
    if (signed === undefined || local === undefined || !signers.includes(signed.record.owner)) return undefined;
    const noticed = notice !== undefined && signers.includes(notice.notice.owner) ? notice.notice.version : 0;
    const latest = notice !== undefined && noticed > signed.record.version ? notice.notice : signed.record;
    const isKnown = await isKnownVersion(this.#parts.services.edits, collection, signed.record.version);
    return {
      peer,
      local,
      signed,
      isKnown,
      response,
      noticed: latest.version,
      isDeleted: isDeletion(latest),
      applied,
    };
  }

  /** Follows the lists of mirrors as long as they lead to later records. @returns them `byPrecedence` */
  async #askMirrors(
    first: Found,
    request: RestoreRequest,
    mayTrust: boolean,
    signal: AbortSignal,
  ): Promise<readonly [Found, ...Found[]]> {
    const { peerEditor, current } = this.#parts;
    const found = [first];
    const asked = new Set([first.peer]);
    const added: string[] = [];
    let newest = first;
    for (let before: Found | undefined; newest !== before; newest = found[0] ?? first) {
      before = newest;
      const mirrors = trustedMirrors(newest.signed.record).filter(({ node_id }) => !asked.has(current(node_id)));
      for (const mirror of mirrors) {
        asked.add(current(mirror.node_id));
        if (mayTrust && (await this.#trust(mirror, request.author ?? ""))) added.push(mirror.node_id);
      }
      const waiting = anySignal([signal, AbortSignal.timeout(ASK_MS)]);
      const asking = mirrors.map(({ node_id }) =>
        this.fetch(current(node_id), request, waiting).catch(() => undefined),
      );
      found.push(...(await Promise.all(asking)).flatMap((one) => one ?? []));
      found.sort(byPrecedence);
    }
    const isListed = isAmong(
      trustedMirrors(newest.signed.record).map(({ node_id }) => node_id),
      current,
    );
    for (const id of added.filter((one) => !isListed(one))) await peerEditor.remove(id, request.author ?? "");
    return [newest, ...found.slice(1)];
  }

  /** A peer that has an entry or a block here stays as it is. @returns whether it was added */
  async #trust({ node_id: id, addresses }: CollectionRecord["mirrors"][number], author: string): Promise<boolean> {
    const { peerEditor, isTrusted, current, services, changes } = this.#parts;
    const endpoints = addresses.flatMap((address) => typedAddress(address) ?? []);
    const entries = services.settings.entries("peers").map(({ key }) => key);
    if (isTrusted(current(id)) || isAmong(entries, current)(id)) return false;
    try {
      await peerEditor.add(id, endpoints[0] ?? "", author, { address: endpoints.join(" ") });
    } catch {
      // Blocked, or peers are managed in Kubernetes. The status lists it as not trusted.
      return false;
    }
    this.addedPeers.add(id);
    await changes.record(author, { action: "trust-peer", subject: id });
    return true;
  }

  /**
   * @param deletedIn - the version that has deleted the collection. None of its files is copied then
   * @returns the version up to which nothing is lost any more
   */
  async #apply(
    found: readonly [Found, ...Found[]],
    deletedIn: number | undefined,
    request: RestoreRequest,
    signal: AbortSignal,
  ): Promise<number> {
    const { store, calls, services, changes } = this.#parts;
    const [{ peer, signed }] = found;
    const { record } = signed;
    const { collection, version } = record;
    const ref = ownRef(collection);
    const isKnown = await isKnownVersion(services.edits, collection, version);
    const returning = returningEdit(collection, deletedIn === undefined ? this.#returning(found, isKnown) : null);
    if (isKnown) {
      // Only the files are wanted.
      await services.edits.write(returning);
      return version;
    }
    if (record.offer?.signed !== undefined) {
      // The rules and files come from the new owner. The record is only kept up for the holders that still follow it.
      await this.#parts.lostHandovers.repeat(record.offer.signed, record.offer.since);
      await calls.fetchBlocks(peer, ref, record, signal);
      await store.save(ref, { signed }, signal, restoredEdit(collection, version));
      return version;
    }
    const rules = this.#rulesOf(record);
    await calls.fetchBlocks(peer, ref, record, signal);
    if (deletedIn !== undefined && services.settings.get("collections", collection) === undefined) {
      const edits = [
        editOf("collections", collection, null, ""),
        restoredEdit(collection, deletedIn),
        // Its notice must not close the collection after a recovery.
        versionEdit(collection, deletedIn),
        unconfirmedEdit(record),
      ];
      // An earlier record may lack the last restrictions, and a stored one of the trash would be signed as erased.
      await (record.deleted === true ? store.save(ref, { signed }, signal, ...edits) : services.edits.write(...edits));
      return deletedIn;
    }
    const image = record.image === undefined ? undefined : await calls.image(peer, record, signal);
    const feed = await store.readFeed(ref, record, signal);
    await applyRecord(this.#parts, { record, rules }, feed, signal);
    if (deletedIn !== undefined) await this.#withdrawAbsent(collection, feed, signal);
    const { disputed } = await mergedFiles(services, collection, fileChanges(feed, false), signal);
    // No record has this version, so an administrator decides.
    if (disputed.length > 0) await services.collectionList.overrides.marks.awaitRecord(collection, version + 1);
    await this.restoreImage(collection, image);
    const placement = placementEdit(collection, record.placement);
    const received = originEdits(record);
    await store.save(
      ref,
      { signed },
      signal,
      restoredEdit(collection, version),
      unconfirmedEdit(record),
      returning,
      placement,
      ...received,
    );
    const subject = `${collection} from its mirrors, as of ${new Date(version).toISOString()}`;
    await changes.record(request.author ?? "", { action: "restore", collection, subject });
    return version;
  }

  /** The collection here is an older state or a namesake. Its next record must not offer the deleted files again. */
  async #withdrawAbsent(collection: string, feed: FeedState, signal: AbortSignal): Promise<void> {
    const decision = { ...FROM_RECORD, cause: "deleted", unlessHeld: true } as const;
    for await (const files of absentFiles(this.#parts, collection, feed, signal)) {
      for (const { hash } of files.filter(({ cause }) => cause === undefined))
        await this.#parts.services.withdrawals.withdraw(collection, hash, WITHOUT_WAITING, decision);
    }
  }

  #rulesOf(record: CollectionRecord): CollectionRules {
    const { collection, networks = [], custodians } = record.undeclared === true ? beforeDeletion(record) : record;
    const { services, isTrusted, current } = this.#parts;
    // The rules of a deletion only close the mirrors, and lack the exclusions that applied until then.
    const signed = recordRules(record.trashed === true ? record : beforeDeletion(record));
    const isClosed =
      record.deleted === true || (record.undeclared === true && !services.collectionList.isDeclared(collection));
    if (signed === undefined) throw refused("its record has a rule that this version does not know; upgrade the node");
    const rules: CollectionRules = { ...signed, networks, ...(isClosed && { access: "Private" }) };
    const entry = services.settings.get("collections", collection)?.value;
    if (entry?.mirror !== undefined) throw refused("a mirror of another collection has its name; remove that mirror");
    if (entry === undefined || !services.collectionList.isDeclared(collection)) return rules;
    const isSigned = isAmong(custodians, current);
    const { custodians: named = [] } = services.collectionList.namedCustody(entry);
    const hasOthers = named.some((id) => isTrusted(current(id)) && !isSigned(id));
    if (areAsStrict(services.collectionList.asWritten(entry), rules) && !hasOthers) return rules;
    const needed = JSON.stringify({ ...rules, custodians }).slice(0, 600);
    throw refused(`the configuration is less restricted than its record; remove it there, or set ${needed}`);
  }

  /** @param isKnown - whether the record that this archive has stays in force */
  #returning(found: readonly [Found, ...Found[]], isKnown: boolean): Returning {
    const { store, returning, isTrusted, current } = this.#parts;
    const { record } = found[0].signed;
    const named = new Map([
      ...trustedMirrors(record).map(({ node_id, collection }) => [node_id, collection] as const),
      ...found.map(({ peer, local }) => [peer, local] as const),
    ]);
    // A recovery that is running goes on, and so does the wait for the holders of an earlier restore.
    const { awaited = [], ...running } = returning.of(record.collection) ?? {};
    const own = store.own(record.collection);
    const holders = knownHolders(isKnown ? (own ?? record) : record).filter((id) => !isTrusted(current(id)));
    return {
      ...running,
      sources: [...named].map(([peer, collection]) => ({ peer, collection })),
      awaited: own === undefined ? holders : holders.filter(isAmong(awaited, current)),
      isCopying: true,
    };
  }

  /** An image that users have set since the last record stays. */
  async restoreImage(collection: string, bytes: Buffer | undefined): Promise<void> {
    const { images } = this.#parts.services.collectionList;
    const own = images.hashOf(collection);
    if (own !== undefined && own !== this.#parts.store.own(collection)?.image) return;
    const checked = bytes && checkImage(bytes);
    if (bytes && checked && "type" in checked) await images.save(collection, { type: checked.type, bytes }, "");
    else if (own !== undefined) await images.remove(collection, "");
  }
}
