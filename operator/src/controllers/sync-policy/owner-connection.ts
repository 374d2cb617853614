/** Why an archive that a mirror selects does not connect to the owner. Its pods know only that they cannot reach it. Pure. */

import type { ArchiveNode } from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { blocks, isApproved, peersOf, type ResolvedPeer } from "../../model/resolved-peers.ts";
import { type ResolvedPolicy, selectsPeer } from "../../model/resolved-policies.ts";

/** @returns the cause and its remedy; undefined if the node connects to the owner, or the policy has no known owner */
export function whyNotConnected(
  policy: ResolvedPolicy,
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
): string | undefined {
  const named = peers.find((peer) => selectsPeer(policy, peer));
  if (named === undefined) return undefined;
  const archive = archiveNamed(node.metadata.name);
  if (named.nodeID === node.status?.nodeID)
    return `${archive} is the owner, and cannot mirror itself; set spec.nodeName to the archive that is to keep the copy`;
  const own = peersOf(node, peers).filter(({ nodeID }) => nodeID === named.nodeID);
  const deciding = own.find(blocks) ?? own.find(isApproved) ?? own[0];
  if (deciding === undefined)
    return `the policy selects ${archive}, but FederationPeer ${named.name} does not apply to it; select the same archives in both objects, with spec.nodeName or spec.nodeSelector`;
  const peer = `FederationPeer ${deciding.name}`;
  if (blocks(deciding)) return `${peer} blocks the owner at ${archive}; lift the block, or delete this policy`;
  if (!isApproved(deciding))
    return `${archive} does not trust the owner, because ${peer} is not approved or has no effect; see its conditions`;
  if (deciding.object.spec.suspend === true)
    return `${archive} does not connect to the owner, because ${peer} is suspended; set its spec.suspend to false`;
  return undefined;
}
