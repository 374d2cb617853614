/** Builds the view of a group from what this archive knows and what the other members have reported. Pure. */

import type { WithPresentIds } from "../../../contract/collections/placement.ts";
import { cleanTitle } from "../../../contract/identity/peer-name.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupMember, GroupView, KeptState, LostMember } from "../../../contract/reports/group-view.ts";
import type { HeldGroup, KeptCopy, Member, Orphan, Presence } from "../../../federation/groups/interfaces.ts";
import { freeBytesOf, isGone, isSilent, sum, takesCopies } from "../../../model/peers/group-figures.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import type { KeptCollection, MemberStatus, OwnCollection } from "../../../protocol/group-status.ts";
import { departureMessageOf } from "./departure.ts";
import { type CountedCollection, type Former, type SafetyContext, withSafety } from "./safety-facts.ts";

export interface GroupFacts extends Pick<SafetyContext, "localFacts" | "stalledMs"> {
  readonly held: HeldGroup;
  readonly self: PresentNodeId;
  readonly nameOf: (nodeId: string) => string;
  /** Members may still know each other by earlier ids. */
  readonly presentId: PresentId;
  readonly statusOf: (member: string) => MemberStatus | undefined;
  readonly presenceOf: (member: string) => Presence;
  /** The collections that this archive has put into the group. */
  readonly own: readonly OwnCollection[];
  readonly kept: readonly KeptCopy[];
  /** The verified copies that every file of a mirror has, by this archive's copy map. */
  readonly verifiedHere: (local: string) => number | undefined;
  readonly isUnconfirmed?: boolean;
  readonly usedBytes: number;
  readonly leaving: GroupView["leaving"];
  readonly handovers?: GroupView["handovers"];
  /** By this archive. */
  readonly adopted?: MemberStatus["adopted"];
  readonly orphans?: readonly (Orphan & { readonly title: string })[];
}

/** `undefined` if that member has not reported its approvals. */
export type Approves = (by: string, of: string) => boolean | undefined;

type Formers = ReadonlyMap<string, readonly Former[]>;
type Members = ReadonlyMap<string, GroupMember>;
/** What the members report of a collection, by member. */
export type States = (owner: string, collection?: string) => ReadonlyMap<string, KeptState | undefined> | undefined;

const NEW_IDENTITY = {
  state: "Refused",
  hasNewIdentity: true,
  message:
    "the group knows only this archive's former identity; restore with its key, or join with a new invitation and adopt the former collections",
} as const;

export function groupViewOf(facts: GroupFacts): GroupView {
  const { setting, state, id, coordinator, successors, graceSeconds } = facts.held;
  const others = facts.held.members.map((member) => memberOf(member, facts));
  const members = [ownMemberOf(facts), ...others.toSorted((a, b) => a.name.localeCompare(b.name))];
  const byId: Members = new Map(members.map((member) => [member.nodeId, member]));
  const states = keptStatesOf(facts);
  // An archive that has left learns nothing more about the collections.
  const owners = state === "Left" ? [] : [...new Set([...byId.keys(), ...facts.kept.map(({ owner }) => owner)])];
  const formers = formersOf(facts);
  const owned = owners.flatMap((owner) => ownedBy(owner, byId, facts));
  const reported = listedOnce(owned, formers)
    .filter((one) => !isDeleted(one, facts))
    .map((one) => collectionOf(one, byId, states, facts));
  const approves = approvalsOf(facts);
  const offering = members.filter(takesCopies);
  const context = { ...facts, members: byId, approves, states, isMember: state === "Member" || state === "Leaving" };
  const collections = reported.map((one) => withSafety(one, context, formers.get(keyOf(one.owner, one.collection))));
  const departure = departureMessageOf({ ...facts, approves }, byId, (copy) => states(copy.owner, copy.collection));
  const message = [facts.held.message, departure].filter(Boolean).join("; ") || undefined;
  return {
    ...{ name: setting.name, state, message, id, coordinator, successors, graceSeconds, members, collections },
    space: {
      offered: boundedSum(offering.map(({ space = 0 }) => space)),
      used: boundedSum(offering.map(({ used = 0 }) => used)),
      missing: boundedSum(collections.map(({ missingBytes }) => missingBytes)),
    },
    released: facts.kept
      .filter((copy) => isUnwanted(copy, byId))
      .flatMap(({ owner, local, bytes, isSpare = false }) =>
        local === undefined ? [] : { owner, local, bytes, isSpare },
      ),
    missingApprovals: missingApprovalsOf(reported, offering, approves),
    handovers: facts.handovers,
    leaving: facts.leaving,
    lostMembers: lostMembersOf(facts),
    ...(facts.held.hasNewIdentity && NEW_IDENTITY),
    ...(facts.isUnconfirmed && { isUnconfirmed: true }),
  };
}

/** By the key of each collection that this archive or an approved member has adopted. */
function formersOf({ held, self, adopted, statusOf, presentId, nameOf }: GroupFacts): Formers {
  const formers = new Map<string, readonly Former[]>();
  for (const member of [self, ...held.members.flatMap(({ nodeId, isApproved }) => (isApproved ? nodeId : []))]) {
    for (const { collection, adoptions } of (member === self ? adopted : statusOf(member)?.adopted) ?? []) {
      const all = adoptions.map((one) => {
        const nodeId = presentId(one.owner);
        return { owner: { nodeId, name: nameOf(nodeId) }, collection: one.collection };
      });
      formers.set(keyOf(member, collection), all);
    }
  }
  return formers;
}

/**
 * An adopted collection is reported by its adopter, and in the last status of its lost owner. It is listed under the one
 * that the copy here follows, or else under the adopter.
 */
function listedOnce(owned: readonly Owned[], formers: Formers): readonly Owned[] {
  const keyIn = ({ owner, reported }: Owned) => keyOf(owner, reported.collection);
  const formerKey = ({ owner, collection }: Former) => keyOf(owner.nodeId, collection);
  const adopted = new Set([...formers.values()].flat().map(formerKey));
  const here = new Set(owned.filter(({ local }) => local !== undefined).map(keyIn));
  return owned.filter((one) => {
    if (one.local !== undefined) return true;
    if (formers.get(keyIn(one))?.some((former) => here.has(formerKey(former)))) return false;
    return one.isCurrent || !adopted.has(keyIn(one));
  });
}

function lostMembersOf({ orphans = [], nameOf }: GroupFacts): readonly LostMember[] {
  return Array.from(
    Map.groupBy(orphans, ({ owner }) => owner),
    ([nodeId, owned]) => ({
      ...{ nodeId, name: nameOf(nodeId) },
      collections: owned.map(({ local, title, state, adopters, isRestored }) => ({
        local,
        title,
        state,
        adopters,
        isRestored,
      })),
    }),
  );
}

/** By the owner's word. A collection may have lost other copies since this one was released. */
function isUnwanted({ owner, state, known }: KeptCopy, members: Members): boolean {
  const isOwnersEnough = known.copies <= 1 && members.get(owner)?.health !== "lost";
  return state === "released" && (known.secured === true || isOwnersEnough);
}

export function approvalsOf({ held, self, statusOf, presentId }: GroupFacts): Approves {
  const approved = new Map([[self, new Set(held.members.flatMap((one) => (one.isApproved ? one.nodeId : [])))]]);
  for (const { nodeId } of held.members) {
    const status = statusOf(nodeId);
    if (status !== undefined) approved.set(nodeId, new Set(status.approved.map(presentId)));
  }
  return (by, of) => by === of || approved.get(by)?.has(of);
}

/** Members can claim any number. */
const boundedSum = (numbers: readonly number[]): number => Math.min(Number.MAX_SAFE_INTEGER, sum(numbers));

function ownMemberOf({ held, self, nameOf, usedBytes }: GroupFacts): GroupMember {
  const { site, space, leave } = held.setting;
  return {
    ...{ nodeId: self, name: nameOf(self), isSelf: true, isCoordinator: held.coordinator === self },
    ...{ health: "connected", isApproved: true, awaitsApproval: false, site, space, used: usedBytes, addresses: [] },
    departure: held.state === "Removed" ? "removed" : leave && "leaving",
  };
}

function memberOf(member: Member, facts: GroupFacts): GroupMember {
  const { nodeId, addresses, isApproved, isDeclined, isBlocked, isRemoved } = member;
  const presence = facts.presenceOf(nodeId);
  const { site, space, used, departure } = facts.statusOf(nodeId) ?? {};
  return {
    ...{ nodeId, name: facts.nameOf(nodeId), isSelf: false, isCoordinator: facts.held.coordinator === nodeId },
    ...{ isApproved, site, space, used, addresses },
    awaitsApproval: !(isApproved || isDeclined || isBlocked || isRemoved) && departure === undefined,
    ...(member.isGivenUp && { isGivenUp: true }),
    health: isBlocked ? "blocked" : presence.health,
    awaySince: "sinceMs" in presence ? wholeSeconds(new Date(presence.sinceMs)) : undefined,
    departure: isRemoved ? "removed" : departure && "leaving",
  };
}

const keyOf = (owner: string, collection = ""): string => `${owner}/${collection}`;

const canBeMatched = ({ collection, state }: KeptCollection): boolean =>
  collection !== undefined || (state !== "standby" && state !== "released");

/** Restricted collections of one owner have no names here, so a member's state is known only if all of them agree. */
export function keptStatesOf({ held, self, kept, statusOf, presentId }: GroupFacts): States {
  const states = new Map<string, Map<string, KeptState | undefined>>();
  const keptAt = (member: string): readonly KeptCollection[] =>
    member === self ? kept : (statusOf(member)?.kept ?? []);
  for (const member of [self, ...held.members.map(({ nodeId }) => nodeId)]) {
    for (const { owner, collection, state } of keptAt(member).filter(canBeMatched)) {
      const key = keyOf(presentId(owner), collection);
      const ofMembers = states.get(key) ?? new Map<string, KeptState | undefined>();
      ofMembers.set(member, ofMembers.has(member) && ofMembers.get(member) !== state ? undefined : state);
      states.set(key, ofMembers);
    }
  }
  return (owner, collection) => states.get(keyOf(owner, collection));
}

interface Owned {
  readonly owner: string;
  readonly reported: OwnCollection | WithPresentIds<OwnCollection>;
  readonly local: string | undefined;
  /** The owner stands by this report now. */
  readonly isCurrent: boolean;
}

/** What a holder knows is newer than the last status of an owner that does not respond. */
function ownedBy(owner: string, members: Members, { self, own, kept, statusOf }: GroupFacts): readonly Owned[] {
  if (owner === self) return own.map((reported) => ({ owner, reported, local: reported.collection, isCurrent: true }));
  const isCurrent = members.get(owner)?.health === "connected";
  const mirrored = kept.filter((copy) => copy.owner === owner && copy.local !== undefined);
  const copies = new Map(mirrored.map((copy) => [copy.collection, copy]));
  const listed = (members.has(owner) ? statusOf(owner)?.collections : undefined) ?? [];
  const names = new Set(listed.map(({ collection }) => collection));
  const isOrphan = ({ known }: KeptCopy) => members.get(owner)?.health === "lost" && known.holders.length > 0;
  return [
    ...listed.map((reported) => {
      const copy = copies.get(reported.collection ?? "");
      const known = isCurrent || copy === undefined ? reported : { ...copy.known, collection: copy.collection };
      return { owner, reported: known, local: copy?.local, isCurrent };
    }),
    ...mirrored
      .filter((copy) => (copy.state !== "released" || isOrphan(copy)) && !names.has(copy.collection))
      .map(({ known, collection, local }) => ({ owner, reported: { ...known, collection }, local, isCurrent: false })),
  ];
}

/** Holders keep its files until they consent, but the group owes it no copies. */
function isDeleted({ reported, local }: Owned, { localFacts }: GroupFacts): boolean {
  return reported.trashed === true || (local !== undefined && localFacts(local)?.isDeleted === true);
}

function collectionOf(owned: Owned, members: Members, states: States, facts: GroupFacts): CountedCollection {
  const { owner, reported, local, isCurrent } = owned;
  const { collection, bytes, copies, divided: isDivided = false } = reported;
  const stateAt = states(owner, collection);
  const isOwnerGone = isGone(members.get(owner));
  const standing = reported.substitutes.map(facts.presentId);
  // Without the owner, substitutes step in by themselves.
  const hasFiles = (id: string) => stateAt?.get(id) === "copying" || stateAt?.get(id) === "complete";
  const steppedIn = isOwnerGone && collection !== undefined ? standing.filter(hasFiles) : [];
  const hasRefused = (id: string) => isOwnerGone && (stateAt?.get(id) === "full" || stateAt?.get(id) === "declined");
  const holderIds = new Set([...reported.holders.map(facts.presentId), ...steppedIn]);
  holderIds.delete(owner);
  const holders = [...holderIds].map((nodeId) => ({ nodeId, state: stateAt?.get(nodeId) }));
  const present = holders.filter(({ nodeId }) => !isGone(members.get(nodeId)));
  const complete = present.filter(({ nodeId, state }) => state === "complete" && !isSilent(members.get(nodeId))).length;
  const countedHere = countOf(owned, stateAt?.get(facts.self), facts);
  // The owner's count may include a holder that is gone. This archive's own count leaves out those that do not respond.
  const isConfirmed = isCurrent && present.length === holders.length;
  const verifiedCopies = isConfirmed
    ? reported.verified
    : countedHere && Math.min(countedHere, present.length + Number(!isOwnerGone));
  // Each holder of a divided collection that lacks its share takes one copy from some files.
  const atHolders = isDivided ? Math.max(0, Math.min(copies - 1 - holders.length, 0) + complete) : complete;
  const unplaced = Math.max(0, copies - present.filter(({ state }) => state !== "full" && state !== "declined").length);
  return {
    ...{ owner, ownerName: facts.nameOf(owner), collection, local, bytes, copies, isDivided, holders, verifiedCopies },
    title: cleanTitle(reported.title),
    isRestricted: reported.restricted,
    reportedCopies: Number(!isSilent(members.get(owner))) + atHolders,
    isAtRisk: (verifiedCopies ?? 0) < copies,
    missingBytes: isOwnerGone && !isDivided ? boundedSum([unplaced * bytes]) : (reported.missing_bytes ?? 0),
    substitutes: standing.filter((nodeId) => !holderIds.has(nodeId) && nodeId !== owner && !hasRefused(nodeId)),
  };
}

function countOf(
  { owner, reported, local }: Owned,
  state: KeptState | undefined,
  facts: GroupFacts,
): number | undefined {
  if (owner === facts.self) return reported.verified;
  return local !== undefined && state === "complete" ? facts.verifiedHere(local) : undefined;
}

/** The further members that have room for a collection, if its owner is there to ask them. */
function candidatesFor(collection: CountedCollection, active: readonly GroupMember[]): readonly string[] {
  const { owner, holders, substitutes, bytes } = collection;
  if (!active.some(({ nodeId }) => nodeId === owner)) return [];
  const named = new Set([owner, ...holders.map(({ nodeId }) => nodeId), ...substitutes]);
  return active.flatMap((one) => (!named.has(one.nodeId) && freeBytesOf(one) >= bytes ? one.nodeId : []));
}

/** Those who keep a restricted collection copy from each other, and its owner needs members to choose from. */
function missingApprovalsOf(
  collections: readonly CountedCollection[],
  active: readonly GroupMember[],
  approves: Approves,
): GroupView["missingApprovals"] {
  const pairs = collections
    .filter(({ isRestricted, copies }) => isRestricted && copies > 1)
    .flatMap((collection) => {
      const { owner, holders, substitutes, missingBytes } = collection;
      const ids = new Set([owner, ...holders.map(({ nodeId }) => nodeId), ...substitutes]);
      const involved = active.filter(({ nodeId }) => ids.has(nodeId));
      const among = involved.flatMap((by) => involved.map((of) => ({ by: by.nodeId, of: of.nodeId })));
      const further = substitutes.length === 0 || missingBytes > 0 ? candidatesFor(collection, active) : [];
      const ofOwner = missingBytes > 0 ? further.map((by) => ({ by, of: owner })) : [];
      return [...among, ...further.map((of) => ({ by: owner, of })), ...ofOwner].filter(
        ({ by, of }) => approves(by, of) === false,
      );
    });
  return [...Map.groupBy(pairs, ({ by, of }) => `${by} ${of}`).values()].flatMap(([first, ...more]) =>
    first === undefined ? [] : { ...first, collections: more.length + 1 },
  );
}
