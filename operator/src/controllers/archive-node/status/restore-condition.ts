/**
 * Whether a new archive has copied everything from the peer that it is restored from (`spec.restoreFrom.peerRef`).
 * Pure.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { SyncTarget } from "@archivestream/node/contract";
import type { NodeFederation } from "../../../documents/federation-content.ts";
import type { FederationReports } from "../../../model/federation-facts.ts";
import { fillingTargets, isFilled } from "../../../model/filling-policy.ts";
import type { Neighbourhood } from "../../../model/neighbourhoods.ts";
import { primaryPod, primaryRecord } from "../../../model/primary-record.ts";
import { MOUNTS, PROGRAM } from "../resources/mounts.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface RestoreInput {
  readonly node: ArchiveNode;
  readonly neighbourhood: Neighbourhood;
  readonly federation: NodeFederation;
  readonly reports: readonly FederationReports[];
}

const COLLECTIONS_SHOWN = 5;
const LIST_MISSING = `node ${PROGRAM} policy list --data ${MOUNTS.data}`;

/** @returns undefined when the archive is not restored from a peer */
export function restoreCondition({
  node,
  neighbourhood,
  federation,
  reports,
}: RestoreInput): Decision<"Restored"> | undefined {
  const peer = node.spec.restoreFrom?.peerRef?.name;
  if (peer === undefined) return undefined;
  if (isFilled(node, reports))
    return verdict("Restored", "True", "Restored", `all files that peer ${peer} offered have been copied`);
  if (!neighbourhood.peers.some(({ name }) => name === peer))
    return verdict("Restored", "False", "PeerNotFound", `FederationPeer ${peer} does not exist; create it`);
  if (!federation.federation.policies.some(({ uid }) => uid === node.metadata.uid)) {
    const message = `the archive does not peer with ${peer}; kubectl describe fpeer ${peer} says why`;
    return verdict("Restored", "False", "PeerNotUsable", message);
  }
  const targets = fillingTargets(node, reports);
  if (targets === undefined)
    return storedOrPending("Restored", "waiting for the pod to start the restore", ["PeerNotFound", "PeerNotUsable"]);
  const primary = primaryPod({ name: node.metadata.name, primary: primaryRecord(node.metadata.annotations) });
  return fromTargets(peer, targets, `kubectl exec ${primary} -- ${LIST_MISSING}`);
}

/** @param command - the command that lists the missing files */
function fromTargets(peer: string, targets: readonly SyncTarget[], command: string): Decision<"Restored"> {
  if (targets.length === 0) {
    const message = `peer ${peer} offers no collection that this archive has; add the peer's collections to spec.collections, and ask its administrator who may read them`;
    return verdict("Restored", "False", "NothingOffered", message);
  }
  const stuck = targets.filter(({ state }) => state === "Incomplete" || state === "Failed");
  if (stuck.length > 0) {
    const shown = stuck
      .slice(0, COLLECTIONS_SHOWN)
      .map(({ collection, reason = "failed" }) => `${collection} (${reason})`);
    const more = stuck.length > COLLECTIONS_SHOWN ? ` and ${stuck.length - COLLECTIONS_SHOWN} more collections` : "";
    const message = `files of peer ${peer} are missing in ${shown.join(", ")}${more}, and will be retried; ${command} says how many and why`;
    return verdict("Restored", "False", "Incomplete", message);
  }
  return verdict(
    "Restored",
    "False",
    "Restoring",
    `files of peer ${peer} are being copied; ${command} says how many are missing`,
  );
}
