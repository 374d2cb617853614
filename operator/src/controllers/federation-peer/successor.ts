/**
 * Reports on a FederationPeer that its archive moved to a new identity. Nodes follow such a move automatically.
 * `spec.nodeID` is user-owned and immutable, and stays valid. The status has a manifest for those who prefer the new id. Pure.
 */
import { API_VERSION, type FederationPeer, type FederationPeerStatus } from "@archivestream/crds";
import { isAdmittedByListOnly, isAdmittedByRule } from "../../model/admission-rule.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import type { Verdict } from "../../model/kstatus.ts";
import { reportsOn } from "../../model/peer-finding.ts";
import { userLabels } from "../../model/peer-objects.ts";

/** Length limit of `status.successor.manifest`. */
const MAX_MANIFEST_CHARS = 32_768;
/** Enough of a node id to tell two objects apart. */
const SUFFIX_CHARS = 8;
const MAX_NAME_CHARS = 253;

/** @returns the archive's current node ids according to the pods; undefined until a pod has reported on it */
export function successorsOf(pods: readonly FederationReports[], nodeID: string): readonly string[] | undefined {
  const reports = reportsOn(pods, nodeID);
  if (reports.length === 0) return undefined;
  return [...new Set(reports.flatMap(({ successor }) => successor ?? []))].sort();
}

/**
 * Whether only the operator has written or decided anything about the peer. If so, there are no user settings to carry
 * over.
 */
function isManagedByDiscovery(peer: FederationPeer): boolean {
  return peer.spec.origin === "Discovered" && (peer.spec.admission === undefined || isAdmittedByRule(peer));
}

export function movedVerdict(peer: FederationPeer, successors: readonly string[]): Verdict<"Moved"> | undefined {
  const [successor, ...others] = successors;
  if (successor === undefined) return undefined;
  if (others.length > 0)
    return {
      type: "Moved",
      status: "True",
      reason: "SeveralIdentities",
      message: `nodes follow it to different node ids: ${successors.join(", ")}; its old key may be stolen. Ask its administrator which one is right, and create a FederationPeer with admission Blocked for the other`,
    };
  const moved = `the archive moved to node id ${successor}, as signed by its former identity key or its recovery key`;
  if (isManagedByDiscovery(peer) && !isAdmittedByListOnly(peer))
    return {
      type: "Moved",
      status: "True",
      reason: "NewIdentity",
      message: `${moved}; it will be discovered again under that id, so no action is required`,
    };
  return {
    type: "Moved",
    status: "True",
    reason: "NewIdentity",
    message: `${moved}; nodes follow it and this object stays valid, so no action is required`,
  };
}

/** @param successors - undefined: not known yet, so the stored value is kept */
export function successorStatus(
  peer: FederationPeer,
  successors: readonly string[] | undefined,
): Pick<FederationPeerStatus, "successor"> {
  if (successors === undefined) return peer.status?.successor === undefined ? {} : { successor: peer.status.successor };
  const [nodeID, ...others] = successors;
  if (nodeID === undefined || others.length > 0) return {};
  // No manifest here: committing it would permanently approve a peer that no person has approved.
  if (isManagedByDiscovery(peer)) return { successor: { nodeID } };
  const manifest = manifestFor(peer, nodeID);
  return { successor: { nodeID, ...(manifest.length > MAX_MANIFEST_CHARS ? {} : { manifest }) } };
}

/** YAML with JSON-encoded values: the same object with the new id and a new name. */
function manifestFor({ metadata, spec, status }: FederationPeer, nodeID: string): string {
  const { origin: _origin, nodeID: _old, invitationRef: _used, invitedBy, ...kept } = spec;
  const endpoints = status?.invitation?.endpoints?.map((url, index) => ({ name: `e${index + 1}`, url }));
  const rest = { ...(endpoints && { endpoints }), ...(invitedBy && { nodeName: invitedBy.name }), ...kept };
  const suffix = `-${nodeID.slice(0, SUFFIX_CHARS)}`;
  const labels = userLabels(metadata.labels);
  const lines = (members: object) =>
    Object.entries(members).map(([name, value]) => `  ${name}: ${JSON.stringify(value)}\n`);
  return [
    `apiVersion: ${API_VERSION}\nkind: FederationPeer\nmetadata:\n`,
    ...lines({
      name: `${metadata.name.slice(0, MAX_NAME_CHARS - suffix.length)}${suffix}`,
      namespace: metadata.namespace,
      ...(Object.keys(labels).length === 0 ? {} : { labels }),
    }),
    "spec:\n",
    ...lines({ nodeID, ...rest }),
  ].join("");
}
