/** Decides what this archive is for one collection of another member: a holder, a substitute, or neither. Pure. */

import type { WithPresentIds } from "../../../contract/collections/placement.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { KeptState } from "../../../contract/reports/group-view.ts";
import type { OwnCollection } from "../../../protocol/group-status.ts";
import type { PlacedCopy } from "../../mirrors/follow/placed-mirrors.ts";

/** A member, as far as one collection is concerned. */
export interface OtherMember {
  /** It is lost, blocked or leaving, or no longer a member. */
  readonly isGone: boolean;
  /** This archive has approved it. */
  readonly isApproved: boolean;
  /** It would give this archive restricted files, also while it leaves: they have approved each other. */
  readonly isSource: boolean;
  /** `undefined` until its status is known. */
  readonly state: KeptState | undefined;
}

export interface RoleFacts {
  readonly self: PresentNodeId;
  readonly placement: Pick<WithPresentIds<OwnCollection>, "copies" | "holders" | "substitutes" | "restricted">;
  readonly before: Pick<PlacedCopy, "role" | "hasSteppedIn"> | undefined;
  readonly owner: {
    /** It places nothing any more: it is lost, has left, or is no longer a member. */
    readonly isLost: boolean;
    readonly isApproved: boolean;
    /** It is not listed, or its removal awaits confirmation. */
    readonly isRemoved: boolean;
  };
  /** This archive leaves, or is no longer listed. */
  readonly isClosed: boolean;
  readonly memberOf: (nodeId: string) => OtherMember;
}

export type Role = "holder" | "stepped-in" | "standby" | "declined" | "unasked";

export function roleOf(facts: RoleFacts): Role {
  const { self, placement, before, owner, isClosed } = facts;
  const isHolder = placement.holders.includes(self);
  if (!isHolder && !placement.substitutes.includes(self)) return "unasked";
  if (placement.restricted && !owner.isApproved && !owner.isRemoved) return "declined";
  if (before?.role === "holder" && isHolder) return "holder";
  if (before?.hasSteppedIn === true) return "stepped-in";
  // A substitute of a removed owner still replaces lost holders.
  if (isClosed || (owner.isRemoved && (isHolder || before?.role !== "standby"))) return "declined";
  return isHolder ? "holder" : roleOfSubstitute(facts);
}

function roleOfSubstitute(facts: RoleFacts): Role {
  const { self, placement, owner } = facts;
  if (!owner.isLost) return "standby";
  const { holders, next } = holdersWithoutOwner(facts);
  if (!next.includes(self)) return "standby";
  // Otherwise it would wait for files for ever, and so would the substitutes after it.
  const sources = [...placement.holders, ...holders].map(facts.memberOf).filter(({ state }) => state !== "declined");
  const hasSource = !placement.restricted || sources.some(({ isSource }) => isSource);
  return hasSource ? "stepped-in" : "declined";
}

/**
 * Every substitute computes this from the same record and nearly the same reports. If they differ, there is a copy too many.
 *
 * @returns the other archives that keep the collection, and the substitutes that have to join them
 */
export function holdersWithoutOwner({
  self,
  placement,
  memberOf,
}: Pick<RoleFacts, "self" | "placement" | "memberOf">): {
  readonly holders: readonly string[];
  readonly next: readonly string[];
} {
  const isAble = (nodeId: string): boolean => {
    const { isGone, state = "standby" } = memberOf(nodeId);
    return !isGone && state !== "full" && state !== "declined";
  };
  const isActive = (nodeId: string) => ["copying", "complete"].includes(memberOf(nodeId).state ?? "");
  const able = (nodeIds: readonly string[]) => nodeIds.filter((nodeId) => nodeId !== self && isAble(nodeId));
  const holders = [
    ...able(placement.holders).filter((nodeId) => memberOf(nodeId).state !== "released"),
    ...able(placement.substitutes).filter(isActive),
  ];
  const isReady = (nodeId: string) => nodeId === self || (isAble(nodeId) && memberOf(nodeId).state !== undefined);
  const waiting = placement.substitutes.filter((nodeId) => !holders.includes(nodeId) && isReady(nodeId));
  return { holders, next: waiting.slice(0, Math.max(0, placement.copies - holders.length)) };
}
