/** What follows from the view of a group, for those who build it and those who show it. Pure. */
import type { GroupCollection, GroupMember, KeptState } from "../../contract/reports/group-view.ts";

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
export const freeBytesOf = ({ space = 0, used = 0 }: GroupMember): number => Math.max(0, space - used);
/** Its copies are replaced. */
export const isGone = (member: GroupMember | undefined): boolean =>
  member === undefined || member.health === "lost" || member.health === "blocked";
/** Its reports are outdated, so its copies do not count. The grace period delays only their replacement. */
export const isSilent = (member: GroupMember | undefined): boolean => isGone(member) || member?.health === "away";
export const takesCopies = (member: GroupMember): boolean => !isGone(member) && member.departure === undefined;

/** The bytes that one holder keeps. */
export function shareOf({ bytes, copies, holders, isDivided }: GroupCollection): number {
  return isDivided ? Math.min(bytes, Math.ceil((bytes * (copies - 1)) / Math.max(1, holders.length))) : bytes;
}

/** The owner can have verified a copy before its holder reports it as complete. */
export function hasCopy({ isAtRisk }: GroupCollection, state: KeptState | undefined): boolean {
  return state === "complete" || (!isAtRisk && (state ?? "copying") === "copying");
}
