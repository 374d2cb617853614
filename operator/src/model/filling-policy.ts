/** The policy by which a new archive is filled from a peer, as `spec.restoreFrom.peerRef` asks. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import type { PolicyEntry, SyncTarget } from "@archivestream/node/contract";
import type { FederationReports } from "./federation-facts.ts";

/** No SyncPolicy can have this name, because it has an upper-case letter. */
const NAME = "spec.restoreFrom";
/** Interval between checks of the peer, until everything is copied. */
const INTERVAL_SECONDS = 60;

/**
 * It copies every collection that both sides have, at any time of day and at full speed, and the files become the
 * archive's own. Its UID is that of the ArchiveNode.
 *
 * @param peers - the node's peers
 * @param reports - its pods' reports
 * @returns undefined when no restore is requested, the archive is filled, or the node is not peered with the peer
 */
export function fillingPolicy(
  node: ArchiveNode,
  peers: readonly { readonly name: string; readonly nodeID: string }[],
  reports: readonly FederationReports[],
): PolicyEntry | undefined {
  const from = node.spec.restoreFrom?.peerRef?.name;
  const peer = peers.find(({ name }) => name === from);
  if (peer === undefined || isFilled(node, reports)) return undefined;
  return {
    name: NAME,
    uid: node.metadata.uid,
    peers: [peer.nodeID],
    restores: true,
    intervalSeconds: INTERVAL_SECONDS,
  };
}

/** Once filled, an archive stays filled. Files that the peer gets later are copied by SyncPolicies. */
export function isFilled(node: ArchiveNode, reports: readonly FederationReports[]): boolean {
  const wasFilled = node.status?.conditions?.some(({ type, status }) => type === "Restored" && status === "True");
  const targets = fillingTargets(node, reports) ?? [];
  return wasFilled === true || (targets.length > 0 && targets.every(({ state }) => state === "Synced"));
}

/** What the policy does with each collection of the peer; undefined until a pod has reported. */
export function fillingTargets(
  { metadata }: ArchiveNode,
  reports: readonly FederationReports[],
): readonly SyncTarget[] | undefined {
  const policies = reports.flatMap((report) => report.policies?.policies ?? []);
  return policies.find(({ uid }) => uid === metadata.uid)?.targets;
}
