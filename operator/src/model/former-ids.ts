/**
 * Decides which peers of a namespace the former ids of archives stand for. Whoever has stolen a retired key can sign a
 * move from it, so an id is _contested_ if peers with different present ids claim it. It then stands for none. Pure.
 */
import { discoveredName } from "./generated-names.ts";
import { isApproved, type ResolvedPeer } from "./resolved-peers.ts";

/**
 * Moves the contested ids from `otherIDs` to `contestedIDs`, and sets `formerNames`.
 *
 * @param peers - all of a namespace, whatever their admission
 */
export function settleFormerIds(peers: readonly ResolvedPeer[]): readonly ResolvedPeer[] {
  const claimants = new Map<string, Set<string>>();
  for (const { nodeID, otherIDs, object } of peers) {
    if (nodeID === undefined || otherIDs.length === 0) continue;
    const successor = object.status?.successor?.nodeID;
    for (const id of successor === undefined ? otherIDs : [nodeID, ...otherIDs])
      claimants.getOrInsert(id, new Set()).add(successor ?? nodeID);
  }
  const isContested = (id: string) => (claimants.get(id)?.size ?? 0) > 1;
  const names = new Set(peers.map(({ name }) => name));
  return peers.map((peer) => {
    if (peer.otherIDs.length === 0) return peer;
    const otherIDs = peer.otherIDs.filter((id) => !isContested(id));
    const formerNames = isApproved(peer) ? otherIDs.map(discoveredName).filter((name) => !names.has(name)) : [];
    return { ...peer, otherIDs, contestedIDs: peer.otherIDs.filter(isContested), formerNames };
  });
}

/** Whether a reference with this name means the peer. */
export function hasName(peer: Pick<ResolvedPeer, "name" | "formerNames">, name: string | undefined): boolean {
  return name !== undefined && (peer.name === name || (peer.formerNames?.includes(name) ?? false));
}

const formerIds = new WeakMap<readonly ResolvedPeer[], ReadonlySet<string>>();

/** The former ids in the statuses of the peers. Contested ones are included: their keys are retired, whoever is right. */
export function formerIdsAmong(peers: readonly ResolvedPeer[]): ReadonlySet<string> {
  const idsOf = ({ object }: ResolvedPeer) => object.status?.formerNodeIDs ?? [];
  return formerIds.getOrInsertComputed(peers, () => new Set(peers.flatMap(idsOf)));
}
