/**
 * Decides who may do what with which collection, for both the API and the pages. Everyone may read Public collections,
 * and peers in the trust document may also read Federation collections. Everything else depends on the user's role.
 *
 * A mirror belongs to another archive. It shows what its owner shows to the public, whatever the caller's role here, and
 * nobody changes it. Custodians copy whole files, and read no more than other peers. Enforcers are trusted holders that
 * apply the rules of a restricted collection. Unless it is private, they copy the files without hidden captures.
 *
 * The companion collection of a trial is in no list, and unknown to all methods but `view` and those that name trials.
 */

import { isDeepStrictEqual } from "node:util";
import { areAsStrict, hidesCaptures } from "../contract/collections/collection-rules.ts";
import { isCompanionName } from "../contract/collections/companion-name.ts";
import { ALL_ARCHIVES, isViewOfArchives, PEER_ARCHIVES, WAYBACK } from "../contract/collections/replay-path.ts";
import { type PresentId, sameId } from "../contract/identity/present-id.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import type { FileOrigin } from "../model/files/file-origin.ts";
import { type AddressTest, inNetworks } from "../platform/config/networks.ts";
import { type Caller, type ClientAddress, grantsOf, hasRole, hasRoleInAnyCollection, type Role } from "./caller.ts";
import { AccessError } from "./errors.ts";
import { storedName } from "./history/stored-names.ts";
import { type Audience, localView, type View } from "./services/view.ts";

interface KnownCollections {
  readonly list: readonly CollectionConfig[];
  readonly byName: ReadonlyMap<string, CollectionConfig>;
  readonly byPublicName: ReadonlyMap<string, string>;
}

function knownOf(list: readonly CollectionConfig[]): KnownCollections {
  return {
    list,
    byName: new Map(list.map((collection) => [collection.name, collection])),
    byPublicName: new Map(list.flatMap(({ name, publicNames = [] }) => publicNames.map((one) => [one, name]))),
  };
}

export class AccessPolicy {
  readonly #list: () => readonly CollectionConfig[];
  readonly #withdrawalsIn: (collection: string) => unknown;
  readonly #presentId: PresentId;
  readonly #opening: () => readonly CollectionConfig[];
  readonly #parentOfTrial: (name: string) => string | undefined;
  /** Whether a public name is also the name of a declared collection, which therefore has no effect. */
  readonly isDisplaced: (name: string) => boolean;
  #known: KnownCollections = knownOf([]);

  /**
   * @param collections - a function if users can add collections; it must return the same array until the list changes
   * @param withdrawalsIn - returns another value after each file or page that is withdrawn from a collection
   * @param opening - see `CollectionList.opening`
   * @param parentOfTrial - see `TrialList.shownIn`
   */
  constructor(
    collections: readonly CollectionConfig[] | (() => readonly CollectionConfig[]),
    withdrawalsIn: (collection: string) => unknown = () => 0,
    presentId: PresentId = sameId,
    isDisplaced: (name: string) => boolean = () => false,
    opening: () => readonly CollectionConfig[] = () => [],
    parentOfTrial: (name: string) => string | undefined = () => undefined,
  ) {
    this.#parentOfTrial = parentOfTrial;
    this.#opening = opening;
    this.isDisplaced = isDisplaced;
    this.#presentId = presentId;
    this.#withdrawalsIn = withdrawalsIn;
    this.#list = typeof collections === "function" ? collections : () => collections;
  }

  get #current(): KnownCollections {
    const list = this.#list();
    if (list !== this.#known.list) this.#known = knownOf(list);
    return this.#known;
  }

  get #collections(): ReadonlyMap<string, CollectionConfig> {
    return this.#current.byName;
  }

  /** The names of collections by their present and former public names, regardless of who may read them. */
  get byPublicName(): ReadonlyMap<string, string> {
    return this.#current.byPublicName;
  }

  /**
   * The collection, when this caller may read it.
   *
   * @throws {AccessError} `AUTH_REQUIRED`, `COLLECTION_UNKNOWN`, `COLLECTION_OPENING`
   */
  readable(caller: Caller, name: string): CollectionConfig {
    const collection = this.#collections.get(name);
    if (collection !== undefined && mayRead(caller, collection)) return collection;
    this.requireOpen(caller, name);
    if (this.isRefused(caller, name)) throw refusal(caller, "reader", name);
    throw new AccessError("COLLECTION_UNKNOWN", { collection: name });
  }

  /** The collections that this caller may read only once the short wait after a failover has ended. */
  openingFor(caller: Caller): readonly CollectionConfig[] {
    return this.#opening().filter((one) => mayRead(caller, one) && !this.isReadable(caller, one.name));
  }

  /**
   * For responses that would be wrong without the collections of `openingFor`.
   *
   * @param name - of the only collection that matters, or one of its public names
   * @throws {AccessError} `COLLECTION_OPENING`
   */
  requireOpen(caller: Caller, name?: string): void {
    const matters = (one: CollectionConfig) => name === undefined || one.name === (this.byPublicName.get(name) ?? name);
    if (this.openingFor(caller).some(matters)) throw new AccessError("COLLECTION_OPENING", {});
  }

  /**
   * Whether the caller is asked for more rights. If it may not read some collection, that also goes for names that no
   * collection has: otherwise the error would confirm a guessed name.
   */
  isRefused(caller: Caller, name: string): boolean {
    if (this.isViewable(caller, name) || hasRole(caller, "reader", name)) return false;
    return isCompanionName(name) || this.#list().some((collection) => !mayRead(caller, collection));
  }

  /** Whether `readable` would allow it. */
  isReadable(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    return collection !== undefined && mayRead(caller, collection);
  }

  /** The collection to which the waiting trial of this name belongs, regardless of who may read it. */
  parentOfTrial(name: string): string | undefined {
    return this.has(name) ? undefined : this.#parentOfTrial(name);
  }

  /** Whether the name is that of a waiting trial, and the caller a contributor or administrator of its parent. */
  isReadableTrial(caller: Caller, name: string): boolean {
    const parent = this.parentOfTrial(name);
    return parent !== undefined && this.isWritable(caller, parent);
  }

  /** The caller for whom the pages of a restricted collection or a trial load their resources, after a reader has opened them. */
  pageLoader(name: string): Caller {
    const parent = this.parentOfTrial(name);
    return { kind: "token", grants: parent === undefined ? grantsOf("reader", name) : grantsOf("contributor", parent) };
  }

  /** For what shows single captures: the name of a collection or a trial that the caller may read. @throws as `readable` */
  viewable(caller: Caller, name: string): string {
    return this.isReadableTrial(caller, name) ? name : this.readable(caller, name).name;
  }

  /** Whether `viewable` would allow it. */
  isViewable(caller: Caller, name: string): boolean {
    return this.isReadable(caller, name) || this.isReadableTrial(caller, name);
  }

  /**
   * The collection, when this caller may read whole files of it. Callers without the token may not if captures are hidden:
   * a file can hold them beside others, also in requests and damaged parts that no index names.
   *
   * @throws {AccessError} `AUTH_REQUIRED`, `CONTENT_RESTRICTED`, `COLLECTION_UNKNOWN`
   */
  downloadable(caller: Caller, name: string): CollectionConfig {
    const collection = this.readable(caller, name);
    if (!mayDownload(caller, collection)) throw new AccessError("CONTENT_RESTRICTED", { collection: name });
    return collection;
  }

  /** Whether `downloadable` would allow it. */
  isDownloadable(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    return collection !== undefined && mayRead(caller, collection) && mayDownload(caller, collection);
  }

  /** Whether the caller may list and copy the files: it may download them, or it is a custodian or an enforcer. */
  isCopyable(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    if (collection === undefined) return this.quarantinesOf(caller).includes(name);
    return mayCopy(caller, collection, this.#presentId);
  }

  /** Where mirrors keep the files that this caller has withdrawn as their owner. It may take them back. */
  quarantinesOf(caller: Caller): readonly string[] {
    if (!isTrustedIn(caller, undefined, this.#presentId)) return [];
    const isOwned = ({ mirror }: CollectionConfig) => isAmong(caller, mirror && [mirror.owner], this.#presentId);
    return this.#list().flatMap((one) => (hasFiles(one) && isOwned(one) ? storedName(one.name, "quarantine") : []));
  }

  /** Whether the caller may hold a copy of the collection, even if it gets no files from this archive. */
  isPossibleHolder(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    return (
      collection !== undefined && mayHold(asCopier(caller, collection, this.#presentId), collection, this.#presentId)
    );
  }

  /** Whether the caller may also have the files that contain withdrawn pages. */
  isUnrestricted(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    if (collection === undefined) return this.quarantinesOf(caller).includes(name);
    return (
      (collection.mirror === undefined && hasRole(caller, "administrator", name)) ||
      isCustodian(asCopier(caller, collection, this.#presentId), collection, this.#presentId)
    );
  }

  /** Whether the caller may follow the collection with a mirror. */
  isMirrorable(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    return collection !== undefined && mayMirror(caller, collection, this.#presentId);
  }

  /** Whether the collection belongs to another archive. */
  isMirror(name: string): boolean {
    return this.#collections.get(name)?.mirror !== undefined;
  }

  /** @returns a function that tells whether these collections may hide more than when it was last called, or now */
  watchRestrictions(names: readonly string[]): () => boolean {
    const ruling = names.flatMap((name) => [name, this.parentOfTrial(name) ?? []].flat());
    const read = () => ruling.map((name) => ({ rules: this.#collections.get(name), count: this.#withdrawalsIn(name) }));
    let before = read();
    return () => {
      const earlier = before;
      before = read();
      return before.some(
        ({ rules, count }, at) => count !== earlier[at]?.count || hidesMore(rules, earlier[at]?.rules),
      );
    };
  }

  /**
   * What a path shows this caller: the collection or trial of this name, or all captures that it may see.
   *
   * @throws {AccessError} `AUTH_REQUIRED`, `COLLECTION_UNKNOWN`
   */
  view(caller: Caller, name: string): View {
    if (this.isReadableTrial(caller, name)) return localView(name);
    if (!this.spansArchives(name)) return { ...viewOf([this.readable(caller, name)]), name, ...holdersFor(caller) };
    const audience = audienceOf(caller);
    const all = { ...viewOf(this.allReadable(caller)), audience };
    // Otherwise a page would seem not to be archived, or another capture would be shown in its place.
    if ([PEER_ARCHIVES, ALL_ARCHIVES, WAYBACK].includes(name)) this.requireOpen(caller);
    if (name === PEER_ARCHIVES) return { ...all, name };
    if (name === ALL_ARCHIVES || name === WAYBACK) {
      return { ...all, name: ALL_ARCHIVES, ...(audience && { otherArchives: "all" }) };
    }
    return { ...viewOf([]), name, ...(audience && { otherArchives: "named" }) };
  }

  /** Whether a name in a path stands for archives instead of a collection. */
  spansArchives(name: string): boolean {
    return name === ALL_ARCHIVES || ((name === WAYBACK || isViewOfArchives(name)) && !this.has(name));
  }

  /** Whether this IP address is in the reading room networks of any collection. */
  isInReadingRoom(address: string): boolean {
    return [...this.#collections.values()].some((collection) => isInNetwork(collection, { address }));
  }

  get hasReadingRooms(): boolean {
    return this.#list().some(({ networks = [] }) => networks.length > 0);
  }

  /** Whether all collections of the view are public. */
  isPublic({ collections }: Pick<View, "collections">): boolean {
    return collections.every((name) => this.#collections.get(name)?.access === "Public");
  }

  /** First path segment for captures of all collections: `WAYBACK`, as in the Wayback Machine, unless a collection has that name. */
  get waybackName(): string {
    return this.#collections.has(WAYBACK) ? ALL_ARCHIVES : WAYBACK;
  }

  /** Whether this archive has a collection of this name, regardless of who may read it. */
  has(name: string): boolean {
    return this.#collections.has(name);
  }

  /**
   * For uploads, crawls and descriptions: what a contributor may do.
   *
   * @throws {AccessError} `AUTH_REQUIRED`, `ROLE_TOO_LOW`, `COLLECTION_UNKNOWN`, `COLLECTION_READ_ONLY`
   */
  writable(caller: Caller, name: string): CollectionConfig {
    return this.#changeable(caller, "contributor", name);
  }

  /**
   * For an upload. Only an administrator can restore a withdrawn file.
   *
   * @param again - whether the file is accepted even if it was withdrawn
   * @throws as `writable`
   */
  uploadable(caller: Caller, name: string, again: boolean): CollectionConfig {
    return again ? this.manageable(caller, name) : this.writable(caller, name);
  }

  /** Whether `writable` would allow it. */
  isWritable(caller: Caller, name: string): boolean {
    return hasRole(caller, "contributor", name) && this.has(name) && !this.isMirror(name);
  }

  /** All collections for which `writable` allows it, in the order of the configuration. */
  allWritable(caller: Caller): readonly CollectionConfig[] {
    return [...this.#collections.values()].filter((collection) => isContributor(caller, collection));
  }

  /**
   * For withdrawals, and for settings that decide who may read: what an administrator may do.
   *
   * @throws as `writable`
   */
  manageable(caller: Caller, name: string): CollectionConfig {
    return this.#changeable(caller, "administrator", name);
  }

  /** Whether `manageable` would allow it. */
  isManageable(caller: Caller, name: string): boolean {
    return this.isOverseeable(caller, name) && !this.isMirror(name);
  }

  /**
   * For the existence, the size and the copies of a collection, which administrators see even if it is a dark copy. It
   * does not allow reading or changing it.
   *
   * @throws {AccessError} `AUTH_REQUIRED`, `ROLE_TOO_LOW`, `COLLECTION_UNKNOWN`
   */
  overseeable(caller: Caller, name: string): CollectionConfig {
    return this.#open(caller, "administrator", name);
  }

  /**
   * Refuses before it looks the name up, so that an error does not confirm a private collection.
   *
   * @param allowsMirrors - for an administrator: the collection may be a mirror
   * @throws {AccessError}
   */
  requireRoleIn(caller: Caller, role: Role, name: string, allowsMirrors = false): void {
    if (allowsMirrors && (role === "administrator" || this.isOverseeable(caller, name))) this.overseeable(caller, name);
    else if (role === "administrator") this.manageable(caller, name);
    else if (role === "contributor") this.writable(caller, name);
    else requireRole(caller, role, this.readable(caller, name).name);
  }

  /** Whether `overseeable` would allow it. */
  isOverseeable(caller: Caller, name: string): boolean {
    return hasRole(caller, "administrator", name) && this.has(name);
  }

  /** All collections for which `overseeable` allows it, in the order of the configuration. */
  allOverseeable(caller: Caller): readonly CollectionConfig[] {
    return this.#list().filter(({ name }) => hasRole(caller, "administrator", name));
  }

  /** All collections this caller may read, in the order of the configuration. */
  allReadable(caller: Caller): readonly CollectionConfig[] {
    return [...this.#collections.values()].filter((collection) => mayRead(caller, collection));
  }

  /**
   * Whether lists of collections leave it out for this caller, who can still search and read it. Staff and peers get
   * complete lists, because their programs work with all that they may read.
   */
  isUnlisted(caller: Caller, name: string): boolean {
    const collection = this.#collections.get(name);
    return caller.kind === "anonymous" && collection !== undefined && !isShownInLists(collection);
  }

  /** All collections this caller may read, without those for which `isUnlisted` is true. */
  allListed(caller: Caller): readonly CollectionConfig[] {
    return this.allReadable(caller).filter(({ name }) => !this.isUnlisted(caller, name));
  }

  /** All collections from which this caller may download whole files. */
  allDownloadable(caller: Caller): readonly CollectionConfig[] {
    return this.allReadable(caller).filter((collection) => mayDownload(caller, collection));
  }

  /** The collections that the caller's policies may copy. Restricted copies are withheld file by file. */
  allOffered(caller: Caller): readonly CollectionConfig[] {
    return this.#list().filter((collection) => isAdmitted(caller, collection) && mayDownload(caller, collection));
  }

  /** All collections for which `isCopyable` is true. */
  allCopyable(caller: Caller): readonly CollectionConfig[] {
    return this.#list().filter((collection) => mayCopy(caller, collection, this.#presentId));
  }

  /** All collections for which `isMirrorable` is true. */
  allMirrorable(caller: Caller): readonly CollectionConfig[] {
    return this.#list().filter((collection) => mayMirror(caller, collection, this.#presentId));
  }

  #changeable(caller: Caller, role: Role, name: string): CollectionConfig {
    const collection = this.#open(caller, role, name);
    if (collection.mirror === undefined) return collection;
    const isKnown = mayRead(caller, collection) || this.isOverseeable(caller, name);
    throw new AccessError(isKnown ? "COLLECTION_READ_ONLY" : "COLLECTION_UNKNOWN", { collection: name });
  }

  #open(caller: Caller, role: Role, name: string): CollectionConfig {
    if (!hasRole(caller, role, name)) throw refusal(caller, role, name);
    return this.#named(name);
  }

  #named(name: string): CollectionConfig {
    const collection = this.#collections.get(name);
    if (collection === undefined) throw new AccessError("COLLECTION_UNKNOWN", { collection: name });
    return collection;
  }
}

/** Apart from who may read the collection. */
function hidesMore(rules: CollectionConfig | undefined, before: CollectionConfig | undefined): boolean {
  if (rules === before) return false;
  if (!isDeepStrictEqual(rules?.mirror?.layers, before?.mirror?.layers)) return true;
  if (!isDeepStrictEqual(rules?.copyReaders, before?.copyReaders)) return true;
  return rules === undefined || before === undefined || !areAsStrict(before, { ...rules, access: "Public" });
}

function viewOf(collections: readonly CollectionConfig[]): Omit<View, "name"> {
  return { collections: collections.map(({ name }) => name), audience: undefined };
}

/**
 * Peers get no audience, because they query each archive themselves. So queries cannot loop, and no peer sees what only
 * another one may.
 */
export function audienceOf(caller: Caller): Audience | undefined {
  if (hasRole(caller, "reader")) return "member";
  return caller.kind === "anonymous" || caller.kind === "token" ? "public" : undefined;
}

/** A file can be read from the source of another collection, whose name only administrators may learn. */
export function placeFor(
  caller: Caller,
  { inPlaceAt, origin }: { readonly inPlaceAt?: string | undefined; readonly origin?: FileOrigin | undefined },
): { readonly inPlaceAt?: string } {
  if (inPlaceAt === undefined) return {};
  return { inPlaceAt: hasRole(caller, "administrator") ? inPlaceAt : (origin?.source ?? "-") };
}

/** The origin of a file. Only those who may see the audit log learn the names of people. */
export function originFor(caller: Caller, origin: FileOrigin = { kind: "unknown" }): FileOrigin {
  const { author: _author, ...withoutAuthor } = origin;
  return hasRole(caller, "administrator") ? origin : withoutAuthor;
}

/** For the same reasons, peers do not get the captures of a collection's other holders. */
export function holdersFor(caller: Caller): Pick<View, "holders"> {
  return audienceOf(caller) === undefined ? {} : { holders: "of-mirrors" };
}

/**
 * For operations on the whole archive, such as its peers, tokens and log of changes.
 *
 * @param collection - check the role in this collection instead
 * @throws {AccessError} `AUTH_REQUIRED`, `ROLE_TOO_LOW`
 */
export function requireRole(caller: Caller, role: Role, collection?: string): void {
  if (!hasRole(caller, role, collection)) throw refusal(caller, role, collection);
}

/** The same where the role in one collection is enough. @throws as `requireRole` */
export function requireRoleInAnyCollection(caller: Caller, role: Role): void {
  if (!hasRoleInAnyCollection(caller, role)) throw refusal(caller, role);
}

function refusal(caller: Caller, required: Role, collection?: string): AccessError {
  if (caller.kind !== "token") return new AccessError("AUTH_REQUIRED", {});
  return new AccessError("ROLE_TOO_LOW", { required, collection });
}

/** A mirror that nobody may read. */
export function isDarkCopy({ mirror, access }: CollectionConfig): boolean {
  return mirror !== undefined && (access !== "Public" || mirror.show === "Hidden");
}

/** Whether lists of collections show it. Otherwise it can still be searched and read. */
export function isShownInLists({ mirror }: CollectionConfig): boolean {
  return (mirror?.show ?? "Listed") === "Listed";
}

/** Indexes do not tell copies from other files, so a peer reads all of a collection's captures or none. */
function mayRead(caller: Caller, collection: CollectionConfig): boolean {
  if (caller.kind === "peer" && collection.copyReaders?.includes(caller.nodeId) === false) return false;
  return isAdmitted(caller, collection);
}

function isAdmitted(caller: Caller, collection: CollectionConfig): boolean {
  const { access, name } = collection;
  if (access === "Public") return collection.mirror?.show !== "Hidden" || caller.kind === "peer";
  if (collection.mirror !== undefined) return false;
  if (hasRole(caller, "reader", name)) return true;
  if (caller.kind === "anonymous" || caller.kind === "token") return isInNetwork(collection, caller);
  return access === "Federation" && caller.kind === "peer" && caller.isTrusted;
}

/** Cached per collection, because every request needs them. */
const readingRooms = new WeakMap<CollectionConfig, AddressTest>();

function isInNetwork(collection: CollectionConfig, { address }: ClientAddress): boolean {
  const { networks = [] } = collection;
  if (networks.length === 0 || address === undefined) return false;
  const isInside = readingRooms.get(collection) ?? inNetworks(networks);
  readingRooms.set(collection, isInside);
  return isInside(address);
}

/** The `reader` role does not give access to hidden captures. */
function mayDownload(caller: Caller, collection: CollectionConfig): boolean {
  return hasFiles(collection) && maySeeWholeFiles(caller, collection);
}

/** The index files of an index-only mirror are given to nobody, so they never count as copies. */
function hasFiles({ mirror }: CollectionConfig): boolean {
  return mirror?.isIndexOnly !== true;
}

function maySeeWholeFiles(caller: Caller, collection: CollectionConfig): boolean {
  if (caller.kind === "peer" && caller.shares?.(collection.name) === false) return false;
  return isContributor(caller, collection) || !hidesCaptures(collection);
}

function isContributor(caller: Caller, { name, mirror }: CollectionConfig): boolean {
  return mirror === undefined && hasRole(caller, "contributor", name);
}

function isAmong(caller: Caller, nodeIds: readonly string[] | undefined, presentId: PresentId): boolean {
  return caller.kind === "peer" && nodeIds?.some((nodeId) => presentId(nodeId) === caller.nodeId) === true;
}

/**
 * For the rights of mirrors, which a peer's policies do not have. The participants of a campaign need to trust only its
 * owner, and still keep copies for each other.
 */
function isTrustedIn(caller: Caller, mirror: CollectionConfig["mirror"], presentId: PresentId): boolean {
  if (caller.kind !== "peer" || caller.policyCopy !== undefined) return false;
  return caller.isTrusted || isAmong(caller, mirror?.contributors, presentId);
}

/** At a mirror, the custodians are the owner and those that it names, as far as this archive trusts them too. */
function isCustodian(caller: Caller, { custodians, mirror }: CollectionConfig, presentId: PresentId): boolean {
  if (!isTrustedIn(caller, mirror, presentId)) return false;
  return isAmong(caller, mirror === undefined ? custodians : [mirror.owner, ...mirror.custodians], presentId);
}

function isEnforcer(caller: Caller, collection: CollectionConfig, presentId: PresentId): boolean {
  const { enforcers, holders = enforcers } = collection.mirror ?? collection;
  const isListed = isAmong(caller, enforcers, presentId) && isAmong(caller, holders, presentId);
  return isListed && isTrustedIn(caller, collection.mirror, presentId);
}

/** A plain peer gets only the files that its policies could copy, even if the settings name it. An owner can always take its files back. */
function asCopier(caller: Caller, { mirror }: CollectionConfig, presentId: PresentId): Caller {
  if (caller.kind !== "peer" || caller.isPlain !== true) return caller;
  return isAmong(caller, mirror && [mirror.owner], presentId) ? caller : { policyCopy: "restricted", ...caller };
}

function mayCopy(peer: Caller, collection: CollectionConfig, presentId: PresentId): boolean {
  const caller = asCopier(peer, collection, presentId);
  const getsSome = collection.access !== "Private" && isEnforcer(caller, collection, presentId);
  return hasFiles(collection) && (getsSome || mayHoldAll(caller, collection, presentId));
}

function mayHold(caller: Caller, collection: CollectionConfig, presentId: PresentId): boolean {
  return isEnforcer(caller, collection, presentId) || mayHoldAll(caller, collection, presentId);
}

/** Apart from the files with withdrawn pages. */
function mayHoldAll(caller: Caller, collection: CollectionConfig, presentId: PresentId): boolean {
  if (isCustodian(caller, collection, presentId)) return true;
  if (caller.kind === "peer" && caller.policyCopy === "public" && collection.access !== "Public") return false;
  const mayHave = isAdmitted(caller, collection) || isListedHolder(caller, collection, presentId);
  return mayHave && maySeeWholeFiles(caller, collection);
}

/** The owner of a collection for trusted peers lists those of them that hold it. They may copy from each other. */
function isListedHolder(caller: Caller, { access, mirror }: CollectionConfig, presentId: PresentId): boolean {
  const isTrusted = isTrustedIn(caller, mirror, presentId);
  return access === "Federation" && isTrusted && isAmong(caller, mirror?.holders, presentId);
}

/** Custodians need not be listed as holders. */
function mayMirror(caller: Caller, collection: CollectionConfig, presentId: PresentId): boolean {
  const { holders } = collection.mirror ?? collection;
  const isListed = holders === undefined || isAmong(caller, holders, presentId);
  return (
    isCustodian(caller, collection, presentId) ||
    (isListed && hasFiles(collection) && mayHold(caller, collection, presentId))
  );
}
