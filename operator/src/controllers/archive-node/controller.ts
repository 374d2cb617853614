/** Wires the ArchiveNode controller: its event sources, and the state that they share with the reconciler. */
import type { FederationPeer, SyncPolicy } from "@archivestream/crds";
import { type KubeObject, keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { type BoundSource, topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { DATA_VOLUME } from "../../cluster/names.ts";
import { OPTIONAL_KINDS, RESOURCES } from "../../cluster/resource-types.ts";
import type { AdminClient } from "../../documents/delivery/client.ts";
import type { Confirmer } from "../../documents/delivery/confirmer.ts";
import { departBy } from "../../documents/delivery/departure.ts";
import { type PolledPod, polledPods } from "../../documents/delivery/polled-pod.ts";
import type { AdminPoller } from "../../documents/delivery/poller.ts";
import { identityOf } from "../../model/facts.ts";
import { localNodesOf } from "../../model/group-index.ts";
import { nodesOfPeer, nodesOfPolicy } from "../../wiring/affected-objects.ts";
import { groupSources } from "../../wiring/group-sources.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import {
  childSources,
  collectionObjectSources,
  nodeSources,
  ownSources,
  relatedSources,
} from "../../wiring/watches.ts";
import { type ControllerContext, heldBackFacts, type WiredController } from "../../wiring/wiring.ts";
import { Children } from "./children/children.ts";
import { watchForeignObjects } from "./children/foreign-objects.ts";
import { watchCrawls } from "./crawl-objects/watch.ts";
import type { DataRetention } from "./deletion/data-retention.ts";
import {
  announceDeparture,
  releaseDepartureFinalizers,
  updateDepartureFinalizer,
} from "./deletion/departure-announcement.ts";
import type { DocumentIssuer } from "./documents.ts";
import type { OperatorSettings } from "./effective.ts";
import { followHolderMachines } from "./holder-machines.ts";
import { archivePods } from "./observe.ts";
import { CurrentRecords } from "./promotion/current-records.ts";
import { writeRecord } from "./promotion/promotion-effects.ts";
import { createArchiveNodeReconciler } from "./reconciler.ts";
import type { References } from "./references/references.ts";
import { Rollouts } from "./rollout/rollouts.ts";
import { SettingsIssuer } from "./settings/settings-issuer.ts";
import { isPropagating, transitionNotes } from "./status/transitions.ts";

export interface ArchiveNodeParts {
  readonly settings: OperatorSettings;
  readonly issuer: DocumentIssuer;
  readonly references: References;
  readonly dataRetention: DataRetention;
  /** Access to the admin port of the pods. */
  readonly admin: {
    readonly client: AdminClient;
    readonly poller: AdminPoller;
    readonly confirmer: Pick<Confirmer, "update">;
    readonly port: number;
  };
}

const NAME = "archive-node";
const STALE_CACHE_RECHECK_MS = 500;

export function archiveNodeController(context: ControllerContext, parts: ArchiveNodeParts): WiredController {
  const { archiveNodes, caches, client, facts, now, recordEvent, resyncMs } = context;
  const { admin, dataRetention, issuer, references, settings } = parts;
  const foreignObjects = watchForeignObjects(context);
  const crawls = watchCrawls(context);
  followHolderMachines(context);
  const settingsIssuer = new SettingsIssuer();
  const rollouts = new Rollouts(context, settings, references);
  /** A new node with the name of a deleted one must not inherit these. */
  const forgetInputs = (key: ObjectKey): void => {
    facts.forget(keyText(key));
    foreignObjects.follow(key, undefined);
    references.forget(key);
  };
  dataRetention.follow(caches.reflectorsOf("ArchiveNode"), context.isOurs, forgetInputs);
  const records = currentRecords(context);
  const mendedNode = (key: ObjectKey) => {
    const node = archiveNodes.get(key);
    return node && records.mended(node);
  };
  const podsOf = (key: ObjectKey): readonly PolledPod[] => {
    const node = mendedNode(key);
    if (node === undefined) return [];
    return polledPods(node, archivePods(key, caches), {
      port: admin.port,
      nodeID: identityOf(facts, keyText(key)),
      documents: context.issued(node.metadata.uid),
      settings: settingsIssuer.issued(node.metadata),
    });
  };
  const departure = {
    client,
    archiveNodes,
    clock: context.clock,
    now,
    recordEvent,
    depart: departBy(admin.client, podsOf),
  };
  const reconcile = createArchiveNodeReconciler({
    client,
    caches,
    facts,
    archiveNodes: { get: mendedNode },
    neighbourhoods: context.neighbourhoods,
    now,
    issuer,
    settingsIssuer,
    references,
    crawlObjects: crawls.crawlObjects,
    groups: context.groups,
    collections: context.collections,
    recordEvent,
    rollouts,
    unfitSuccessors: new Map(),
    children: new Children(context),
    watchBlocker: (node, blocked) => foreignObjects.follow(node, blocked),
    awaitsFirstPoll: (key) => !admin.poller.has(keyText(key)) && podsOf(key).some(({ ready }) => ready),
    writeStatus: statusWriter(context, "ArchiveNode", transitionNotes, isPropagating),
    deletion: {
      deleteData: (key, signal) => dataRetention.deleteData(key, signal),
      updateFinalizer: (node, signal) => updateDepartureFinalizer(departure, node, signal),
      announce: (node, signal) => announceDeparture(departure, node, signal),
      forgetInputs,
    },
  });
  const allNodes = () => caches.archiveNodes.list().map(keyOf);
  return {
    name: NAME,
    kind: "ArchiveNode",
    // Every change of pods, documents or identity triggers a reconcile, so the poller needs no event sources of its own.
    // Documents are pushed even if the reconcile fails.
    reconcile: async (key, signal) => {
      const cached = archiveNodes.get(key);
      if (!(await records.learn(key, cached, signal))) return requeueAfter(STALE_CACHE_RECHECK_MS);
      const run = () => reconcile(key, signal).finally(() => admin.poller.setPods(keyText(key), podsOf(key)));
      const lost = cached && records.lostBy(cached);
      if (cached === undefined || lost === undefined) {
        admin.confirmer.update(keyText(key));
        return run();
      }
      // Restrictions take effect even if the annotation cannot be written.
      await writeRecord(client, cached, lost, signal).catch(async (error: unknown) => {
        await run();
        throw error;
      });
      return requeueAfter(STALE_CACHE_RECHECK_MS);
    },
    onShutdown: (signal) =>
      releaseDepartureFinalizers(departure, caches.archiveNodes.list().filter(context.isOurs), signal),
    heldBack: heldBackFacts(facts, NAME),
    sources: [
      ...ownSources(caches, "ArchiveNode", resyncMs),
      ...childSources(caches),
      ...neighbourSources(context),
      ...references.sources,
      ...crawls.sources,
      ...groupSources(context, localNodesOf),
      ...collectionObjectSources(caches),
      ...foreignObjects.sources,
      // A report page that disappears triggers no reconcile until another page reports something different.
      topicSource(facts.changes, ({ kind, node, now }) =>
        kind === "crawls" || kind === "collections" || (kind === "federation" && now === undefined) ? [] : [node],
      ),
      topicSource(rollouts.fleet.turns, (node) => [node]),
      topicSource(context.ownNodesChanged, allNodes, -100),
      // When an optional kind is installed after the operator has started, every node gets its objects of that kind.
      ...[...OPTIONAL_KINDS, "FederationGroup" as const, "ArchiveCollection" as const]
        .flatMap(caches.reflectorsOf)
        .map(({ served }) => topicSource(served, allNodes, -100)),
    ],
    backgrounds: [...references.backgrounds, ...foreignObjects.backgrounds, crawls.background],
  };
}

function currentRecords({ client, caches }: ControllerContext): CurrentRecords {
  const cachedClaims = ({ namespace, name }: ObjectKey) =>
    caches.claims.numbered({ namespace, name: `${DATA_VOLUME}-${name}` });
  return new CurrentRecords({
    // The operator's role allows `list`, but not `get`.
    readNode: async ({ namespace, name }, signal) => {
      const options = { namespace, fieldSelector: `metadata.name=${name}` };
      return (await client.list(RESOURCES.ArchiveNode, options, signal)).items[0];
    },
    readClaims: (key, signal) =>
      Promise.all(cachedClaims(key).map((claim) => client.get(RESOURCES.PersistentVolumeClaim, keyOf(claim), signal))),
    cachedClaims,
  });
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
    topicSource(neighbourhoods.peersChanged, nodesIn),
    ...nodeSources(caches, (namespace) => (neighbourhoods.hasReferences(namespace) ? nodesIn(namespace) : [])),
  ];
}
