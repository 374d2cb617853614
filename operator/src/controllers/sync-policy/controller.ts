/** Wires the SyncPolicy controller: its event sources and inputs. */
import type { SyncPolicyStatus } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { nodeOfCollection } from "../../model/collection-index.ts";
import type { FactChange } from "../../model/facts.ts";
import { policiesOfNode } from "../../wiring/affected-objects.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import {
  collectionSources,
  inNamespaceOf,
  keysIn,
  nodeSources,
  outageSources,
  ownSources,
  progressSources,
  relatedSources,
} from "../../wiring/watches.ts";
import { type ControllerContext, viewOfPolicy, type WiredController } from "../../wiring/wiring.ts";
import { awaitsPeers, policyNotes } from "./events.ts";
import { createSyncPolicyReconciler } from "./reconciler.ts";
import { policyViewOf } from "./view.ts";

export function syncPolicyController(context: ControllerContext): WiredController {
  const { archiveNodes, caches, facts, neighbourhoods, resyncMs } = context;
  const policiesIn = (namespace: string) => keysIn(caches.syncPolicies, namespace);
  const policiesOf = (key: ObjectKey) => {
    const node = archiveNodes.get(key);
    return node === undefined ? [] : policiesOfNode(node, neighbourhoods.of(key.namespace));
  };
  return {
    name: "sync-policy",
    kind: "SyncPolicy",
    reconcile: createSyncPolicyReconciler({
      policies: caches.syncPolicies,
      view: (policy) =>
        neighbourhoods.isLeftToOthers(policy.metadata.namespace)
          ? undefined
          : policyViewOf(policy, {
              ...viewOfPolicy(context, policy),
              declared: (node) => context.collections.namesAt(node),
            }),
      writeStatus: statusWriter<SyncPolicyStatus>(context, "SyncPolicy", policyNotes, awaitsPeers),
      now: context.now,
    }),
    sources: [
      ...ownSources(caches, "SyncPolicy", resyncMs),
      ...relatedSources(caches, "SyncPolicy", inNamespaceOf(policiesIn)),
      ...relatedSources(caches, "FederationPeer", inNamespaceOf(policiesIn)),
      topicSource(neighbourhoods.peersChanged, policiesIn),
      ...nodeSources(caches, policiesIn),
      ...collectionSources(caches, policiesIn),
      ...relatedSources(caches, "ArchiveCollection", (one) => policiesOf(nodeOfCollection(one))),
      ...progressSources(caches, policiesOf),
      ...outageSources(caches, policiesOf),
      topicSource(facts.changes, (change) => (isAboutPolicies(change) ? policiesOf(change.node) : [])),
    ],
  };
}

/** The relevant facts are a pod's document status and two of its report pages. */
function isAboutPolicies({ kind, now, before }: FactChange): boolean {
  if (kind !== "federation") return kind === "pod";
  return now !== undefined && (now.policies !== before?.policies || now.collections !== before?.collections);
}
