/**
 * Manifests may have node ids in upper case. The caches hold them in lower case, so that controllers can compare them
 * with the ids that nodes report. Pure.
 */
import type { ArchiveNode, FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";

export function peerWithLowerCaseId<T extends KubeObject>(peer: T): T {
  const { spec } = peer as Partial<Pick<FederationPeer, "spec">>;
  return spec?.nodeID === undefined ? peer : { ...peer, spec: { ...spec, nodeID: spec.nodeID.toLowerCase() } };
}

export function nodeWithLowerCaseIds<T extends KubeObject>(node: T): T {
  const { spec } = node as Partial<Pick<ArchiveNode, "spec">>;
  const { discovery, backup } = spec ?? {};
  const deny = discovery?.deny && [...new Set(discovery.deny.map((id) => id.toLowerCase()))];
  const archive = backup?.restore?.archive?.toLowerCase();
  if (deny === undefined && archive === undefined) return node;
  return {
    ...node,
    spec: {
      ...spec,
      ...(deny && { discovery: { ...discovery, deny } }),
      ...(archive && { backup: { ...backup, restore: { ...backup?.restore, archive } } }),
    },
  };
}
