/** Wires the FederationPeer controller: its event sources and inputs. */
import type { FederationPeer } from "@archivestream/crds";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { isKnownByAddress } from "../../documents/federation-content.ts";
import type { FactChange } from "../../model/facts.ts";
import { groupReportsOf, isAboutGroups } from "../../model/group-reports.ts";
import type { Neighbourhoods } from "../../model/neighbourhoods.ts";
import { changedEntries, discoveriesById, peersById } from "../../model/report-index.ts";
import { memberPeersOf, type ResolvedPeer, selects } from "../../model/resolved-peers.ts";
import { peersOfNode } from "../../wiring/affected-objects.ts";
import { watchNamed } from "../../wiring/named-objects.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import {
  keysIn,
  nodeSources,
  outageSources,
  ownSources,
  progressSources,
  relatedSources,
} from "../../wiring/watches.ts";
import { type ControllerContext, viewOfPeer, type WiredController } from "../../wiring/wiring.ts";
import { isConnecting, peerNotes } from "./events.ts";
import { readInvitation } from "./invitation.ts";
import { createFederationPeerReconciler } from "./reconciler.ts";
import { viewOf } from "./view.ts";

export function federationPeerController(context: ControllerContext): WiredController {
  const { archiveNodes, caches, facts, neighbourhoods, resyncMs } = context;
  const peersIn = (namespace: string) => keysIn(caches.federationPeers, namespace);
  /** Creating or deleting an object can change which object for the same archive takes precedence. */
  const duplicatesOf = (object: KubeObject) =>
    neighbourhoods.twins(object as KubeObject & FederationPeer).map(keyOfPeer);
  const peersOf = (key: ObjectKey) => {
    const node = archiveNodes.get(key);
    if (node === undefined) return [];
    const others = neighbourhoods.otherArchives(key.namespace).map(({ metadata }) => metadata);
    return [...peersOfNode(node, neighbourhoods.of(key.namespace)), ...others];
  };
  const membersOf = ({ namespace, name }: ObjectKey) =>
    memberPeersOf(name, neighbourhoods.of(namespace).peers).map(({ metadata }) => metadata);
  const affectedBy = (change: FactChange) => {
    if (change.kind !== "federation") return change.kind === "pod" ? peersOf(change.node) : [];
    return [
      ...peersWithChangedReports(neighbourhoods, change),
      ...(isAboutGroups(change) ? membersOf(change.node) : []),
    ];
  };
  const secrets = watchNamed(context, "invitation-watch", "Secret");
  return {
    name: "federation-peer",
    kind: "FederationPeer",
    reconcile: createFederationPeerReconciler({
      peers: caches.federationPeers,
      view: (peer) =>
        neighbourhoods.isLeftToOthers(peer.metadata.namespace)
          ? undefined
          : viewOf({
              ...viewOfPeer(context, peer),
              peer: neighbourhoods.peer(peer.metadata),
              twins: neighbourhoods.twins(peer),
            }),
      otherArchiveView: (peer) => {
        const { namespace, deletionTimestamp } = peer.metadata;
        if (deletionTimestamp !== undefined || neighbourhoods.isLeftToOthers(namespace)) return undefined;
        const { nodes, facts: factsOf } = viewOfPeer(context, peer);
        const selected = nodes.filter((node) => selects(peer, node));
        const all = neighbourhoods.otherArchives(namespace);
        return { peer, all, nodes: selected.map((node) => ({ node, pods: factsOf(keyText(node.metadata)).pods })) };
      },
      groupReports: ({ metadata: { namespace }, spec }) => {
        const node = archiveNodes.get({ namespace, name: spec.membership?.nodeName ?? "" });
        return node && groupReportsOf(facts, node);
      },
      invitation: async (key, peer, signal) => {
        const name = peer?.spec.invitationRef?.name;
        secrets.watch.want(key, ...(name === undefined ? [] : [name]));
        if (peer === undefined || name === undefined) return undefined;
        const secret = await context.client.get<SecretObject & KubeObject>(
          RESOURCES.Secret,
          { namespace: key.namespace, name },
          signal,
        );
        return readInvitation(peer, name, secret);
      },
      writeStatus: statusWriter(context, "FederationPeer", peerNotes, isConnecting),
      now: context.now,
    }),
    sources: [
      ...ownSources(caches, "FederationPeer", resyncMs),
      ...relatedSources(caches, "FederationPeer", duplicatesOf),
      ...nodeSources(caches, peersIn),
      ...progressSources(caches, peersOf),
      ...outageSources(caches, membersOf),
      topicSource(facts.changes, affectedBy),
      topicSource(neighbourhoods.peersChanged, peersIn),
      secrets.source,
    ],
    backgrounds: [secrets.background],
  };
}

/** Peers whose report changed, plus the peers known only by address if the reported addresses changed. */
function peersWithChangedReports(
  neighbourhoods: Neighbourhoods,
  { node: { namespace }, now, before }: Extract<FactChange, { readonly kind: "federation" }>,
): readonly ObjectKey[] {
  if (now === undefined) return [];
  const known = [
    ...changedEntries(peersById, now.peers, before?.peers),
    ...changedEntries(discoveriesById, now.discoveries, before?.discoveries),
  ].flatMap((id) => neighbourhoods.sameArchive(namespace, id));
  const isSame = JSON.stringify(now.peers?.addresses) === JSON.stringify(before?.peers?.addresses);
  const addressOnly = isSame ? [] : neighbourhoods.of(namespace).peers.filter(isKnownByAddress);
  return [...known, ...addressOnly].map(keyOfPeer);
}

function keyOfPeer({ object }: ResolvedPeer): ObjectKey {
  return object.metadata;
}
