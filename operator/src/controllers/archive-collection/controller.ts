/** Writes the status of an ArchiveCollection. The ArchiveNode controller delivers its entries. */

import type { ArchiveNode } from "@archivestream/crds";
import { keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { lossOf } from "../../model/archive-loss.ts";
import type { CollectionDelivery } from "../../model/collection-delivery.ts";
import { nodeOfCollection } from "../../model/collection-index.ts";
import type { FactChange } from "../../model/facts.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import { identitySources, ownSources } from "../../wiring/watches.ts";
import type { ControllerContext, WiredController } from "../../wiring/wiring.ts";
import { collectionNotes, collectionStatus } from "./status.ts";

export function archiveCollectionController(context: ControllerContext): WiredController {
  const { caches, collections, facts, resyncMs } = context;
  const collectionsAt = (node: ObjectKey) => collections.of(node).map(({ metadata }) => metadata);
  const affectedBy = ({ kind, node, now, before }: FactChange): readonly ObjectKey[] => {
    if (kind !== "collections") return [];
    return collectionsAt(node).filter(({ uid }) => JSON.stringify(now?.[uid]) !== JSON.stringify(before?.[uid]));
  };
  return {
    name: "archive-collection",
    kind: "ArchiveCollection",
    reconcile: createReconciler(context),
    sources: [
      ...ownSources(caches, "ArchiveCollection", resyncMs),
      ...identitySources(caches, (node) => collectionsAt(keyOf(node))),
      topicSource(facts.changes, affectedBy),
    ],
  };
}

const withLoss = (delivery: CollectionDelivery | undefined, node: ArchiveNode | undefined) =>
  delivery && { ...delivery, loss: lossOf(node) };

function createReconciler(context: ControllerContext): Reconciler {
  const { caches, facts, neighbourhoods } = context;
  const writeStatus = statusWriter(context, "ArchiveCollection", collectionNotes);
  return async (key, signal) => {
    const object = caches.archiveCollections.get(key);
    if (object === undefined) return DONE;
    const nodeKey = nodeOfCollection(object);
    const node = caches.archiveNodes.get(nodeKey);
    if (node === undefined ? neighbourhoods.isLeftToOthers(key.namespace) : !context.isOurs(node)) return DONE;
    const hasNode = node !== undefined && node.metadata.deletionTimestamp === undefined;
    const [deliveries] = facts.of("collections", keyText(nodeKey)).values();
    const delivery = withLoss(deliveries?.[object.metadata.uid], node);
    const status = collectionStatus(object, hasNode ? delivery : "no-node", context.now());
    return status === undefined ? DONE : requeueAfter(await writeStatus(object, status, signal));
  };
}
