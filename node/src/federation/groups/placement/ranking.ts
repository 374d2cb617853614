/** Chooses the best of the members that could keep a collection. Pure. */
import { approveEachOther, type CollectionFacts, type GroupFacts, storedAt } from "./facts.ts";

export interface Choice {
  readonly group: GroupFacts;
  readonly collection: CollectionFacts;
  /** Those that keep it already. */
  readonly beside: readonly string[];
  readonly freeAt: (nodeId: string) => number;
}

/** @returns at most `count`, the best first */
export function choose(choice: Choice, candidates: readonly string[], count: number): readonly string[] {
  const chosen: string[] = [];
  let rest = candidates.toSorted();
  while (chosen.length < count && rest.length > 0) {
    const rankOf = ranking({ ...choice, beside: [...choice.beside, ...chosen] }, rest, count - chosen.length - 1);
    const ranked = rest.map((nodeId) => ({ nodeId, rank: rankOf(nodeId) }));
    const { nodeId: best } = ranked.reduce((one, other) => (isHigher(other.rank, one.rank) ? other : one));
    chosen.push(best);
    rest = rest.filter((nodeId) => nodeId !== best);
  }
  return chosen;
}

/** @param further - how many are chosen after this one */
function ranking({ group, collection, beside, freeAt }: Choice, candidates: readonly string[], further: number) {
  const sites = new Set([group.site, ...beside.map((nodeId) => group.members.get(nodeId)?.site)]);
  const substitutes = collection.before?.substitutes ?? [];
  // Without the owner, a restricted collection is copied only between members that have approved each other.
  const mutualApprovalsIn = (nodeIds: readonly string[], nodeId: string): number =>
    collection.isRestricted
      ? nodeIds.filter((one) => one !== nodeId && approveEachOther(group, one, nodeId)).length
      : 0;
  return (nodeId: string): readonly number[] => {
    const { isApproved = false, site } = group.members.get(nodeId) ?? {};
    return [
      Number(storedAt(collection, nodeId) > 0 || collection.mirrors.has(nodeId)),
      Number(isApproved),
      mutualApprovalsIn(beside, nodeId),
      further === 0 ? 0 : Math.min(further, mutualApprovalsIn(candidates, nodeId)),
      Number(site === undefined || !sites.has(site)),
      substitutes.includes(nodeId) ? substitutes.length - substitutes.indexOf(nodeId) : 0,
      freeAt(nodeId),
    ];
  };
}

function isHigher(rank: readonly number[], other: readonly number[]): boolean {
  const at = rank.findIndex((value, index) => value !== other[index]);
  return (rank[at] ?? 0) > (other[at] ?? 0);
}
