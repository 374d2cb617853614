/**
 * Event sources of the controllers: changes to our kinds, and to children, mapped by the label that names their
 * ArchiveNode.
 */

import { ANNOTATIONS, type ArchiveNode, GROUP, LABELS } from "@archivestream/crds";
import { type KubeObject, keyOf, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Change } from "@archivestream/kube-runtime/runtime/cache.ts";
import {
  afterFirstList,
  annotationsChanged,
  anyOf,
  finalizersChanged,
  labelsChanged,
  type Predicate,
  specChanged,
} from "@archivestream/kube-runtime/runtime/predicates.ts";
import { type BoundSource, source } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { Caches, KindCache } from "../cluster/caches.ts";
import { childNames } from "../cluster/names.ts";
import { BROWSER_APP } from "../cluster/ownership.ts";
import { advertisedUrl } from "../cluster/peer-address.ts";
import { type KnownKind, OPTIONAL_KINDS } from "../cluster/resource-types.ts";
import { balancerHosts, type ServiceObject } from "../cluster/service-addresses.ts";
import { hasProvisionalId, lossOf } from "../model/archive-loss.ts";
import { nodeOfCollection } from "../model/collection-index.ts";
import { collectionsOf } from "../model/collections.ts";
import { hasPeeringOutage, lacksReadyPrimary } from "../model/peering-outage.ts";

const CHILD_KINDS = [
  "Secret",
  "ConfigMap",
  "Service",
  "ServiceAccount",
  "Pod",
  "PersistentVolumeClaim",
  "StatefulSet",
  "PodDisruptionBudget",
  "NetworkPolicy",
  ...OPTIONAL_KINDS,
] as const satisfies readonly KnownKind[];

/** A user's change comes before anything the operator observes. */
const USER_PRIORITY = 100;

/** Changes to an object's own spec and metadata, and a resync of every object each `resyncMs`. */
export function ownSources(caches: Caches, kind: KnownKind, resyncMs: number): readonly BoundSource[] {
  const predicate = anyOf(specChanged, labelsChanged, finalizersChanged, annotationsChanged(`${GROUP}/`));
  return caches
    .reflectorsOf(kind)
    .map((reflector) => source({ reflector, predicate, priority: USER_PRIORITY, resyncMs }));
}

/**
 * Fires when the spec, labels or requested run change on one of our objects that affects others in its namespace. The
 * first list is ignored, because each controller queues all its objects at the start anyway.
 */
export function relatedSources(
  caches: Caches,
  kind: KnownKind,
  affected: (object: KubeObject) => readonly ObjectKey[],
): readonly BoundSource[] {
  const predicate = afterFirstList(anyOf(specChanged, labelsChanged, annotationsChanged(ANNOTATIONS.syncRequest)));
  return caches.reflectorsOf(kind).map((reflector) => source({ reflector, keysOf: affected, predicate }));
}

/** Fires when an ArchiveNode changes in a way that other objects see: its existence, labels, identity or address. */
export function nodeSources(
  caches: Caches,
  affected: (namespace: string) => readonly ObjectKey[],
): readonly BoundSource[] {
  const identity = differsIn((node) => [advertisedUrl(node), node.status?.nodeID]);
  const predicate = afterFirstList(
    anyOf<KubeObject>((change) => change.type !== "updated" || identity(change), labelsChanged),
  );
  const keysOf = inNamespaceOf(affected);
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires when an ArchiveNode is created or deleted, gets another identity or address, or reports a loss. */
export function identitySources(
  caches: Caches,
  keysOf: (node: KubeObject) => readonly ObjectKey[],
): readonly BoundSource[] {
  const identity = differsIn((node) => [
    advertisedUrl(node),
    node.status?.nodeID,
    node.metadata.deletionTimestamp,
    hasProvisionalId(node),
    lossOf(node),
  ]);
  const predicate = afterFirstList<KubeObject>((change) => change.type !== "updated" || identity(change));
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires when an ArchiveNode changes in a way that concerns its Crawls: its existence, spec, labels or identity. */
export function crawlNodeSources(
  caches: Caches,
  affected: (node: ArchiveNode["metadata"]) => readonly ObjectKey[],
): readonly BoundSource[] {
  const identity = differsIn(({ metadata, status }) => [metadata.uid, status?.nodeID]);
  const predicate = afterFirstList(anyOf(specChanged, labelsChanged, identity));
  const keysOf = (node: KubeObject) => affected((node as KubeObject & ArchiveNode).metadata);
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires for the objects that an ArchiveNode affects when its pods have accepted a document, or its primary falls silent. */
export function progressSources(
  caches: Caches,
  affected: (node: ObjectKey) => readonly ObjectKey[],
): readonly BoundSource[] {
  const predicate = differsIn(({ status }) => [
    status?.trust?.observedSequence,
    status?.federation?.observedConfigSequence,
    hasPeeringOutage(status),
  ]);
  const keysOf = (node: KubeObject) => affected(keyOf(node));
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires for the objects that an ArchiveNode affects when its primary or its last pod stops being ready, or becomes so. */
export function outageSources(
  caches: Caches,
  affected: (node: ObjectKey) => readonly ObjectKey[],
): readonly BoundSource[] {
  const predicate = differsIn(({ status }) => [status?.readyReplicas === 0, lacksReadyPrimary(status)]);
  const keysOf = (node: KubeObject) => affected(keyOf(node));
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires when the collections of an ArchiveNode change. */
export function collectionSources(
  caches: Caches,
  affected: (namespace: string) => readonly ObjectKey[],
): readonly BoundSource[] {
  const predicate = differsIn(({ spec }) => [
    collectionsOf(spec).map(({ name }) => name),
    spec.allowInCollections?.names,
  ]);
  const keysOf = inNamespaceOf(affected);
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate }));
}

/** Fires for the ArchiveNode of an ArchiveCollection. A takedown is as urgent as an edit of the ArchiveNode. */
export function collectionObjectSources(caches: Caches): readonly BoundSource[] {
  const predicate = anyOf<KubeObject>(
    specChanged,
    (change) => change.type === "updated" && change.object.metadata.uid !== change.previous.metadata.uid,
  );
  const keysOf = (object: KubeObject) => [nodeOfCollection(object)];
  return caches
    .reflectorsOf("ArchiveCollection")
    .map((reflector) => source({ reflector, keysOf, predicate, priority: USER_PRIORITY }));
}

/** @param read - selects the relevant part of the node */
function differsIn(read: (node: ArchiveNode) => readonly unknown[]): Predicate<KubeObject> {
  const shown = (object: KubeObject) => JSON.stringify(read(object as KubeObject & ArchiveNode));
  return (change) => change.type === "updated" && shown(change.object) !== shown(change.previous);
}

/** @param affected - the objects in a namespace that a change to another object there affects */
export function inNamespaceOf(affected: (namespace: string) => readonly ObjectKey[]) {
  return ({ metadata }: KubeObject) => affected(metadata.namespace ?? "");
}

export function keysIn(objects: Pick<KindCache<KubeObject>, "list">, namespace: string): readonly ObjectKey[] {
  return objects.list().flatMap((object) => (object.metadata.namespace === namespace ? [keyOf(object)] : []));
}

export function childSources(caches: Caches): readonly BoundSource[] {
  return CHILD_KINDS.flatMap((kind) => caches.reflectorsOf(kind)).map((reflector) =>
    source({ reflector, keysOf: nodeOf }),
  );
}

/** Fires on changes to the Service whose load balancer address is in the node's certificate. */
export function addressSources(caches: Caches): readonly BoundSource[] {
  const hosts = (object: KubeObject) => balancerHosts(object as ServiceObject).join(" ");
  const predicate = (change: Change<KubeObject>) =>
    change.type === "updated" && hosts(change.object) !== hosts(change.previous);
  return caches.reflectorsOf("Service").map((reflector) => source({ reflector, keysOf: nodeOf, predicate }));
}

/** Fires only when the Secrets with a node's keys change. */
export function keySources(caches: Caches): readonly BoundSource[] {
  const keysOf = (object: KubeObject) => nodeOf(object).filter((node) => isKeySecret(node.name, object.metadata.name));
  return caches.reflectorsOf("Secret").map((reflector) => source({ reflector, keysOf }));
}

function nodeOf(object: KubeObject): readonly ObjectKey[] {
  const { labels, namespace = "" } = object.metadata;
  const name = labels?.[LABELS.appName] === BROWSER_APP ? labels[LABELS.appInstance] : labels?.[LABELS.node];
  return name === undefined ? [] : [{ namespace, name }];
}

function isKeySecret(node: string, secret: string): boolean {
  const { identity, recovery, keys, adminTls, access } = childNames(node);
  return [identity, recovery, keys, adminTls, access].includes(secret);
}
