/** Wires the write-back of invited and lost peers: a pod's report triggers a reconcile of its ArchiveNode. */
import type { FederationPeer } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { FactChange } from "../../model/facts.ts";
import { relatedSources } from "../../wiring/watches.ts";
import type { ControllerContext, WiredController } from "../../wiring/wiring.ts";
import { lacksNamespaceId } from "./namespace-id.ts";
import { createInvitedPeersReconciler } from "./reconciler.ts";

export function invitedPeersController(context: ControllerContext): WiredController {
  const inviterOf = (object: KubeObject) => {
    const { metadata, spec } = object as KubeObject & FederationPeer;
    return spec.invitedBy === undefined ? [] : [{ namespace: metadata.namespace, name: spec.invitedBy.name }];
  };
  return {
    name: "invited-peers",
    kind: "ArchiveNode",
    reconcile: createInvitedPeersReconciler(context),
    sources: [
      topicSource(context.facts.changes, (change) =>
        listsPeersToWrite(change) || needsNamespaceId(context, change) ? [change.node] : [],
      ),
      ...relatedSources(context.caches, "FederationPeer", inviterOf),
    ],
  };
}

function needsNamespaceId({ archiveNodes, neighbourhoods }: ControllerContext, change: FactChange): boolean {
  const node = change.kind === "pod" ? archiveNodes.get(change.node) : undefined;
  return node !== undefined && lacksNamespaceId(node, neighbourhoods.of(node.metadata.namespace).peers);
}

function listsPeersToWrite({ kind, now }: FactChange): boolean {
  if (kind === "pod") return now?.state === "answered" && now.status.lostPeers !== undefined;
  return kind === "federation" && (now?.peers?.invited ?? []).length > 0;
}
