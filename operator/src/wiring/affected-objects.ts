/**
 * Which ArchiveNodes must recompute their documents when a FederationPeer or a SyncPolicy changes, and which peers and
 * policies report on an ArchiveNode. Pure.
 */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Neighbourhood, Neighbourhoods } from "../model/neighbourhoods.ts";
import { nodeSelectorOf } from "../model/node-selection.ts";
import { peersOf } from "../model/resolved-peers.ts";
import { policiesOf } from "../model/resolved-policies.ts";

type Around = Pick<Neighbourhoods, "nodes" | "proposingNodes" | "twins">;

/**
 * ArchiveNodes that the peer's selector matches, and those that selectors of other objects for the same archive match:
 * one of these objects may take precedence from now on. Nodes that propose discovered peers are always among them,
 * because they have room for a limited number of peers.
 */
export function nodesOfPeer(peer: FederationPeer, around: Around): readonly ObjectKey[] {
  const selectors = [peer, ...around.twins(peer).map(({ object }) => object)].map(({ spec }) => spec.nodeSelector);
  const { namespace } = peer.metadata;
  const selected = selectors.flatMap((selector) => around.nodes(namespace, selector));
  return keysOf([...new Set([...selected, ...around.proposingNodes(namespace)])]);
}

/** Nodes that the policy selects. */
export function nodesOfPolicy({ metadata, spec }: SyncPolicy, around: Pick<Around, "nodes">): readonly ObjectKey[] {
  const nodeSelector = nodeSelectorOf(spec);
  if (nodeSelector === undefined) return [];
  return keysOf(around.nodes(metadata.namespace, nodeSelector));
}

/** Peers that the node should connect to. */
export function peersOfNode(node: ArchiveNode, { peers }: Pick<Neighbourhood, "peers">): readonly ObjectKey[] {
  return peersOf(node, peers).map(({ object }) => object.metadata);
}

/** Policies that select the node. */
export function policiesOfNode(node: ArchiveNode, { policies }: Pick<Neighbourhood, "policies">): readonly ObjectKey[] {
  return policiesOf(node, policies).map(({ object }) => object.metadata);
}

function keysOf(nodes: readonly ArchiveNode[]): readonly ObjectKey[] {
  return nodes.map(({ metadata }) => metadata);
}
