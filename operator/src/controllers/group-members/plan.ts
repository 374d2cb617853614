/** Decides which FederationPeers show the members of an archive's groups. Pure. */
import { API_VERSION, type ArchiveNode, type FederationPeer, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminGroup } from "@archivestream/node/contract";
import { isOwnedBy, ownerReference } from "../../cluster/ownership.ts";
import { isOnlyReported, memberPeersOf, peersOf, type ResolvedPeer } from "../../model/resolved-peers.ts";

export interface MemberObject extends KubeObject {
  readonly spec: FederationPeer["spec"];
}

export interface MembersPlan {
  readonly apply: readonly { readonly object: MemberObject; readonly stored: FederationPeer | undefined }[];
  readonly remove: readonly FederationPeer[];
}

/** Bounds what one pod can make the operator create. */
const MAX_OBJECTS = 1_000;
const ID_CHARS = 16;

/**
 * A member for which a user has decided with another object gets none.
 *
 * @param isTaken - whether any FederationPeer of the namespace has this name
 */
export function planMembers(
  node: ArchiveNode,
  groups: readonly AdminGroup[],
  peers: readonly ResolvedPeer[],
  isTaken: (name: string) => boolean,
): MembersPlan {
  const declared = peersOf(node, peers).filter((peer) => peer.origin !== "Group" && !isOnlyReported(peer));
  const skipped = new Set([node.status?.nodeID, ...declared.map(({ nodeID }) => nodeID)]);
  const seats = groups
    .filter(({ state }) => state !== "Left")
    .flatMap(({ name, members }) => members.map((member) => ({ ...member, group: name })))
    .filter(({ isSelf, nodeID }) => !isSelf && !skipped.has(nodeID));
  const objects = [...Map.groupBy(seats, ({ nodeID }) => nodeID)].slice(0, MAX_OBJECTS).map(([nodeID, own]) => {
    const approved = own.some(({ isApproved, health }) => isApproved && health !== "blocked");
    return objectOf(node, nodeID, [...new Set(own.map(({ group }) => group))].sort(), approved);
  });
  const wanted = new Map(objects.map((object) => [object.metadata.name, object]));
  const stored = new Map(memberPeersOf(node.metadata.name, peers).map((peer) => [peer.metadata.name, peer]));
  return {
    apply: [...wanted]
      .map(([name, object]) => ({ object, stored: stored.get(name) }))
      .filter(({ object, stored: peer }) => (peer ? isOutdated(peer, object, node) : !isTaken(object.metadata.name))),
    remove: [...stored.values()].filter(({ metadata, spec }) => wanted.get(metadata.name)?.spec.nodeID !== spec.nodeID),
  };
}

/** One of another archive is removed first, because `nodeID` is immutable. */
function isOutdated(stored: FederationPeer, wanted: MemberObject, node: ArchiveNode): boolean {
  const shown = ({ spec: { membership } }: Pick<FederationPeer, "spec">) =>
    JSON.stringify([membership?.groups, membership?.approved]);
  const { metadata } = stored as FederationPeer & KubeObject;
  const hasLabels = Object.entries(wanted.metadata.labels ?? {}).every(
    ([key, value]) => metadata.labels?.[key] === value,
  );
  const isSame = shown(stored) === shown(wanted) && hasLabels && isOwnedBy(metadata, node.metadata.uid);
  return stored.spec.nodeID === wanted.spec.nodeID && !isSame;
}

/** Its name is the same in every cluster, so that manifests can refer to it. */
function objectOf(
  { metadata }: ArchiveNode,
  nodeID: string,
  groups: readonly string[],
  approved: boolean,
): MemberObject {
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: {
      namespace: metadata.namespace,
      name: `${metadata.name}-member-${nodeID.slice(0, ID_CHARS)}`,
      labels: {
        [LABELS.origin]: LABEL_VALUES.originGroup,
        ...Object.fromEntries(groups.map((group) => [`${LABELS.groupPrefix}${group}`, "true"])),
      },
      ownerReferences: [{ ...ownerReference(metadata), blockOwnerDeletion: false }],
    },
    spec: { origin: "Group", nodeID, membership: { nodeName: metadata.name, groups, approved } },
  };
}
