/** What an owner knows when it places its collections, and what follows from that for one member. Pure. */

import type { Placement, WithPresentIds } from "../../../contract/collections/placement.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { KeptState } from "../../../contract/reports/group-view.ts";

export interface MemberFacts {
  /**
   * `present`: it can be asked to keep something. `waiting`: it is away, or its removal is not confirmed; it keeps what it
   * has. `gone`: it is lost, leaving, blocked or a plain peer.
   */
  readonly standing: "present" | "waiting" | "gone";
  readonly isApproved: boolean;
  /** The node ids that it has approved. */
  readonly approves: ReadonlySet<string>;
  readonly site: string | undefined;
  /** Bytes that it would still accept from this archive. */
  readonly available: number;
}

export interface GroupFacts {
  /** Node id. */
  readonly self: PresentNodeId;
  readonly site: string | undefined;
  /** By node id, without this archive. */
  readonly members: ReadonlyMap<string, MemberFacts>;
}

/** The members of a placement that the plan decides. */
export type Assignment = Omit<WithPresentIds<Placement>, "group" | "name">;

export interface CollectionFacts {
  readonly name: string;
  readonly bytes: number;
  /** Including that of this archive. */
  readonly copies: number;
  readonly isRestricted: boolean;
  /** The only archives that may hold it. */
  readonly admitted: ReadonlySet<string> | undefined;
  readonly before: Assignment | undefined;
  /** What the members report of it. */
  readonly kept: ReadonlyMap<string, { readonly state: KeptState; readonly bytes: number }>;
  /** Those that have mirrored it by themselves. */
  readonly mirrors: ReadonlySet<string>;
  /** The member to which it is offered. It needs all files. */
  readonly offeredTo?: string | undefined;
  /** Those that have refused it lately, or do not respond to being named. */
  readonly unwilling: ReadonlySet<string>;
}

/** Whether the owner lets it have the files. */
export function mayHold({ members }: GroupFacts, { isRestricted, admitted }: CollectionFacts, nodeId: string): boolean {
  return (admitted?.has(nodeId) ?? true) && (!isRestricted || members.get(nodeId)?.isApproved === true);
}

/** Whether it can be expected to keep the collection, now or when it is back. */
export function isReliable(group: GroupFacts, collection: CollectionFacts, nodeId: string): boolean {
  const member = group.members.get(nodeId);
  if (member === undefined || member.standing === "gone" || collection.unwilling.has(nodeId)) return false;
  return mayHold(group, collection, nodeId) && collection.kept.get(nodeId)?.state !== "declined";
}

/** Whether it would be given the collection if it had room, and were present. */
export function isEligible(group: GroupFacts, collection: CollectionFacts, nodeId: string): boolean {
  const approvesOwner = !collection.isRestricted || group.members.get(nodeId)?.approves.has(group.self) === true;
  return approvesOwner && isReliable(group, collection, nodeId) && !isFull(collection, nodeId);
}

export const isFull = ({ kept }: CollectionFacts, nodeId: string): boolean => kept.get(nodeId)?.state === "full";

export const storedAt = ({ kept }: CollectionFacts, nodeId: string): number => kept.get(nodeId)?.bytes ?? 0;

export function hasAccepted({ kept }: CollectionFacts, nodeId: string): boolean {
  const state = kept.get(nodeId)?.state;
  return state === "copying" || state === "complete";
}

export function approveEachOther({ members }: GroupFacts, one: string, other: string): boolean {
  return members.get(one)?.approves.has(other) === true && members.get(other)?.approves.has(one) === true;
}
