/** Decides which holders may go, and which verified copies that takes. Pure. */
import { MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import type { Assignment, GroupFacts } from "./facts.ts";

export interface Release {
  readonly holders: readonly string[];
  /** Every file must have this many verified copies at these archives. */
  readonly needs: readonly { readonly copies: number; readonly among: readonly string[] }[];
}

export const stayingIn = ({ holders, replaced = [] }: Assignment): readonly string[] =>
  holders.filter((nodeId) => !replaced.includes(nodeId));

/** Whoever has the coordinator's key can add unapproved members, so their copies cannot replace that of an approved one. */
export function releasesOf({ self, members }: GroupFacts, assignment: Assignment): readonly Release[] {
  const { copies, holders, replaced = [] } = assignment;
  const isApproved = (nodeId: string) => members.get(nodeId)?.isApproved === true;
  const staying = stayingIn(assignment);
  const all = { copies, among: [self, ...staying] };
  // Replacements are named after the holders that they replace.
  const approvedBefore = Math.max(1, holders.slice(0, copies - 1).filter(isApproved).length);
  const approved = { copies: Math.min(copies, 1 + approvedBefore), among: [self, ...staying.filter(isApproved)] };
  const releases = [
    { holders: replaced.filter((nodeId) => !isApproved(nodeId)), needs: [all] },
    { holders: replaced.filter(isApproved), needs: [all, approved] },
  ];
  return releases.filter(
    (one) => one.holders.length > 0 && one.needs.every((need) => need.among.length >= need.copies),
  );
}

/** The result must be planned again, which removes the released holders that have no files. */
export function withReleased(assignment: Assignment, nodeIds: readonly string[]): Assignment {
  const { holders, replaced = [], released = [] } = assignment;
  const stays = (nodeId: string) => !nodeIds.includes(nodeId);
  const former = [...nodeIds, ...released].slice(0, MAX_HOLDERS);
  return { ...assignment, holders: holders.filter(stays), replaced: replaced.filter(stays), released: former };
}
