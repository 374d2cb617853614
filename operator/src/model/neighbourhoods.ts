/** Keeps the resolved peers, policies and nodes of each namespace, and updates them incrementally. */
import { ANNOTATIONS, type ArchiveNode, type FederationPeer, type SyncPolicy } from "@archivestream/crds";
import type { LabelSelector } from "@archivestream/kube-runtime/client/label-selector.ts";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Change } from "@archivestream/kube-runtime/runtime/cache.ts";
import {
  annotationsChanged,
  anyOf,
  labelsChanged,
  specChanged,
} from "@archivestream/kube-runtime/runtime/predicates.ts";
import type { Reflector } from "@archivestream/kube-runtime/runtime/reflector.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import { isAdmittedByRule, proposes } from "./admission-rule.ts";
import { ListedIds } from "./listed-ids.ts";
import { labelsWithName, nodeSelectorOf } from "./node-selection.ts";
import { isOtherArchive, type OtherArchivePeer } from "./other-archives.ts";
import { PeerIndex } from "./peer-index.ts";
import { isApproved, peersWith, type ResolvedPeer, resolvedStatusOf, resolvePeer } from "./resolved-peers.ts";
import { byPrecedence, policiesOf, type ResolvedPolicy, resolvePolicies } from "./resolved-policies.ts";
import { indexByLabels } from "./selector-index.ts";

/** The resolved FederationPeers and SyncPolicies of a namespace. */
export interface Neighbourhood {
  readonly peers: readonly ResolvedPeer[];
  /** In order of precedence. */
  readonly policies: readonly ResolvedPolicy[];
}

export interface NeighbourhoodCaches {
  readonly archiveNodes: { list(): readonly ArchiveNode[]; get(key: ObjectKey): ArchiveNode | undefined };
  readonly syncPolicies: { list(): readonly SyncPolicy[] };
  readonly watches: (namespace: string) => boolean;
  readonly reflectorsOf: (
    kind: "ArchiveNode" | "FederationPeer" | "SyncPolicy",
  ) => readonly Pick<Reflector<KubeObject>, "cache">[];
}

/** Cached state of one namespace, valid until something in it changes. */
interface Known {
  readonly peers: PeerIndex;
  /** By name. They are not among `peers`, so nothing can trust or select them. */
  readonly otherArchives: Map<string, OtherArchivePeer>;
  neighbourhood: Neighbourhood | undefined;
  policies: Neighbourhood["policies"] | undefined;
  nodes: { readonly ours: readonly NodeKey[]; readonly hasOthers: boolean } | undefined;
  /** Names of the ArchiveNodes that propose discovered peers. */
  readonly proposing: Set<string>;
  /** Other namespaces with peers that reference an ArchiveNode of this one, or did. */
  readonly referencedBy: Set<string>;
}

type NodeKey = Pick<ArchiveNode["metadata"], "namespace" | "name" | "labels">;

/** A change of the status alone invalidates nothing. */
const affectsOthers = anyOf<KubeObject>(
  specChanged,
  labelsChanged,
  annotationsChanged(ANNOTATIONS.syncRequest),
  (change) => change.type === "updated" && change.object.metadata.uid !== change.previous.metadata.uid,
);
const storedOwner = (policy: KubeObject) => JSON.stringify((policy as Partial<SyncPolicy>).status?.mirror?.owner);
/** The status of a mirror remembers its owner. */
const ownerChanged = (change: Change<KubeObject>) =>
  change.type === "updated" && storedOwner(change.object) !== storedOwner(change.previous);
const nodesWithLabels = indexByLabels<NodeKey>(labelsWithName);
const peersWithLabels = indexByLabels(({ object }: ResolvedPeer) => object.metadata.labels);

export class Neighbourhoods {
  readonly #caches: NeighbourhoodCaches;
  readonly #isOurs: (node: ArchiveNode) => boolean;
  readonly #listed: ListedIds;
  readonly #known = new Map<string, Known>();
  /**
   * Names a namespace when a peer in it has changed although its spec has not: its invitation was read, or
   * its key, an allow list or another namespace has changed.
   */
  readonly peersChanged = new Topic<string>();

  /** @param isOurs - which ArchiveNodes this operator acts on; a peer may reference any */
  constructor(caches: NeighbourhoodCaches, isOurs: (node: ArchiveNode) => boolean) {
    this.#caches = caches;
    this.#isOurs = isOurs;
    this.#listed = new ListedIds(isOurs);
    const follow = (
      kind: Parameters<NeighbourhoodCaches["reflectorsOf"]>[0],
      changed: (change: Change<KubeObject>, known: Known) => void,
    ) => {
      for (const { cache } of caches.reflectorsOf(kind))
        cache.onChange((change) => changed(change, this.#in(change.object.metadata.namespace ?? "")));
    };
    follow("FederationPeer", (change, known) => this.#peerChanged(change, known));
    follow("SyncPolicy", (change, known) => {
      if (affectsOthers(change) || ownerChanged(change)) known.policies = undefined;
    });
    follow("ArchiveNode", (change, known) => {
      const { name } = change.object.metadata;
      if (affectsOthers(change)) known.nodes = undefined;
      if (change.type !== "deleted" && proposes(change.object as KubeObject & ArchiveNode)) known.proposing.add(name);
      else known.proposing.delete(name);
      known.peers.nodeChanged(name);
      const { namespace = "" } = change.object.metadata;
      for (const other of known.peers.referencedNamespaces) this.#resolveReferences(namespace, other);
      for (const other of known.referencedBy) this.#resolveReferences(other, namespace);
      this.#idsChanged(change as Change<KubeObject & ArchiveNode>);
    });
  }

  #idsChanged(change: Change<KubeObject & ArchiveNode>): void {
    const isGone = change.type === "deleted";
    const previous = change.type === "updated" ? change.previous : undefined;
    const listing = this.#listed.nodeChanged(isGone ? change.object : previous, isGone ? undefined : change.object);
    for (const namespace of listing) this.peersChanged.publish(namespace);
  }

  get listed(): Pick<ListedIds, "of" | "addressesFor" | "nodesWith"> {
    return this.#listed;
  }

  /** Records what a node's allow lists contain. @param ids - undefined if it has none, or is gone */
  putListed(node: ObjectKey, ids: readonly string[] | undefined): void {
    const changed = this.#listed.put(node, ids);
    if (changed === undefined) return;
    const affected = new Set([node.namespace]);
    for (const id of changed) {
      this.#in(node.namespace).peers.listingChanged(id);
      for (const { metadata } of this.#listed.nodesWith(id)) affected.add(metadata.namespace);
    }
    for (const namespace of affected) this.peersChanged.publish(namespace);
  }

  #peerChanged(change: Change<KubeObject>, known: Known): void {
    const { name, namespace = "" } = change.object.metadata;
    const before = known.peers.get(name);
    index(change, known);
    const now = known.peers.get(name);
    for (const other of new Set([before?.nodeRef?.namespace, now?.nodeRef?.namespace])) {
      if (other === undefined || other === namespace || !this.#caches.watches(other)) continue;
      this.#in(other).referencedBy.add(namespace);
      this.#resolveReferences(other, namespace);
    }
    const statusOf = (peer?: ResolvedPeer) => peer && resolvedStatusOf(peer.object);
    if (change.type === "updated" && now !== undefined && statusOf(before) !== statusOf(now))
      this.peersChanged.publish(namespace);
  }

  #resolveReferences(from: string, to: string): void {
    if (this.#in(from).peers.namespaceChanged(to)) this.peersChanged.publish(from);
  }

  #resolve(object: FederationPeer): ResolvedPeer {
    const peer = resolvePeer(
      object,
      (key) => this.#caches.archiveNodes.get(key),
      (from, to) => (this.#caches.watches(from) ? (this.#known.get(from)?.peers.referencing(to) ?? []) : undefined),
    );
    if (!isAdmittedByRule(object) || peer.nodeID === undefined) return peer;
    return { ...peer, listedBy: this.#listed.listing(object.metadata.namespace, peer.nodeID) };
  }

  /** Returns the same object until something other than a status changes, so the statuses in it may be stale. */
  of(namespace: string): Neighbourhood {
    const known = this.#in(namespace);
    known.policies ??= resolvePolicies(inside(this.#caches.syncPolicies.list(), namespace));
    const { policies } = known;
    const peers = known.peers.all;
    if (known.neighbourhood?.peers !== peers || known.neighbourhood.policies !== policies)
      known.neighbourhood = { peers, policies };
    return known.neighbourhood;
  }

  /**
   * The part of a namespace that concerns one policy: the policy with its current status, the peers that it may select,
   * and the other policies that select one of its nodes.
   */
  ofPolicy(object: SyncPolicy): Neighbourhood & { readonly nodes: readonly ArchiveNode[] } {
    const { metadata, spec } = object;
    const { peers, policies } = this.of(metadata.namespace);
    const selector = nodeSelectorOf(spec);
    const nodes = selector === undefined ? [] : this.nodes(metadata.namespace, selector);
    const selecting = new Set(nodes.flatMap((node) => policiesOf(node, policies)));
    const others = [...selecting].filter(({ uid }) => uid !== metadata.uid);
    return {
      nodes,
      // Another object for the same archive may take precedence over the one that a mirror names.
      peers: spec.peerSelector === undefined ? peers : peersWithLabels(peers, spec.peerSelector),
      policies: [...resolvePolicies([object]), ...others].sort(byPrecedence),
    };
  }

  /** Undefined when the object is gone or being deleted. */
  peer({ namespace, name }: ObjectKey): ResolvedPeer | undefined {
    return this.#in(namespace).peers.get(name);
  }

  /** The FederationPeers with the protocol `memento` or `cdx`, except those being deleted. */
  otherArchives(namespace: string): readonly OtherArchivePeer[] {
    return [...this.#in(namespace).otherArchives.values()];
  }

  /** Peers of a namespace that are the same archive. */
  sameArchive(namespace: string, nodeID: string): readonly ResolvedPeer[] {
    return this.#in(namespace).peers.withNodeID(nodeID);
  }

  /**
   * All peers that are the same archive as this object, including itself unless it is gone or being deleted. The object
   * may be older than the cached state.
   */
  twins(object: FederationPeer): readonly ResolvedPeer[] {
    const nodeID = object.spec.nodeID ?? this.#resolve(object).nodeID;
    return nodeID === undefined ? [] : this.sameArchive(object.metadata.namespace, nodeID);
  }

  /** Some peer of this namespace depends on which ArchiveNodes it has, or on their identities. */
  hasReferences(namespace: string): boolean {
    return this.#in(namespace).peers.hasReferences;
  }

  /** ArchiveNodes of a namespace that this operator acts on, by name; those being deleted are left out. */
  nodes(namespace: string, selector: LabelSelector = {}): readonly ArchiveNode[] {
    const keys = nodesWithLabels(this.#nodesIn(namespace).ours, selector);
    return keys.flatMap((key) => this.#caches.archiveNodes.get(key) ?? []);
  }

  /** The Secrets with the invitations that this node accepts, by peer. An invitation is valid once, so no other node may match. */
  invitationsOf(node: ArchiveNode): ReadonlyMap<string, string> {
    const { namespace, name } = node.metadata;
    const isOnlyNode = (peer: ResolvedPeer) =>
      peersWith(node, peer) &&
      this.nodes(namespace, peer.object.spec.nodeSelector).every(
        (other) => other.metadata.name === name || !peersWith(other, peer),
      );
    const peers = this.#in(namespace).peers.withInvitation.filter((peer) => isApproved(peer) && isOnlyNode(peer));
    return new Map(peers.map((peer) => [peer.name, peer.invitationSecret ?? ""]));
  }

  /** Those of {@link nodes} that propose discovered peers. */
  proposingNodes(namespace: string): readonly ArchiveNode[] {
    return [...this.#in(namespace).proposing]
      .sort()
      .flatMap((name) => this.#caches.archiveNodes.get({ namespace, name }) ?? [])
      .filter((node) => this.#isOurs(node) && node.metadata.deletionTimestamp === undefined);
  }

  /**
   * Whether all ArchiveNodes of the namespace belong to other operators. These report on its peers and policies, and
   * discover peers there. If this operator did so too, the two would report opposite things, and one would delete what
   * the other discovered.
   */
  isLeftToOthers(namespace: string): boolean {
    const { ours, hasOthers } = this.#nodesIn(namespace);
    return ours.length === 0 && hasOthers;
  }

  /** Call this when the set of nodes that the operator manages changes. */
  ownNodesChanged(): void {
    for (const known of this.#known.values()) known.nodes = undefined;
  }

  #nodesIn(namespace: string): NonNullable<Known["nodes"]> {
    const known = this.#in(namespace);
    if (known.nodes !== undefined) return known.nodes;
    const all = inside(this.#caches.archiveNodes.list(), namespace);
    const ours = all.filter((node) => this.#isOurs(node));
    const living = ours
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ metadata }) => metadata)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    known.nodes = { ours: living, hasOthers: ours.length < all.length };
    return known.nodes;
  }

  #in(namespace: string): Known {
    const known = this.#known.get(namespace) ?? {
      peers: new PeerIndex((object) => this.#resolve(object)),
      otherArchives: new Map<string, OtherArchivePeer>(),
      neighbourhood: undefined,
      policies: undefined,
      nodes: undefined,
      proposing: new Set<string>(),
      referencedBy: new Set<string>(),
    };
    this.#known.set(namespace, known);
    return known;
  }
}

function index(change: Change<KubeObject>, { peers, otherArchives }: Known): void {
  const object = change.object as KubeObject & FederationPeer;
  const { name, deletionTimestamp } = object.metadata;
  const isGone = change.type === "deleted" || deletionTimestamp !== undefined;
  const isStatusOnly = change.type === "updated" && !affectsOthers(change);
  const isOther = !isGone && (isStatusOnly ? otherArchives.has(name) : isOtherArchive(object));
  if (isOther) otherArchives.set(name, object as OtherArchivePeer);
  else otherArchives.delete(name);
  if (isGone || isOther) peers.remove(name);
  else peers.put(object);
}

function inside<T extends { readonly metadata: { readonly namespace: string } }>(
  objects: readonly T[],
  namespace: string,
) {
  return objects.filter(({ metadata }) => metadata.namespace === namespace);
}
