/**
 * Approves discovered peers by a rule when no person has decided on them. There are two rules: an allow list has the
 * peer's id, or the peer has a certificate and `spec.discovery.mode` is `AutoAdmit`. Pure.
 *
 * The object of such a peer has a label, and counts only for ArchiveNodes whose own rule covers it. No person has
 * reviewed its addresses, so the address filter applies to them.
 */
import { type ArchiveNode, type FederationPeer, LABEL_VALUES, LABELS } from "@archivestream/crds";
import { matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";

/** Whether peers that the node discovers become FederationPeers. */
export function proposes({ spec }: ArchiveNode): boolean {
  return spec.discovery?.mode === "Propose" || spec.discovery?.mode === "AutoAdmit";
}

/**
 * Whether the object has the label of a rule's approval. A person who removes the label makes the approval their own.
 */
export function isMarked({ metadata }: Pick<FederationPeer, "metadata">): boolean {
  return metadata.labels?.[LABELS.admittedBy] === LABEL_VALUES.admittedByRule;
}

export function isAdmittedByRule(peer: FederationPeer): boolean {
  return peer.spec.admission === "Approved" && isMarked(peer);
}

/** No pod has seen a certificate of the peer, so the approval counts only for ArchiveNodes that list it. */
export function isAdmittedByListOnly(peer: FederationPeer): boolean {
  return isAdmittedByRule(peer) && peer.metadata.labels?.[LABELS.admittedFor] === LABEL_VALUES.admittedForList;
}

/** Whether the node's owner wants peers with these labels admitted, once they prove a certificate. */
export function certificateRuleCovers({ spec }: ArchiveNode, { metadata, spec: { nodeID } }: FederationPeer): boolean {
  const { mode, admitSelector, deny = [] } = spec.discovery ?? {};
  if (mode !== "AutoAdmit" || admitSelector === undefined) return false;
  return matchesLabels(admitSelector, metadata.labels) && (nodeID === undefined || !deny.includes(nodeID));
}
