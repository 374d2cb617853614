/**
 * Distinguishes a namespace from an earlier one of the same name. The operator may not read Namespaces, so it uses the
 * UID of a ConfigMap that Kubernetes creates in each.
 */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { peerObjectsOf } from "../../model/peer-objects.ts";
import { peersOf, type ResolvedPeer } from "../../model/resolved-peers.ts";

export async function readNamespaceId(
  client: KubeClient,
  { metadata: { namespace } }: ArchiveNode,
  signal: AbortSignal,
): Promise<string | undefined> {
  return (await client.get(RESOURCES.ConfigMap, { namespace, name: "kube-root-ca.crt" }, signal))?.metadata.uid;
}

/** @param peers - those of the namespace */
export function lacksNamespaceId(node: ArchiveNode, peers: readonly ResolvedPeer[]): boolean {
  if (node.metadata.annotations?.[ANNOTATIONS.namespaceId] !== undefined) return false;
  return peerObjectsOf(node, peersOf(node, peers)).length > 0;
}
