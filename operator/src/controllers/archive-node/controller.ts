/** Wires the ArchiveNode controller: its event sources, and the state that they share with the reconciler. */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import { type KubeObject, keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type BoundSource, topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { childNames, podName } from "../../cluster/names.ts";
import { OPTIONAL_KINDS } from "../../cluster/resource-types.ts";
import type { AdminClient } from "../../documents/delivery/client.ts";
import { departBy } from "../../documents/delivery/departure.ts";
import { type PolledPod, polledPods } from "../../documents/delivery/polled-pod.ts";
import type { AdminPoller } from "../../documents/delivery/poller.ts";
import { identityOf } from "../../model/facts.ts";
import { nodesOfPeer, nodesOfPolicy } from "../../wiring/affected-objects.ts";
import { childSources, nodeSources, ownSources, relatedSources } from "../../wiring/watches.ts";
import { type ControllerContext, heldBackFacts, type WiredController } from "../../wiring/wiring.ts";
import { watchForeignObjects } from "./children/foreign-objects.ts";
import { effectiveNode, type OperatorSettings } from "./effective.ts";
import { archivePods, observedBrowser, observedStatefulSet } from "./observe.ts";
import { createArchiveNodeReconciler, forgetInputs, type ReconcilerParts } from "./reconciler.ts";
import { browserRolloutsInProgress } from "./rollout/browser-rollout.ts";
import { FleetRollout, type FoundArchive, rolloutsInProgress } from "./rollout/fleet-rollout.ts";
import { hasImagePullFailure } from "./status/pod-problems.ts";

export interface ArchiveNodeParts
  extends Pick<ReconcilerParts, "settings" | "issuer" | "dataRetention" | "references"> {
  /** Access to the admin port of the pods. */
  readonly admin: { readonly client: AdminClient; readonly poller: AdminPoller; readonly port: number };
}

const NAME = "archive-node";

export function archiveNodeController(
  context: ControllerContext,
  { admin, ...parts }: ArchiveNodeParts,
): WiredController {
  const { archiveNodes, caches, facts, resyncMs } = context;
  const { dataRetention, references, settings } = parts;
  const foreignObjects = watchForeignObjects(context);
  const rollout = fleetRollout(context, settings);
  const browserRollout = rolloutOfBrowsers(context, settings);
  dataRetention.follow(caches.reflectorsOf("ArchiveNode"), context.isOurs, (node) =>
    forgetInputs({ facts, foreignObjects, references }, node),
  );
  const podsOf = (key: ObjectKey): readonly PolledPod[] => {
    const node = archiveNodes.get(key);
    if (node === undefined) return [];
    return polledPods(node, archivePods(key, caches), {
      port: admin.port,
      nodeID: identityOf(facts, keyText(key)),
      documents: context.issued(node.metadata.uid),
    });
  };
  const depart = departBy(admin.client, podsOf);
  const reconcile = createArchiveNodeReconciler(context, { ...parts, foreignObjects, rollout, browserRollout, depart });
  const allNodes = () => caches.archiveNodes.list().map(keyOf);
  return {
    name: NAME,
    kind: "ArchiveNode",
    // Every change of pods, documents or identity triggers a reconcile, so the poller needs no event sources of its own.
    // Documents are pushed even if the reconcile fails.
    reconcile: (key, signal) => reconcile(key, signal).finally(() => admin.poller.setPods(keyText(key), podsOf(key))),
    heldBack: heldBackFacts(facts, NAME),
    sources: [
      ...ownSources(caches, "ArchiveNode", resyncMs),
      ...childSources(caches),
      ...neighbourSources(context),
      ...references.sources,
      ...foreignObjects.sources,
      // A report page that disappears triggers no reconcile until another page reports something different.
      topicSource(facts.changes, ({ kind, node, now }) => (kind === "federation" && now === undefined ? [] : [node])),
      topicSource(rollout.turns, (node) => [node]),
      topicSource(browserRollout.turns, (node) => [node]),
      topicSource(context.ownNodesChanged, allNodes, -100),
      // When an optional kind is installed after the operator has started, every node gets its objects of that kind.
      ...OPTIONAL_KINDS.flatMap(caches.reflectorsOf).map(({ served }) => topicSource(served, allNodes, -100)),
    ],
    backgrounds: [...references.backgrounds, ...foreignObjects.backgrounds],
  };
}

/** Peers and policies trigger a reconcile of the nodes whose documents include them. */
function neighbourSources({ caches, neighbourhoods }: ControllerContext): readonly BoundSource[] {
  const nodesIn = (namespace: string) => neighbourhoods.nodes(namespace).map(({ metadata }) => metadata);
  return [
    ...relatedSources(caches, "FederationPeer", (peer) =>
      nodesOfPeer(peer as KubeObject & FederationPeer, neighbourhoods),
    ),
    ...relatedSources(caches, "SyncPolicy", (policy) =>
      nodesOfPolicy(policy as KubeObject & SyncPolicy, neighbourhoods),
    ),
    ...nodeSources(caches, (namespace) => (neighbourhoods.hasReferences(namespace) ? nodesIn(namespace) : [])),
  ];
}

function fleetRollout({ caches, isOurs }: ControllerContext, settings: OperatorSettings): FleetRollout {
  const found = (object: KubeObject & ArchiveNode): FoundArchive => {
    const { namespace, name } = object.metadata;
    const set = caches.statefulSets.get({ namespace, name: childNames(name).statefulSet });
    const node = effectiveNode(object, settings);
    const pods = Array.from({ length: node.replicas }, (_, ordinal) => podName(name, ordinal));
    return {
      node,
      status: object.status,
      statefulSet: set && observedStatefulSet(set),
      lacksImage: pods.some((pod) => hasImagePullFailure(caches.pods.get({ namespace, name: pod })?.status ?? {})),
    };
  };
  const underWay = () => rolloutsInProgress(caches.archiveNodes.list().filter(isOurs).map(found));
  return new FleetRollout({ atOnce: settings.archivesAtOnce, underWay });
}

function rolloutOfBrowsers({ caches, isOurs }: ControllerContext, settings: OperatorSettings): FleetRollout {
  const found = ({ metadata }: KubeObject & ArchiveNode) => ({
    node: metadata,
    statefulSet: observedBrowser(metadata, caches)?.statefulSet,
  });
  const underWay = () =>
    browserRolloutsInProgress(caches.archiveNodes.list().filter(isOurs).map(found), settings.browserImage);
  return new FleetRollout({ atOnce: settings.archivesAtOnce, underWay });
}
