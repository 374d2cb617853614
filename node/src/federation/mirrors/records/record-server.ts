/** Responds to peers about the collections that this archive owns or mirrors, and decides who may have their records. */

import type { AccessPolicy } from "../../../archive/access.ts";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import { hasOwnPages } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { literalId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { FeedBlock } from "../../../protocol/collection-feed.ts";
import { isValidHandover, type SignedHandover } from "../../../protocol/collection-handover.ts";
import {
  COLLECTION_RECORDS,
  type CollectionOffer,
  type HistoryPart,
  type RecordQuery,
  type RecordResponse,
} from "../../../protocol/collection-messages.ts";
import {
  admittedBy,
  type CollectionRecord,
  type CollectionRef,
  isRemoval,
  knownHolders,
  needsCustody,
  recordRules,
  rulesVersionOf,
  type SignedCollectionRecord,
  type SignedNotice,
} from "../../../protocol/collection-record.ts";
import { DocumentTags } from "../../documents/document-tags.ts";
import { marksKept } from "./displaced-records.ts";
import type { HeldRecord } from "./record-edits.ts";
import { ownRef, type RecordStore } from "./record-store.ts";

export interface RecordServerParts {
  readonly services: Pick<ArchiveServices, "collectionList" | "collections" | "withdrawnPages" | "mirrorStates">;
  readonly access: Pick<AccessPolicy, "isMirrorable" | "allMirrorable">;
  readonly store: RecordStore;
  readonly nodeId: () => PresentNodeId;
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  /**
   * Brings the record of one of this archive's collections up to date, or restores it if the caller has a later one.
   *
   * @throws {RecordError} `RECORD_NOT_READY`
   */
  readonly prepare: (caller: PeerCaller, query: RecordQuery, mayHave: () => boolean) => Promise<void>;
  /** Gets the queries about other owners' collections, one of which this archive may have adopted or taken over. */
  readonly noteOther: (caller: PeerCaller, query: RecordQuery) => Promise<void>;
  /** See `RecordResponse`. */
  readonly unconfirmedOf: (collection: string) => Promise<HistoryPart | undefined>;
  /** Whether a campaign invites the peer to write to this collection of this archive. */
  readonly isInvited: (nodeId: string, collection: string) => boolean;
  readonly excerptOf: (held: HeldRecord) => Promise<SignedCollectionRecord>;
  /** Signs the notice that closes one copy of a collection of this archive. */
  readonly closureFor: (record: CollectionRecord, holder: string) => SignedNotice;
}

interface Served {
  readonly held: HeldRecord;
  /** Its name here. */
  readonly local: string;
  readonly isAdmitted: boolean;
}

interface EntryIndex {
  readonly byName: ReadonlyMap<string, CollectionConfig>;
  /** The mirrors, by their names at their owners. */
  readonly byOriginal: ReadonlyMap<string | undefined, readonly CollectionConfig[]>;
}

const indexes = new WeakMap<readonly CollectionConfig[], EntryIndex>();
/** Validating the rules of a record takes too long for every request. */
const terms = new WeakMap<CollectionRecord, { admitted: readonly string[] | undefined; isDark: boolean }>();

export class RecordServer {
  readonly tags = new DocumentTags((caller) => this.#versionsFor(caller));
  readonly #parts: RecordServerParts;
  /** The trusted peers that got a notice instead of an own record, by the record's id. After a restart they ask again. */
  readonly #notified = new Map<string, Set<string>>();

  constructor(parts: RecordServerParts) {
    this.#parts = parts;
  }

  readonly offers = async (caller: PeerCaller): Promise<readonly CollectionOffer[]> => {
    const { services, access, store } = this.#parts;
    const totals = await services.collections.totals();
    const own = access
      .allMirrorable(caller)
      .filter(({ name, mirror }) => mirror === undefined && !this.#hidesWithdrawals(caller, name));
    const mirrored = store.allMirrored().flatMap((held) => {
      const served = this.#served(caller, held);
      const isOffered =
        served?.isAdmitted && (this.#isOwner(caller, held) || access.isMirrorable(caller, served.local));
      return served !== undefined && isOffered === true ? this.#offerOfMirror(served, totals) : [];
    });
    // Those that the caller owns come first, because it may need them all to be rebuilt.
    const [owned, others] = [true, false].map((is) => mirrored.filter(({ owner }) => (owner === caller.nodeId) === is));
    if (caller.isPlain) return owned ?? [];
    const offers = [...(owned ?? []), ...own.map((entry) => this.#offerOfOwn(entry, totals)), ...(others ?? [])];
    return offers.slice(0, COLLECTION_RECORDS.maxOffers);
  };

  /** @returns `undefined` if there is no such collection, or the caller must not know of it */
  readonly record = async (caller: PeerCaller, query: RecordQuery): Promise<RecordResponse | undefined> => {
    // A plain peer only gets the records of collections that it owns, or already holds.
    if (caller.isPlain && query.id === undefined && !this.#isAmong(caller, [query.owner])) return undefined;
    if (query.owner === this.#parts.nodeId()) await this.#prepare(caller, query);
    else await this.#parts.noteOther(caller, query);
    const [response, handover] = [await this.#recordFor(caller, query), this.#handoverBy(caller, query)];
    if (handover === undefined) return response;
    return {
      ...(response ?? { state: this.tags.tagsFor(caller).state, version: handover.handover.version }),
      handover,
    };
  };

  /** A former owner asks for its own record after a restore, which may have undone the handover. */
  #handoverBy({ nodeId }: PeerCaller, { owner, collection }: CollectionRef): SignedHandover | undefined {
    const { store, services, current } = this.#parts;
    const isAsked = (ref: CollectionRef) => ref.collection === collection && current(ref.owner) === nodeId;
    if (!isAsked({ owner, collection })) return undefined;
    const { handovers } = services.collectionList;
    const chains = [
      ...handovers.names().map((name) => handovers.of(name).received ?? []),
      ...store.allMirrored().map(({ record }) => record.handovers ?? []),
    ];
    const given = chains.flatMap((chain) => {
      // A later one may have given the collection back.
      const last = chain.findLast(({ handover }) => isAsked(handover) || isAsked(handover.to));
      return last !== undefined && isAsked(last.handover) && isValidHandover(last, Date.now()) ? last : [];
    });
    return given.toSorted((one, other) => other.handover.version - one.handover.version)[0];
  }

  async #recordFor(caller: PeerCaller, query: RecordQuery): Promise<RecordResponse | undefined> {
    const served = this.#find(caller, query);
    if (served === undefined || this.#isPlainStranger(caller, query, served.held)) return undefined;
    const { held, local, isAdmitted } = served;
    const closure = this.#closureFor(caller, query, served);
    if (closure !== undefined) return this.#noticeResponse(caller, held, closure);
    const { version } = held.record;
    const signed = version > (query.after ?? -1) && { signed: this.#signedFor(caller, served) };
    // With a state that is never current, a plain peer asks again at once, and gets its closure.
    const cursor = () =>
      caller.isPlain && signed && isOwn(held)
        ? { state: "outdated" }
        : this.tags.cursorFor(caller, versionOf(held, caller, isAdmitted));
    if (isAdmitted) {
      const response = { ...cursor(), local, version, ...signed, ...(held.revokedBy && { notice: held.revokedBy }) };
      const unconfirmed = isOwn(held) && (await this.#parts.unconfirmedOf(local));
      return {
        ...response,
        ...(unconfirmed && { unconfirmed }),
        ...this.#forOwner(caller, served),
        ...keptIn(held, query),
      };
    }
    if (this.#getsExcerpt(caller, held))
      return { ...cursor(), local, version, signed: await this.#parts.excerptOf(held) };
    const notice = held.record.id === query.id ? this.#noticeFor(caller, held) : undefined;
    return notice && this.#noticeResponse(caller, held, notice);
  }

  /**
   * What else the owner may have lost: the version of restrictions whose record this holder lacks
   * because an earlier release has restored it. An owner that does not know that version keeps the collection closed.
   */
  #forOwner(caller: PeerCaller, { held, local }: Served): Pick<RecordResponse, "applied"> {
    if (!this.#isOwner(caller, held)) return {};
    const applied = this.#parts.services.mirrorStates.all.get(local)?.version ?? 0;
    return applied > held.record.version ? { applied } : {};
  }

  #closureFor(caller: PeerCaller, query: RecordQuery, served: Served): SignedNotice | undefined {
    return this.#closureForDeletion(caller, query, served.held) ?? this.#closureForPlainPeer(caller, query, served);
  }

  #noticeResponse(caller: PeerCaller, held: HeldRecord, notice: SignedNotice): RecordResponse {
    if (caller.isTrusted && isOwn(held)) this.#noteNotified(caller, held.record);
    return { state: this.tags.tagsFor(caller).state, version: notice.notice.version, notice };
  }

  /**
   * Holders ignore a deletion that a former key has signed, and it is not signed again while a lost record may have undone
   * it. This closes their copies meanwhile, without asking them to erase anything.
   */
  #closureForDeletion(caller: PeerCaller, { id }: RecordQuery, held: HeldRecord): SignedNotice | undefined {
    const { nodeId, closureFor } = this.#parts;
    if (!isOwn(held) || held.record.deleted !== true || held.record.id !== id) return undefined;
    const { deleted: _deleted, trashed: _trashed, ...record } = held.record;
    return literalId(record.owner) === nodeId() ? undefined : closureFor(record, caller.nodeId);
  }

  #isPlainStranger(caller: PeerCaller, { id, owner }: RecordQuery, { record }: HeldRecord): boolean {
    return caller.isPlain === true && record.id !== id && !this.#isAmong(caller, [owner, ...knownHolders(record)]);
  }

  /**
   * A holder stores either a closure or a record. So a plain peer that has closed its copy gets the record once for each change
   * of the rules and withdrawals, and then the closure again. Its copy stays closed meanwhile, unless it has consented to openings in advance.
   */
  #closureForPlainPeer(caller: PeerCaller, query: RecordQuery, { held, isAdmitted }: Served): SignedNotice | undefined {
    const { record } = held;
    if (!caller.isPlain || !isOwn(held) || !isAdmitted || isRemoval(record)) return undefined;
    const mayBeClosed = query.closed !== undefined || (query.follows === undefined && caller.isTrusted);
    const lacksTakedowns = mayBeClosed && (query.after ?? 0) < rulesVersionOf(record);
    return lacksTakedowns ? undefined : this.#parts.closureFor(record, caller.nodeId);
  }

  /** The lost owner's notice does not admit an adopter with a new identity. */
  #signedFor(caller: PeerCaller, { held: { signed }, local }: Served): SignedCollectionRecord {
    return this.#isAdopter(caller, local) ? { record: signed.record, sig: signed.sig } : signed;
  }

  #isAdopter(caller: PeerCaller, local: string): boolean {
    const adopter = this.#parts.services.mirrorStates.all.get(local)?.adopter;
    return adopter !== undefined && caller.isTrusted && this.#isAmong(caller, [adopter.owner]);
  }

  /** Its long poll then tells it of the next notice, which may say that the collection is no longer deleted. */
  #noteNotified({ nodeId }: PeerCaller, { id }: CollectionRecord): void {
    const notified = this.#notified.get(id) ?? new Set();
    if (notified.has(nodeId)) return;
    this.#notified.set(id, notified.add(nodeId));
    this.tags.changed();
  }

  /** From `block` backwards, and not as far as `until`. */
  readonly blocks = async (
    caller: PeerCaller,
    query: CollectionRef & { readonly block: string; readonly until?: string },
    signal: AbortSignal,
  ): Promise<readonly FeedBlock[]> => {
    const served = this.#find(caller, query);
    const blocks: FeedBlock[] = [];
    let [next, bytes]: [string | undefined, number] = [query.block, 0];
    while (
      served?.isAdmitted &&
      next !== undefined &&
      next !== query.until &&
      bytes < COLLECTION_RECORDS.changesBytes
    ) {
      const block = await this.#parts.store.block(served.held.ref, next, signal);
      if (block === undefined) break;
      blocks.push(block);
      bytes += JSON.stringify(block).length;
      next = block.previous;
    }
    return blocks;
  };

  readonly image = async (caller: PeerCaller, ref: CollectionRef, signal: AbortSignal): Promise<Buffer | undefined> => {
    const { services, store, nodeId } = this.#parts;
    const served = this.#find(caller, ref);
    if (served?.isAdmitted !== true) return undefined;
    if (ref.owner !== nodeId()) return store.imageBytes(served.held.ref, served.held.record.image, signal);
    const { images } = services.collectionList;
    const isSigned = images.hashOf(served.local) === served.held.record.image;
    return isSigned ? (await images.read(served.local, signal))?.bytes : undefined;
  };

  #prepare(caller: PeerCaller, query: RecordQuery): Promise<void> {
    const { store, access, prepare, isInvited } = this.#parts;
    const { collection, id } = query;
    const mayHave = () =>
      access.isMirrorable(caller, collection) ||
      (caller.isTrusted && isInvited(caller.nodeId, collection)) ||
      (id !== undefined && store.own(collection)?.id === id);
    return prepare(caller, query, mayHave);
  }

  #noticeFor(caller: PeerCaller, held: HeldRecord): SignedNotice | undefined {
    const { signed, record, revokedBy } = held;
    if (this.#isAmong(caller, record.closed)) return signed.closure;
    if (isOwn(held)) return signed.notice ?? this.#parts.closureFor(record, caller.nodeId);
    // A notice that concerns only this archive would close the copy of a caller that ignores `only`.
    return revokedBy !== undefined && revokedBy.notice.only === undefined ? revokedBy : signed.notice;
  }

  /** Includes the collections whose first record is signed when the caller asks for it, so that it does. */
  #versionsFor(caller: PeerCaller): readonly string[] {
    const { store, access, services, isInvited } = this.#parts;
    const versions = [...store.allOwn(), ...store.allMirrored()].flatMap((held) => {
      const isAdmitted = this.#served(caller, held)?.isAdmitted === true;
      const isNotified = caller.isTrusted && this.#notified.get(held.record.id)?.has(caller.nodeId) === true;
      const isTold =
        isAdmitted || isNotified || this.#getsExcerpt(caller, held) || this.#isAmong(caller, held.record.closed);
      return isTold ? versionOf(held, caller, isAdmitted) : [];
    });
    const mayHave = (name: string) =>
      access.isMirrorable(caller, name) || (caller.isTrusted && isInvited(caller.nodeId, name));
    return [...versions, ...services.collectionList.own().flatMap(({ name }) => (mayHave(name) ? name : []))];
  }

  /** Unless it is admitted. Only the owner gives excerpts. */
  #getsExcerpt(caller: PeerCaller, held: HeldRecord): boolean {
    return isOwn(held) && caller.isTrusted && !caller.isPlain && this.#isAmong(caller, held.record.contributors);
  }

  #find(caller: PeerCaller, { owner, collection }: CollectionRef): Served | undefined {
    const { store, services, nodeId, current } = this.#parts;
    if (owner !== nodeId() && !indexOf(services.collectionList.all()).byOriginal.has(collection)) return undefined;
    // A record stays under the id that its owner had when the mirror was added.
    const isWanted = ({ ref }: HeldRecord) => ref.collection === collection && current(ref.owner) === current(owner);
    const held =
      owner === nodeId()
        ? store.get(ownRef(collection))
        : (store.get({ owner, collection }) ?? store.allMirrored().find(isWanted));
    return held && this.#served(caller, held);
  }

  #served(caller: PeerCaller, held: HeldRecord): Served | undefined {
    // Not even the owner gets an excerpt back: it would rebuild the collection without its files and withdrawals.
    if (held.record.excerpt === true) return undefined;
    return isOwn(held) ? this.#servedOwn(caller, held) : this.#servedMirror(caller, held);
  }

  #isAmong({ nodeId }: PeerCaller, nodeIds: readonly string[] = []): boolean {
    return nodeIds.some((id) => this.#parts.current(id) === nodeId);
  }

  #servedOwn(caller: PeerCaller, held: HeldRecord): Served | undefined {
    const { services, access } = this.#parts;
    const { deleted, custodians } = held.record;
    const local = held.ref.collection;
    if (deleted === true) return { held, local, isAdmitted: caller.isTrusted && this.#isAmong(caller, custodians) };
    if (this.#isRemoved(held)) {
      const isHolder = this.#isAmong(caller, [...custodians, ...(held.record.enforcers ?? [])]);
      return { held, local, isAdmitted: caller.isTrusted && isHolder && !this.#isShutOut(caller, held, local) };
    }
    const entry = indexOf(services.collectionList.all()).byName.get(local);
    const isHandedOver = held.record.offer?.signed !== undefined;
    const exists = entry !== undefined && (entry.mirror === undefined || isHandedOver);
    const wasHolder = isHandedOver && caller.isTrusted && this.#isAmong(caller, knownHolders(held.record));
    const isAdmitted = (wasHolder || access.isMirrorable(caller, local)) && !this.#isShutOut(caller, held, local);
    return exists ? { held, local, isAdmitted } : undefined;
  }

  #isRemoved({ ref, record }: HeldRecord): boolean {
    const { is } = this.#parts.services.collectionList.lifecycleOf(ref.collection);
    return is === "trashed" || (is === "absent" && record.undeclared === true);
  }

  #servedMirror(caller: PeerCaller, held: HeldRecord): Served | undefined {
    const { services, access, current } = this.#parts;
    const { ref, record } = held;
    const entry = indexOf(services.collectionList.all())
      .byOriginal.get(ref.collection)
      ?.find(({ mirror }) => mirror !== undefined && current(mirror.owner) === current(ref.owner));
    if (entry === undefined) return undefined;
    // Other holders take an archive that passes on a record for a holder of its files. The owner may have lost its rules.
    if (entry.mirror?.isIndexOnly === true && !this.#isOwner(caller, held)) return undefined;
    const { admitted, isDark } = termsOf(record);
    // For a dark copy the access policy also requires this archive's consent to the custodian.
    const isAllowed = admitted !== undefined && !isDark ? caller.isTrusted : access.isMirrorable(caller, entry.name);
    const isHolder = !held.isRevoked && isAllowed && (admitted === undefined || this.#isAmong(caller, admitted));
    const isEntitled = this.#isOwner(caller, held) || this.#isAdopter(caller, entry.name);
    const isAdmitted = isEntitled || (isHolder && !this.#isShutOut(caller, held, entry.name));
    return { held, local: entry.name, isAdmitted };
  }

  #isShutOut(caller: PeerCaller, { record }: HeldRecord, local: string): boolean {
    if (this.#isAmong(caller, record.closed)) return true;
    return this.#hidesWithdrawals(caller, local) && !this.#isAmong(caller, knownHolders(record));
  }

  /** The feed names the withdrawn pages, also the silent ones. Anyone can become an untrusted peer. */
  #hidesWithdrawals(caller: PeerCaller, local: string): boolean {
    const { collectionList, withdrawnPages } = this.#parts.services;
    if (caller.isTrusted || !hasOwnPages(withdrawnPages.of(local))) return false;
    const entry = indexOf(collectionList.all()).byName.get(local);
    // With a list of holders, only those on it are admitted at all.
    return (entry?.mirror ?? entry)?.holders === undefined;
  }

  #isOwner({ nodeId, isTrusted }: PeerCaller, { ref, record }: HeldRecord): boolean {
    return this.#parts.current(ref.owner) === nodeId && (isTrusted || !termsOf(record).isDark);
  }

  #offerOfOwn(entry: CollectionConfig, totals: ReadonlyMap<string, CollectionTotals>): CollectionOffer {
    const { name, access } = entry;
    const { title, text, language, contact, licence = "" } = this.#parts.services.collectionList.descriptionOf(name);
    const description = { title, text: shortened(text), language, contact, licence };
    const { files = 0, bytes = 0 } = totals.get(name) ?? {};
    const named = { owner: this.#parts.nodeId(), collection: name, local: name };
    return { ...named, description, access, files, bytes, dark: needsCustody(entry) };
  }

  #offerOfMirror({ held, local }: Served, totals: ReadonlyMap<string, CollectionTotals>): CollectionOffer {
    const { collection, version, description } = held.record;
    const { files = 0, bytes = 0 } = totals.get(local) ?? {};
    return {
      ...{ owner: this.#parts.current(held.ref.owner), collection, local, version, files, bytes },
      description: { ...description, text: shortened(description.text) },
      access: recordRules(held.record)?.access ?? "Private",
      dark: termsOf(held.record).isDark,
    };
  }
}

const isOwn = ({ ref }: HeldRecord): boolean => ref.owner === ownRef(ref.collection).owner;

function keptIn(held: HeldRecord, { after }: RecordQuery): Pick<RecordResponse, "marks" | "displaced"> {
  const marks = isOwn(held) ? [] : marksKept(held);
  const displaced = after === undefined ? held.displaced : [];
  return { ...(marks.length > 0 && { marks }), ...(displaced.length > 0 && { displaced: [...displaced] }) };
}

/** A holder that becomes trusted asks again, and is then listed in the record. */
const versionOf = (
  { signed, revokedBy, displaced }: HeldRecord,
  { isTrusted }: PeerCaller,
  isAdmitted: boolean,
): string => `${signed.sig} ${revokedBy?.sig} ${isTrusted} ${isAdmitted} ${displaced.map(({ sig }) => sig).join()}`;

function indexOf(entries: readonly CollectionConfig[]): EntryIndex {
  const known = indexes.get(entries) ?? {
    byName: new Map(entries.map((entry) => [entry.name, entry])),
    byOriginal: Map.groupBy(entries, ({ mirror }) => mirror?.collection),
  };
  indexes.set(entries, known);
  return known;
}

function termsOf(record: CollectionRecord) {
  const known = terms.get(record) ?? { admitted: admittedBy(record), isDark: needsCustody(recordRules(record)) };
  terms.set(record, known);
  return known;
}

const shortened = (text: string): string => text.slice(0, COLLECTION_RECORDS.offerChars).toWellFormed();
