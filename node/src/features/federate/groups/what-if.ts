/** Estimates what the loss of one member would do to the collections of a group. Pure. */

import type {
  Consequence,
  GroupCollection,
  GroupMember,
  GroupView,
  WhatIf,
} from "../../../contract/reports/group-view.ts";
import {
  freeBytesOf,
  hasCopy,
  isGone,
  isSilent,
  shareOf,
  sum,
  takesCopies,
} from "../../../model/peers/group-figures.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import type { Approves, GroupFacts, States } from "./view.ts";

const WORST_FIRST = ["lost", "no-space", "no-approval", "no-member", "repaired", "enough"] as const;

export function whatIfOf(
  view: GroupView,
  approves: Approves,
  member: string,
  statesOf?: States,
  localFacts?: GroupFacts["localFacts"],
): WhatIf {
  const remaining = view.members.filter((one) => one.nodeId !== member && !isSilent(one));
  const sharers = view.members.filter((one) => one.nodeId !== member && !isGone(one)).length;
  const members = new Map(remaining.map((one) => [one.nodeId, one]));
  const room = new Map(remaining.filter(takesCopies).map((one) => [one.nodeId, freeBytesOf(one)]));
  const wasCounted = !isSilent(view.members.find(({ nodeId }) => nodeId === member));
  const collections = view.collections
    .filter(({ owner, holders }) => owner === member || holders.some(({ nodeId }) => nodeId === member))
    .map((collection) => {
      const { owner, local = "", safety } = collection;
      // An owner has the files that its holders are still copying.
      const atOwner = members.has(owner) && localFacts?.(local)?.summary.filesNotAtOwner === undefined;
      const left = Math.max(copiesLeft(collection, wasCounted ? member : undefined, members), Number(atOwner));
      return consequenceOf(collection, safety.state === "damaged" ? 0 : left, {
        members,
        sharers,
        room,
        approves,
        statesOf,
      });
    });
  return {
    member,
    ...(view.isUnconfirmed && { isUnconfirmed: true }),
    collections: collections
      .map(({ consequence }) => consequence)
      .toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome)),
    missingBytes: Math.min(Number.MAX_SAFE_INTEGER, sum(collections.map(({ missingBytes }) => missingBytes))),
  };
}

/**
 * Reports count only where no verified count is known, because a holder that fails audits still reports a complete copy.
 *
 * @param leaver - the member that disappears, unless its copy is not counted now
 */
function copiesLeft(one: GroupCollection, leaver: string | undefined, members: Remaining["members"]): number {
  const { owner, holders, reportedCopies, verifiedCopies, isDivided } = one;
  const holder = holders.find(({ nodeId }) => nodeId === leaver);
  const hadCopy = owner === leaver || (holder !== undefined && hasCopy(one, holder.state));
  if (verifiedCopies === undefined) return reportedCopies - Number(hadCopy);
  const mayBeCounted = hadCopy || (holder !== undefined && (isDivided || holder.state === undefined));
  // The owner may not have noticed yet that a holder is away.
  const responding = holders.filter(({ nodeId }) => members.has(nodeId)).length + Number(members.has(owner));
  return Math.min(verifiedCopies - Number(mayBeCounted), responding);
}

type Outside = NonNullable<WhatIf["outside"]>;

/** What the loss of this archive would do to those of its collections that the group does not keep. */
export function outsideOf({ collections }: GroupView, all: readonly LocalFacts[]): Outside {
  const kept = new Set(collections.map(({ local }) => local));
  return all
    .filter(({ summary: { collection, isMirror, files } }) => !isMirror && files !== 0 && !kept.has(collection))
    .map((facts) => ({ collection: facts.summary.collection, outcome: outcomeOutside(facts) }));
}

function outcomeOutside({ summary, copies, hasCurrentBackup }: LocalFacts): Outside[number]["outcome"] {
  if ((summary.fewestCopies ?? 0) > 1) return "copied";
  if (hasCurrentBackup) return "backup";
  return copies === "unknown" ? "unknown" : "lost";
}

interface Remaining {
  readonly members: ReadonlyMap<string, GroupMember>;
  /** How many members share the offered space, including those that are away. */
  readonly sharers: number;
  /** Free bytes of those that take copies. Each repair takes some. */
  readonly room: Map<string, number>;
  readonly approves: Approves;
  readonly statesOf: States | undefined;
}

function consequenceOf(
  one: GroupCollection,
  remainingCopies: number,
  { members, sharers, room, approves, statesOf }: Remaining,
) {
  const { owner, ownerName, collection, title, local, bytes, copies, isRestricted, isDivided } = one;
  const result = (outcome: Consequence["outcome"], repairedBy: readonly string[] = [], missingBytes = 0) => ({
    consequence: { owner, ownerName, collection, title, local, bytes, copies, remainingCopies, outcome, repairedBy },
    missingBytes,
  });
  if (remainingCopies === 0) return result("lost");
  if (remainingCopies >= copies) return result("enough");

  const holders = one.holders.filter(({ nodeId }) => members.has(nodeId));
  const repairedBy = holders.flatMap(({ nodeId, state }) =>
    !isDivided && state === "copying" && one.isAtRisk ? nodeId : [],
  );
  const hasOwner = members.has(owner);
  const states = statesOf?.(owner, collection);
  const candidates = candidatesFor(one, hasOwner, room).filter((id) => states?.get(id) !== "declined");
  const sources = hasOwner ? [owner] : holders.map(({ nodeId }) => nodeId);
  const neededBytes = hasOwner ? shareOf(one) : bytes;
  const isMutual = (id: string, other: string) => approves(id, other) === true && approves(other, id) === true;
  const mayCopy = (id: string) =>
    isRestricted
      ? approves(owner, id) !== false && sources.some((source) => isMutual(source, id))
      : approves(id, owner) !== false || neededBytes <= fairShareAt(members.get(id), sharers);
  const fitting = candidates.filter((id) => states?.get(id) !== "full" && (room.get(id) ?? 0) >= neededBytes);
  // Only the owner knows whom the collection admits and who has refused it. It names substitutes accordingly.
  const isNamed = (id: string) => one.substitutes.includes(id);
  for (const id of fitting.filter(isNamed).filter(mayCopy)) {
    if (remainingCopies + repairedBy.length >= copies) break;
    room.set(id, (room.get(id) ?? 0) - neededBytes);
    repairedBy.push(id);
  }
  const lacking = copies - remainingCopies - repairedBy.length;
  if (lacking <= 0) return result("repaired", repairedBy);
  if (!fitting.every(mayCopy)) return result("no-approval", repairedBy);
  // Space is not what is missing if all have room, or one that is not named.
  const isRoomLeft = fitting.length === candidates.length || !fitting.every(isNamed);
  if (isRoomLeft) return result("no-member", repairedBy);
  return result("no-space", repairedBy, lacking * neededBytes);
}

/** The most that a member gives to an owner whom it has not approved. */
const fairShareAt = (member: GroupMember | undefined, others: number): number =>
  (member?.space ?? 0) / Math.max(2, others);

/** Only the owner can ask a member that is not a substitute. */
function candidatesFor({ owner, holders, substitutes }: GroupCollection, hasOwner: boolean, room: Remaining["room"]) {
  const byRoom = hasOwner ? [...room].toSorted(([, a], [, b]) => b - a).map(([nodeId]) => nodeId) : [];
  const asked = new Set([owner, ...holders.map(({ nodeId }) => nodeId)]);
  return [...new Set([...substitutes, ...byRoom])].filter((id) => room.has(id) && !asked.has(id));
}
