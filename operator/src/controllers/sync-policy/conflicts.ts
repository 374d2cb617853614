/** Finds where two policies cover the same node, peer and collection, and decides which of them applies. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import type { Neighbourhood } from "../../model/neighbourhoods.ts";
import type { ResolvedPeer } from "../../model/resolved-peers.ts";
import {
  announces,
  isProgrammable,
  mirrorEntries,
  pairsOf,
  pulls,
  type ResolvedPolicy,
  selectsNode,
} from "../../model/resolved-policies.ts";

export interface Conflicts {
  /** Pairs of node and peer for which a policy of higher precedence wins at least one collection. */
  readonly pairs: number;
  /** Names of the policies that win over this one. */
  readonly winners: readonly string[];
  /** Names of those over which this one wins. */
  readonly losers: readonly string[];
}

type Collections = NonNullable<ResolvedPolicy["object"]["spec"]["collections"]>;

/** @param nodes - those that the policy selects */
export function conflictsOf(
  policy: ResolvedPolicy,
  nodes: readonly ArchiveNode[],
  { peers, policies }: Neighbourhood,
): Conflicts {
  if (!competes(policy)) return { pairs: 0, winners: [], losers: [] };
  const own = policies.indexOf(policy);
  const competitors = policies
    .map((other, index) => ({ other, isHigher: index < own }))
    .filter(({ other }) => other !== policy && competes(other) && overlap(policy, other));
  const winners = new Set<string>();
  const losers = new Set<string>();
  let pairs = 0;
  for (const node of nodes) {
    const ownPeers = new Set(pairsOf(policy, node, peers));
    const shared = competitors.map((competitor) => ({
      ...competitor,
      peers: sharedPeers(competitor.other, node, peers, ownPeers),
    }));
    for (const { other, isHigher, peers } of shared)
      if (peers.length > 0) (isHigher ? winners : losers).add(other.name);
    pairs += new Set(shared.flatMap(({ isHigher, peers }) => (isHigher ? peers : []))).size;
  }
  return { pairs, winners: [...winners].sort(), losers: [...losers].sort() };
}

/** A mirror keeps its name while it is suspended or invalid. */
function competes(policy: ResolvedPolicy): boolean {
  return policy.mirror !== undefined || isProgrammable(policy);
}

/** Mirrors with the same name conflict whatever their owners are. */
function sharedPeers(
  other: ResolvedPolicy,
  node: ArchiveNode,
  peers: Neighbourhood["peers"],
  own: ReadonlySet<ResolvedPeer>,
): readonly ResolvedPeer[] {
  if (other.mirror === undefined) return pairsOf(other, node, peers).filter((one) => own.has(one));
  return mirrorEntries(selectsNode(other, node) ? [other] : [], node, peers).length > 0 ? [...own] : [];
}

/** Whether both policies may do the same for the same collection. */
function overlap(one: ResolvedPolicy, other: ResolvedPolicy): boolean {
  if (one.mirror !== undefined || other.mirror !== undefined)
    return one.mirror?.entry.name === other.mirror?.entry.name;
  // Pulling and announcing do not conflict.
  if (!(pulls(one) && pulls(other)) && !(announces(one) && announces(other))) return false;
  const a = one.object.spec.collections ?? {};
  const b = other.object.spec.collections ?? {};
  const named = a.include ?? b.include;
  // When neither policy names its collections, some collection that neither excludes is covered by both.
  return named === undefined || named.some((name) => covers(a, name) && covers(b, name));
}

function covers(collections: Collections, name: string): boolean {
  return (collections.include?.includes(name) ?? true) && !(collections.exclude?.includes(name) ?? false);
}
