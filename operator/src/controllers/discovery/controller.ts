/** Wires peer discovery: a pod's report triggers a reconcile of the object for that peer. */
import { type FederationPeer, FIELD_MANAGERS } from "@archivestream/crds";
import { type KubeObject, keyOf, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { anyOf, labelsChanged, type Predicate, specChanged } from "@archivestream/kube-runtime/runtime/predicates.ts";
import { type BoundSource, source, topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { AdminDiscoveries } from "@archivestream/node/contract";
import { RESOURCES } from "../../cluster/resource-types.ts";
import type { FactChange } from "../../model/facts.ts";
import { formerIdsAmong } from "../../model/former-ids.ts";
import { discoveredName } from "../../model/generated-names.ts";
import { hasAllowLists } from "../../model/listed-ids.ts";
import { inNamespaceOf, nodeSources } from "../../wiring/watches.ts";
import type { ControllerContext, WiredController } from "../../wiring/wiring.ts";
import type { Allotments } from "./allotments.ts";
import { CREATIONS, DELETIONS, UPDATES, WriteBudget } from "./budget.ts";
import { type DiscoveryView, idsByName, isAccepted, type StoredPeer } from "./desired-peer.ts";
import { createDiscoveryReconciler, type DiscoveryDeps } from "./reconciler.ts";
import { SilenceTracker } from "./silence-tracker.ts";

const RESOURCE = RESOURCES.FederationPeer;

/** @param allotments - counts the objects created here, and tracks whether each ArchiveNode has room for more */
export function discoveryController(context: ControllerContext, allotments: Allotments): WiredController {
  const { caches, clock, neighbourhoods, resyncMs } = context;
  const pagesIn = (namespace: string) =>
    neighbourhoods
      .proposingNodes(namespace)
      .flatMap((node) => allotments.reportsOf(node))
      .flatMap(({ discoveries }) => discoveries ?? []);
  const reportedIn = (namespace: string) => pagesIn(namespace).flatMap((page) => [...idsByName(page).keys()]);
  const discovered = (namespace: string) =>
    caches.federationPeers
      .list()
      .filter(({ metadata, spec }) => metadata.namespace === namespace && spec.origin === "Discovered");
  const keysIn = (namespace: string): readonly ObjectKey[] => {
    const names = discovered(namespace).map(({ metadata }) => metadata.name);
    return keysOf(namespace, [...reportedIn(namespace), ...names]);
  };
  const waitingIn = (namespace: string) =>
    keysOf(namespace, reportedIn(namespace)).filter((key) => caches.federationPeers.get(key) === undefined);
  const view = (key: ObjectKey): DiscoveryView | undefined => {
    if (neighbourhoods.isLeftToOthers(key.namespace)) return undefined;
    const stored = caches.federationPeers.get(key) as StoredPeer | undefined;
    if (stored !== undefined && isOfOtherOperator(context, stored)) return undefined;
    const nodeID = stored?.spec.nodeID ?? nodeIdForName(pagesIn(key.namespace), key.name);
    if (nodeID === undefined) return undefined;
    const peers = neighbourhoods.sameArchive(key.namespace, nodeID);
    const reporters = neighbourhoods.nodes(key.namespace).map((node) => ({
      node,
      reports: allotments.reportsOf(node),
      listed: neighbourhoods.listed.of(node),
      allotment: allotments.of(node),
    }));
    const isFormerId = formerIdsAmong(neighbourhoods.of(key.namespace).peers).has(nodeID);
    return { nodeID, namespace: key.namespace, reporters, peers, isFormerId, stored };
  };
  return {
    name: "discovery",
    kind: "FederationPeer",
    reconcile: createDiscoveryReconciler({
      view,
      ...writers(context, allotments),
      budgets: {
        create: new WriteBudget(CREATIONS),
        update: new WriteBudget(UPDATES),
        delete: new WriteBudget(DELETIONS),
      },
      silence: new SilenceTracker(),
      clock,
    }),
    sources: [
      ...peerSources(context, keysIn, resyncMs),
      ...freedSlotSources(context, waitingIn),
      ...settingSources(context, keysIn),
      ...nodeSources(caches, keysIn),
      topicSource(neighbourhoods.peersChanged, keysIn),
      topicSource(context.facts.changes, (change) =>
        isAboutDiscoveries(context, change) ? keysIn(change.node.namespace) : [],
      ),
    ],
  };
}

/**
 * Whether an ArchiveNode of another operator owns the object. That operator maintains it, and deletes it when no node
 * vouches for the peer.
 */
function isOfOtherOperator({ caches, isOurs }: ControllerContext, { metadata }: StoredPeer): boolean {
  return (metadata.ownerReferences ?? []).some(({ name, uid }) => {
    const owner = caches.archiveNodes.get({ namespace: metadata.namespace, name });
    return owner?.metadata.uid === uid && !isOurs(owner);
  });
}

function isAboutDiscoveries({ archiveNodes }: ControllerContext, change: FactChange): boolean {
  if (change.kind !== "federation" || change.now === undefined) return false;
  if (change.now.discoveries !== change.before?.discoveries) return true;
  const node = archiveNodes.get(change.node);
  return node !== undefined && hasAllowLists(node) && change.now.peers !== change.before?.peers;
}

/** Node id of the peer whose object has this name. */
function nodeIdForName(pages: readonly AdminDiscoveries[], name: string): string | undefined {
  for (const page of pages) {
    const nodeID = idsByName(page).get(name);
    if (nodeID !== undefined) return nodeID;
  }
  return undefined;
}

function writers(
  { client }: ControllerContext,
  allotments: Allotments,
): Pick<DiscoveryDeps, "apply" | "admit" | "remove"> {
  const contentType = "application/apply-patch+yaml";
  const options = { contentType, fieldManager: FIELD_MANAGERS.discovery, force: true } as const;
  return {
    apply: async (object, stored, signal) => {
      // The version makes the write fail if a person has just approved the peer, so that its addresses stay as they
      // were approved.
      const { uid, resourceVersion } = stored?.metadata ?? {};
      const metadata = uid === undefined ? object.metadata : { ...object.metadata, uid, resourceVersion };
      // This is noted before the object is created, so that no other peer takes its place meanwhile.
      if (stored === undefined) allotments.creating(object);
      return client.patch({ resource: RESOURCE, key: keyOf(object) }, { ...object, metadata }, options, signal);
    },
    admit: async (object, signal) => {
      const options = { contentType, fieldManager: FIELD_MANAGERS.admission } as const;
      return client.patch({ resource: RESOURCE, key: keyOf(object) }, object, options, signal);
    },
    remove: async ({ metadata }, signal) => {
      const { uid, resourceVersion } = metadata;
      await client.delete({ resource: RESOURCE, key: metadata }, { uid, resourceVersion }, signal);
    },
  };
}

function keysOf(namespace: string, names: readonly string[]): ObjectKey[] {
  return [...new Set(names)].map((name) => ({ namespace, name }));
}

type KeysIn = (namespace: string) => readonly ObjectKey[];

/** A change to an object triggers a reconcile of the discovered object for the same archive. */
function peerSources({ caches }: ControllerContext, keysIn: KeysIn, resyncMs: number): readonly BoundSource[] {
  const keysOf = (object: KubeObject) => {
    const { metadata, spec } = object as KubeObject & FederationPeer;
    if (spec.nodeID === undefined) return keysIn(metadata.namespace);
    return [{ namespace: metadata.namespace, name: discoveredName(spec.nodeID) }];
  };
  const accepted = (object: KubeObject) => isAccepted(object as KubeObject & FederationPeer);
  const predicate = anyOf<KubeObject>(
    (change) =>
      change.type !== "updated" ||
      accepted(change.object) !== accepted(change.previous) ||
      ownersOf(change.object) !== ownersOf(change.previous),
    specChanged,
    labelsChanged,
  );
  return caches.reflectorsOf("FederationPeer").map((reflector) => source({ reflector, keysOf, predicate, resyncMs }));
}

/** An object that a node no longer owns frees room for another one. */
function freedSlotSources({ caches }: ControllerContext, waitingIn: KeysIn): readonly BoundSource[] {
  const predicate: Predicate<KubeObject> = (change) =>
    change.type === "deleted" || (change.type === "updated" && ownersOf(change.object) !== ownersOf(change.previous));
  const keysOf = inNamespaceOf(waitingIn);
  return caches.reflectorsOf("FederationPeer").map((reflector) => source({ reflector, keysOf, predicate }));
}

function ownersOf({ metadata }: KubeObject): string {
  return JSON.stringify(metadata.ownerReferences ?? []);
}

/** `spec.discovery` of a node. */
function settingSources({ caches }: ControllerContext, keysIn: KeysIn): readonly BoundSource[] {
  const keysOf = inNamespaceOf(keysIn);
  return caches.reflectorsOf("ArchiveNode").map((reflector) => source({ reflector, keysOf, predicate: specChanged }));
}
