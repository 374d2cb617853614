/** Gathers what the members of a group ask this archive to keep, from their statuses and from the signed records. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { hasPartedOwner } from "../../../archive/lifecycle/stored-mirror.ts";
import { placedMembers, type WithPresentIds } from "../../../contract/collections/placement.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import { isStanding, type SignedHandover } from "../../../protocol/collection-handover.ts";
import { beforeDeletion, needsCustody, recordRules } from "../../../protocol/collection-record.ts";
import type { KeptCollection, MemberStatus, OwnCollection } from "../../../protocol/group-status.ts";
import { isDeletedByOwner } from "../../mirrors/follow/mirror-condition.ts";
import type { PlacedCopy, PlacedMirrors } from "../../mirrors/follow/placed-mirrors.ts";
import type { CollectionRecords, StoredRecord } from "../../mirrors/records/interfaces.ts";
import { Claims } from "../adoption/claims.ts";
import type { HeldGroup, Member, MemberStatuses } from "../interfaces.ts";
import { duplicateTest } from "./adopted-requests.ts";
import { keyOf, type NewOwner, NewOwners, ownedSince } from "./new-owners.ts";
import type { OtherMember, RoleFacts } from "./roles.ts";

export interface RequestParts {
  readonly services: Pick<ArchiveServices, "mirrorStates" | "collectionList" | "settings">;
  readonly placed: PlacedMirrors;
  readonly records: Pick<CollectionRecords, "get">;
  readonly statuses: MemberStatuses;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
}

/** A collection that this archive is asked to keep, or has a copy of. All node ids are present ones. */
export interface Request extends Omit<RoleFacts, "placement" | "before"> {
  readonly key: string;
  readonly ownerId: string;
  readonly collection: string;
  readonly placement: WithPresentIds<OwnCollection>;
  /** The members that the owner's last record names. They include former holders that still have files. */
  readonly signedMembers: readonly string[];
  /** The name of the mirror, and what is stored about it. */
  readonly local: string | undefined;
  readonly before: PlacedCopy | undefined;
  /** Otherwise the size in `placement` is 0, although the collection need not be empty. */
  readonly isSizeKnown: boolean;
  readonly isDeleted: boolean;
  /** It is not even in its owner's trash any more. */
  readonly isErased: boolean;
  /** While the owner does not respond: the bytes that the other holders and substitutes report together. */
  readonly storedAtOthers: number;
  /** The owner responds, and still has the collection in the group. */
  readonly isReported: boolean;
  /** It also reports that the collection has its copies without this archive. */
  readonly isSecured: boolean;
  /** It was handed over, and this archive has not consented to following it. */
  readonly newOwner?: NewOwner | undefined;
}

type Found = Pick<Request, "ownerId" | "collection" | "local" | "before">;

const NOT_PLACED = { copies: 1, holders: [], substitutes: [], bytes: 0, restricted: false } satisfies OwnCollection;

export function requestsOf(parts: RequestParts, group: HeldGroup): readonly Request[] {
  const { placed, presentId } = parts;
  const reports = new Reports(parts, group);
  const stored = [...placed.all].filter(([, { group: name }]) => name === group.setting.name);
  const found = new Map<string, Found>();
  const newOwners = ownNewOwners(parts);
  const kept = stored.flatMap(([local]) => reports.storedOf(local)?.record ?? []);
  const isDuplicate = duplicateTest(parts, reports.claims, kept);
  for (const { nodeId: ownerId } of group.members) {
    for (const one of reports.statusOf(ownerId)?.collections ?? []) {
      const { collection } = one;
      if (collection === undefined) continue;
      newOwners.add({ owner: ownerId, collection }, one);
      if (reports.asksSelf(ownerId, one) && !isDuplicate({ owner: ownerId, collection, handovers: one.handovers }))
        found.set(keyOf(ownerId, collection), { ownerId, collection, local: undefined, before: undefined });
    }
  }
  for (const [local, before] of stored) {
    const [ownerId, { collection }] = [presentId(before.owner), before];
    found.set(keyOf(ownerId, collection), { ownerId, collection, local, before });
  }
  return withNewOwners(found, reports, newOwners);
}

/** The last status of a former owner may still ask this archive to keep what it now owns. */
function ownNewOwners({ services, presentId, nodeId }: RequestParts): NewOwners {
  const newOwners = new NewOwners(presentId);
  const { handovers } = services.collectionList;
  for (const collection of handovers.names()) {
    const { received, offer } = handovers.of(collection);
    if (received !== undefined && offer?.signed === undefined)
      newOwners.add({ owner: nodeId(), collection }, { ...NOT_PLACED, handovers: received });
  }
  return newOwners;
}

function withNewOwners(found: ReadonlyMap<string, Found>, reports: Reports, newOwners: NewOwners): readonly Request[] {
  const all = Array.from(found, ([key, one]) => ({ key, one, newOwner: reports.newOwnerOf(one, newOwners) }));
  const keeps = ({ before, local }: Found) =>
    before !== undefined && before.role !== "standby" && reports.storedOf(local) !== undefined;
  // The copy of the former owner's collection stands for the new owner's, so that nothing is copied twice.
  const inherited = new Set(
    all.flatMap(({ one, newOwner }) =>
      newOwner && keeps(one) ? keyOf(newOwner.ref.owner, newOwner.ref.collection) : [],
    ),
  );
  return all.flatMap(({ key, one, newOwner }) => {
    if (one.before === undefined && (newOwner !== undefined || inherited.has(key))) return [];
    const request = { key, ...one, ...reports.factsOf(one) };
    if (reports.isLeftToAdopter(one)) return { ...request, placement: NOT_PLACED };
    if (newOwner === undefined) return request;
    // A substitute has nothing to keep, and the new owner asks it anew.
    if (!keeps(one)) return { ...request, placement: NOT_PLACED };
    return { ...request, newOwner, owner: { ...request.owner, isLost: false } };
  });
}

/** None once the owner is blocked, or has taken the collection out of the group. */
const signedMembersOf = ({ holders }: OwnCollection, stored: StoredRecord | undefined): readonly string[] =>
  holders.length === 0 ? [] : placedMembers(stored?.record.placement);

/** The statuses of one group at one moment. */
class Reports {
  readonly claims: Claims;
  readonly #parts: RequestParts;
  readonly #group: HeldGroup;
  readonly #members: ReadonlyMap<string, Member>;
  readonly #self: string;

  constructor(parts: RequestParts, group: HeldGroup) {
    this.#parts = parts;
    this.#group = group;
    this.#members = new Map(group.members.map((member) => [member.nodeId, member]));
    this.#self = parts.nodeId();
    this.claims = new Claims(group, parts.statuses, parts.presentId);
  }

  statusOf(nodeId: string): MemberStatus | undefined {
    return this.#members.get(nodeId)?.isBlocked === false
      ? this.#parts.statuses.of(this.#group.setting.name, nodeId)
      : undefined;
  }

  /** The last status of an absent owner may be outdated. Only a holder acts on it; see `OutdatedRequests`. */
  asksSelf(owner: string, { holders, substitutes }: Pick<OwnCollection, "holders" | "substitutes">): boolean {
    return this.#isAmong(holders) || (this.#isAmong(substitutes) && this.#healthOf(owner) === "connected");
  }

  newOwnerOf({ ownerId: owner, collection, local }: Found, newOwners: NewOwners): NewOwner | undefined {
    const { presentId } = this.#parts;
    const counts = (signed: SignedHandover): boolean => {
      const stored = this.storedOf(local);
      if (stored !== undefined) return isStanding(signed, stored.record, presentId);
      const { owner: signer, version } = signed.handover;
      return signer === owner && version > ownedSince(this.#reportedBy(owner, collection));
    };
    return newOwners.of({ owner, collection }, counts, Date.now());
  }

  /** A substitute has nothing to keep, and the adopter asks it anew. */
  isLeftToAdopter({ local = "", before }: Found): boolean {
    return before?.role === "standby" && this.#parts.services.mirrorStates.all.get(local)?.adopter !== undefined;
  }

  storedOf(local = ""): StoredRecord | undefined {
    const mirror = this.#parts.services.mirrorStates.all.get(local);
    return mirror && this.#parts.records.get({ owner: mirror.owner, collection: mirror.collection });
  }

  #reportedBy(owner: string, collection: string): OwnCollection | undefined {
    return this.statusOf(owner)?.collections.find((one) => one.collection === collection);
  }

  factsOf({ ownerId, collection, local, before }: Found) {
    const { presentId } = this.#parts;
    const { state, setting } = this.#group;
    const member = this.#members.get(ownerId);
    const stored = this.storedOf(local);
    const reported = this.#reportedBy(ownerId, collection) ?? this.#awaited(before, stored);
    const isConnected = this.#healthOf(ownerId) === "connected";
    const isIgnored = member?.isBlocked === true;
    const known = isIgnored ? NOT_PLACED : this.#asOffered(this.#known(reported, stored, isConnected), ownerId, stored);
    const [holders, substitutes] = [known.holders.map(presentId), known.substitutes.map(presentId)];
    const keptBy = (nodeId: string) => this.#keptBy(nodeId, ownerId, collection);
    const { bytes, storedAtOthers } = this.#sizesOf(known, isConnected ? [] : [...holders, ...substitutes], keptBy);
    const isDeleted = isDeletedByOwner(stored);
    // Without a coordinator, it stays listed.
    const hasLeft = reported !== undefined && this.statusOf(ownerId)?.departure === "left";
    return {
      self: this.#self,
      placement: { ...known, collection, holders, substitutes, bytes, restricted: this.#needsCustodians(known, local) },
      owner: {
        isLost: member === undefined || this.#healthOf(ownerId) === "lost" || hasLeft,
        isApproved: member?.isApproved === true,
        isRemoved: member?.isRemoved !== false,
      },
      isClosed: state !== "Member" || setting.leave !== undefined,
      memberOf: (nodeId: string): OtherMember => this.#otherMember(nodeId, this.#stateAt(nodeId, ownerId, collection)),
      signedMembers: signedMembersOf(known, stored).map(presentId),
      storedAtOthers,
      isSizeKnown: bytes > 0 || reported !== undefined,
      isDeleted,
      isErased: isDeleted && isConnected && reported === undefined,
      isReported: isConnected && reported !== undefined,
      isSecured: isConnected && reported?.secured === true && !holders.includes(this.#self),
    };
  }

  /** The copies of a former member are closed, like those of a restricted collection. */
  #needsCustodians({ restricted }: OwnCollection, local = ""): boolean {
    return restricted || hasPartedOwner(this.#parts.services.mirrorStates.all.get(local));
  }

  /** The new owner of a collection of this archive reports it only once it has taken it over. */
  #awaited(before: PlacedCopy | undefined, stored: StoredRecord | undefined): OwnCollection | undefined {
    const isAwaited = before?.wasOwn === true && stored === undefined;
    return isAwaited ? { ...NOT_PLACED, copies: 2, holders: [this.#self] } : undefined;
  }

  /** The next owner needs all files. Once they are signed over, the former owner reports their size as a holder. */
  #asOffered(known: OwnCollection, owner: string, stored: StoredRecord | undefined): OwnCollection {
    const { to, signed } = stored?.record.offer ?? {};
    if (to === undefined || !this.#isAmong([to])) return known;
    const { divided: _divided, ...whole } = known;
    const { bytes = 0 } = (signed && this.#keptBy(owner, this.#self, signed.handover.to.collection)) ?? {};
    return { ...whole, bytes: Math.max(known.bytes, bytes) };
  }

  /** A responding owner's status may be ahead of its record. Otherwise other holders may have passed on a later record. */
  #known(reported: OwnCollection | undefined, stored: StoredRecord | undefined, isConnected: boolean): OwnCollection {
    if (stored === undefined) return reported ?? NOT_PLACED;
    const record = beforeDeletion(stored.record);
    const restricted = reported?.restricted === true || needsCustody(recordRules(record));
    if (reported !== undefined && isConnected) return { ...reported, restricted };
    const { placement } = record;
    if (placement?.group !== this.#group.id || stored.isRevoked) return { ...NOT_PLACED, restricted };
    const { group: _group, ...signed } = placement ?? { ...NOT_PLACED, group: "" };
    return { ...signed, bytes: reported?.bytes ?? 0, restricted };
  }

  /** The owner may have been lost before it announced its last files, and nothing is known of one that has left. */
  #sizesOf({ bytes }: OwnCollection, others: readonly string[], keptBy: (id: string) => KeptCollection | undefined) {
    const sizesAt = (nodeIds: readonly string[]) => nodeIds.map((one) => keptBy(one)?.bytes ?? 0);
    const approved = others.filter((one) => this.#members.get(one)?.isApproved);
    return {
      bytes: Math.max(bytes, ...sizesAt(approved)) || Math.max(0, ...sizesAt(others)),
      storedAtOthers: sizesAt(others).reduce((sum, size) => sum + size, 0),
    };
  }

  #keptBy(nodeId: string, owner: string, collection: string): KeptCollection | undefined {
    const { presentId } = this.#parts;
    return this.statusOf(nodeId)?.kept.find((one) => one.collection === collection && presentId(one.owner) === owner);
  }

  /** An adopter and the holders that follow it still have their copies, so no substitute replaces them. */
  #stateAt(nodeId: string, owner: string, collection: string): OtherMember["state"] {
    const claims = this.claims.offered({ owner, collection });
    if (claims.some((claim) => claim.owner === nodeId)) return "complete";
    const copies = [{ owner, collection }, ...claims].map((one) => this.#keptBy(nodeId, one.owner, one.collection));
    return copies.find((kept) => kept !== undefined)?.state;
  }

  #otherMember(nodeId: string, state: OtherMember["state"]): OtherMember {
    const member = this.#members.get(nodeId);
    const status = this.statusOf(nodeId);
    const isLost = member?.isBlocked !== false || this.#healthOf(nodeId) === "lost";
    return {
      isGone: isLost || status?.departure !== undefined,
      isApproved: member?.isApproved === true,
      isSource: !isLost && member.isApproved && this.#isAmong(status?.approved ?? []),
      // One that does not report the collection never heard of it, or has forgotten it in a restore.
      state: state ?? (status && "declined"),
    };
  }

  #healthOf(nodeId: string) {
    return this.#parts.statuses.presenceOf(this.#group.setting.name, nodeId).health;
  }

  #isAmong(nodeIds: readonly string[]): boolean {
    return nodeIds.some((nodeId) => this.#parts.presentId(nodeId) === this.#self);
  }
}
