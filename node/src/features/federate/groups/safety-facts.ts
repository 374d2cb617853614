/** Adds what the members of a group report to this archive's own facts about a collection. Pure. */

import type { Actor } from "../../../contract/reports/collection-safety.ts";
import type { GroupCollection, GroupMember, KeptState } from "../../../contract/reports/group-view.ts";
import type { Orphan } from "../../../federation/groups/interfaces.ts";
import { freeBytesOf, isGone, sum, takesCopies } from "../../../model/peers/group-figures.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import { type Obstacle, type SafetyFacts, safetyOf } from "../copies/safety.ts";
import type { Shortage } from "../copies/stall-clock.ts";

export type CountedCollection = Omit<GroupCollection, "safety">;

/** What a collection was before an adoption. */
export interface Former {
  readonly owner: Actor;
  readonly collection: string;
}

export interface SafetyContext {
  readonly self: string;
  /** Otherwise this archive is told nothing about the owners. */
  readonly isMember: boolean;
  readonly members: ReadonlyMap<string, GroupMember>;
  readonly approves: (by: string, of: string) => boolean | undefined;
  readonly states: (owner: string, collection?: string) => ReadonlyMap<string, KeptState | undefined> | undefined;
  readonly statusOf: (member: string) => MemberStatus | undefined;
  readonly localFacts: (local: string) => LocalFacts | undefined;
  readonly stalledMs: (key: string, shortage: Shortage) => number;
  readonly orphans?: readonly Orphan[];
  readonly isUnconfirmed?: boolean;
}

/** An owner reports all copies that have no place. Those for which a member has room need no more space. */
export function withSafety(
  one: CountedCollection,
  context: SafetyContext,
  formers: readonly Former[] = [],
): GroupCollection {
  const barred = one.missingBytes > 0 ? barredMembers(one, context) : [];
  const missingBytes = Math.max(0, one.missingBytes - barred.length * one.bytes);
  const awaited = one.holders.filter(
    ({ nodeId, state }) => state === undefined && !isGone(context.members.get(nodeId)),
  );
  const followedOwner = formers.find(({ owner, collection }) =>
    awaited.some(({ nodeId }) => context.states(owner.nodeId, collection)?.has(nodeId)),
  )?.owner;
  return { ...one, missingBytes, safety: safetyOf({ ...factsOf(one, barred, context), followedOwner }) };
}

function factsOf(one: CountedCollection, barred: readonly Obstacle[], context: SafetyContext): SafetyFacts {
  const { members, isUnconfirmed = false } = context;
  const local = one.local === undefined ? undefined : context.localFacts(one.local);
  if (isGone(members.get(one.owner))) return withoutOwner(one, local, context);
  const counted = countsItself(one, local, context) ? local : undefined;
  if (!one.isAtRisk && counted?.copies !== "too-few")
    return { ...local, isUnconfirmed, copies: one.verifiedCopies === 1 ? "single" : "enough" };
  const obstacle = placementObstacle(one, barred, context) ?? countedObstacle(one, counted);
  if (obstacle !== undefined) return { ...local, copies: "too-few", obstacle };
  if (counted?.copies === "too-few") return { ...counted, obstacle };
  if (one.verifiedCopies === undefined) return { ...local, copies: "unknown" };
  return { ...local, isUnconfirmed, copies: "too-few", obstacle, stalledMs: reportedStallMs(one, context) };
}

/** A holder may not reach all the others. Its count overrules that of the owner only if it does. */
function countsItself({ owner, holders }: CountedCollection, local: LocalFacts | undefined, { self }: SafetyContext) {
  return owner === self || (local?.obstacle === undefined && holders.some(({ nodeId }) => nodeId === self));
}

function withoutOwner(one: CountedCollection, local: LocalFacts | undefined, context: SafetyContext): SafetyFacts {
  const isPeer = !context.members.has(one.owner) && local?.followsOwner === true;
  const lostOwner = context.isMember && !isPeer ? { nodeId: one.owner, name: one.ownerName } : undefined;
  const { state = "open", adopters = [] } = context.orphans?.find((orphan) => orphan.local === one.local) ?? {};
  return { copies: "unknown", ...local, lostOwner, isBeingAdopted: state !== "open" || adopters.length > 0 };
}

function countedObstacle(one: CountedCollection, counted: LocalFacts | undefined): Obstacle | undefined {
  if (counted === undefined) return one.verifiedCopies === 0 ? { cause: "no-verified-copy" } : undefined;
  // The group knows better: the copy map lacks the holders that were just named, and quotas grow with the collection.
  const { obstacle, summary } = counted;
  const isPlacing = (summary.holders ?? 0) <= one.holders.length;
  return isPlacing || obstacle?.cause === "no-space" ? undefined : obstacle;
}

const actorOf = ({ nodeId, name }: GroupMember): Actor => ({ nodeId, name });

function placementObstacle(
  one: CountedCollection,
  barred: readonly Obstacle[],
  { members }: SafetyContext,
): Obstacle | undefined {
  const { owner, holders, copies, isDivided, missingBytes, bytes } = one;
  const willing = holders.filter(({ state }) => state !== "declined" && (isDivided || state !== "full"));
  const keepers = [owner, ...willing.map(({ nodeId }) => nodeId)].flatMap((nodeId) => members.get(nodeId) ?? []);
  const away = keepers.find(({ health }) => health === "away");
  const hasEnough = keepers.filter((member) => !isGone(member) && member.health !== "away").length >= copies;
  if (away !== undefined && (!hasEnough || isDivided)) return { cause: "unreachable", actor: actorOf(away) };
  if (hasEnough && (missingBytes === 0 || !isDivided)) return undefined;
  if (barred.length > 0 && missingBytes <= barred.length * bytes) return barred[0];
  if (missingBytes > 0 && [...members.values()].filter(takesCopies).length >= copies) return { cause: "no-space" };
  const lost = keepers.find(isGone);
  return lost === undefined ? { cause: "too-few-holders" } : { cause: "holder-lost", actor: actorOf(lost) };
}

/** One entry for each further member that has room, or has never told its space, and still does not keep it. */
function barredMembers(one: CountedCollection, context: SafetyContext): readonly Obstacle[] {
  const owner = context.members.get(one.owner);
  if (owner === undefined || !takesCopies(owner)) return [];
  const named = new Set([one.owner, ...one.holders.map(({ nodeId }) => nodeId)]);
  return [...context.members.values()]
    .filter((member) => takesCopies(member) && !named.has(member.nodeId))
    .filter((member) => member.space === undefined || freeBytesOf(member) >= one.bytes)
    .flatMap((member) => barOf(one, owner, member, context) ?? []);
}

function barOf(
  { collection, isRestricted, bytes }: CountedCollection,
  owner: GroupMember,
  member: GroupMember,
  { approves, states, statusOf }: SafetyContext,
): Obstacle | undefined {
  const approvesOwner = approves(member.nodeId, owner.nodeId) !== false;
  if (isRestricted && approves(owner.nodeId, member.nodeId) === false)
    return { cause: "no-approval", actor: actorOf(owner) };
  if (isRestricted && !approvesOwner) return { cause: "no-approval", actor: actorOf(member) };
  if (member.health !== "connected") return { cause: "unreachable", actor: actorOf(member) };
  // Its volume, or the share of an unapproved owner, can be smaller than its offer.
  const { available = bytes } = statusOf(member.nodeId) ?? {};
  const isFull = states(owner.nodeId, collection)?.get(member.nodeId) === "full";
  return approvesOwner && available >= bytes && !isFull ? { cause: "too-few-holders" } : undefined;
}

/** Without a count of its own, this archive sees progress in the bytes that the slowest holder reports. */
function reportedStallMs(one: CountedCollection, { members, statusOf, stalledMs }: SafetyContext): number {
  const { owner, collection, bytes } = one;
  const holders = one.holders.flatMap(({ nodeId }) => (isGone(members.get(nodeId)) ? [] : nodeId));
  const stored = holders.map((nodeId) => {
    const kept = statusOf(nodeId)?.kept.filter((copy) => copy.collection === collection);
    return kept === undefined ? bytes : sum(kept.map((copy) => copy.bytes));
  });
  const progress = one.isDivided ? sum(stored) : Math.min(...stored);
  return stalledMs(`${owner}/${collection ?? `/${bytes}`}`, { holders: holders.join(), progress });
}
