/**
 * Decides which peers of a namespace the former ids of archives stand for. Whoever has stolen a retired key can sign a
 * move from it, so an id is _contested_ if peers with different present ids claim it. It then stands for none. Pure.
 */
import type { ResolvedPeer } from "./resolved-peers.ts";

/** Moves the contested ids from `otherIDs` to `contestedIDs`. @param peers - all of a namespace, whatever their admission */
export function settleFormerIds(peers: readonly ResolvedPeer[]): readonly ResolvedPeer[] {
  const claimants = new Map<string, Set<string>>();
  for (const { nodeID, otherIDs, object } of peers) {
    if (nodeID === undefined || otherIDs.length === 0) continue;
    const successor = object.status?.successor?.nodeID;
    for (const id of successor === undefined ? otherIDs : [nodeID, ...otherIDs])
      claimants.getOrInsert(id, new Set()).add(successor ?? nodeID);
  }
  const isContested = (id: string) => (claimants.get(id)?.size ?? 0) > 1;
  return peers.map((peer) => {
    if (peer.otherIDs.length === 0) return peer;
    const otherIDs = peer.otherIDs.filter((id) => !isContested(id));
    return { ...peer, otherIDs, contestedIDs: peer.otherIDs.filter(isContested) };
  });
}

const formerIds = new WeakMap<readonly ResolvedPeer[], ReadonlySet<string>>();

/** The former ids in the statuses of the peers. Contested ones are included: their keys are retired, whoever is right. */
export function formerIdsAmong(peers: readonly ResolvedPeer[]): ReadonlySet<string> {
  const idsOf = ({ object }: ResolvedPeer) => object.status?.formerNodeIDs ?? [];
  return formerIds.getOrInsertComputed(peers, () => new Set(peers.flatMap(idsOf)));
}
