/** Keeps the resolved peers, policies and nodes of each namespace, and updates them incrementally. */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import type { LabelSelector } from "@archivestream/kube-runtime/client/label-selector.ts";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Change } from "@archivestream/kube-runtime/runtime/cache.ts";
import { anyOf, labelsChanged, specChanged } from "@archivestream/kube-runtime/runtime/predicates.ts";
import type { Reflector } from "@archivestream/kube-runtime/runtime/reflector.ts";
import { proposes } from "./admission-rule.ts";
import { PeerIndex } from "./peer-index.ts";
import type { ResolvedPeer } from "./resolved-peers.ts";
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
  readonly reflectorsOf: (
    kind: "ArchiveNode" | "FederationPeer" | "SyncPolicy",
  ) => readonly Pick<Reflector<KubeObject>, "cache">[];
}

/** Cached state of one namespace, valid until something in it changes. */
interface Known {
  readonly peers: PeerIndex;
  neighbourhood: Neighbourhood | undefined;
  policies: Neighbourhood["policies"] | undefined;
  nodes: { readonly ours: readonly NodeKey[]; readonly hasOthers: boolean } | undefined;
  /** Names of the ArchiveNodes that propose discovered peers. */
  readonly proposing: Set<string>;
}

type NodeKey = Pick<ArchiveNode["metadata"], "namespace" | "name" | "labels">;

/** A change of the status alone invalidates nothing. */
const affectsOthers = anyOf<KubeObject>(
  specChanged,
  labelsChanged,
  (change) => change.type === "updated" && change.object.metadata.uid !== change.previous.metadata.uid,
);
const nodesWithLabels = indexByLabels(({ labels }: NodeKey) => labels);
const peersWithLabels = indexByLabels(({ object }: ResolvedPeer) => object.metadata.labels);

export class Neighbourhoods {
  readonly #caches: NeighbourhoodCaches;
  readonly #isOurs: (node: ArchiveNode) => boolean;
  readonly #known = new Map<string, Known>();

  /** @param isOurs - which ArchiveNodes this operator acts on; a peer may reference any */
  constructor(caches: NeighbourhoodCaches, isOurs: (node: ArchiveNode) => boolean) {
    this.#caches = caches;
    this.#isOurs = isOurs;
    const follow = (
      kind: Parameters<NeighbourhoodCaches["reflectorsOf"]>[0],
      changed: (change: Change<KubeObject>, known: Known) => void,
    ) => {
      for (const { cache } of caches.reflectorsOf(kind))
        cache.onChange((change) => changed(change, this.#in(change.object.metadata.namespace ?? "")));
    };
    follow("FederationPeer", ({ type, object }, { peers }) => {
      if (type === "deleted") peers.remove(object.metadata.name);
      else peers.put(object as KubeObject & FederationPeer);
    });
    follow("SyncPolicy", (change, known) => {
      if (affectsOthers(change)) known.policies = undefined;
    });
    follow("ArchiveNode", (change, known) => {
      const { name } = change.object.metadata;
      if (affectsOthers(change)) known.nodes = undefined;
      if (change.type !== "deleted" && proposes(change.object as KubeObject & ArchiveNode)) known.proposing.add(name);
      else known.proposing.delete(name);
      known.peers.nodeChanged(name);
    });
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
   * The part of a namespace that concerns one policy: the policy with its current status, the peers that it selects,
   * and the other policies that select one of its nodes.
   */
  ofPolicy(object: SyncPolicy): Neighbourhood & { readonly nodes: readonly ArchiveNode[] } {
    const { metadata, spec } = object;
    const { peers, policies } = this.of(metadata.namespace);
    const nodes = spec.nodeSelector === undefined ? [] : this.nodes(metadata.namespace, spec.nodeSelector);
    const selecting = new Set(nodes.flatMap((node) => policiesOf(node, policies)));
    const others = [...selecting].filter(({ uid }) => uid !== metadata.uid);
    return {
      nodes,
      peers: spec.peerSelector === undefined ? [] : peersWithLabels(peers, spec.peerSelector),
      policies: [...resolvePolicies([object]), ...others].sort(byPrecedence),
    };
  }

  /** Undefined when the object is gone or being deleted. */
  peer({ namespace, name }: ObjectKey): ResolvedPeer | undefined {
    return this.#in(namespace).peers.get(name);
  }

  /** Peers of a namespace that are the same archive. */
  sameArchive(namespace: string, nodeID: string): readonly ResolvedPeer[] {
    return this.#in(namespace).peers.withNodeID(nodeID);
  }

  /**
   * All peers that are the same archive as this object, including itself unless it is gone or being deleted. The object
   * may be older than the cached state.
   */
  twins({ metadata: { namespace }, spec }: FederationPeer): readonly ResolvedPeer[] {
    const target = { namespace, name: spec.nodeRef?.name ?? "" };
    const nodeID = spec.nodeID ?? this.#caches.archiveNodes.get(target)?.status?.nodeID;
    return nodeID === undefined ? [] : this.sameArchive(namespace, nodeID);
  }

  /** Some peer of this namespace references one of its ArchiveNodes. */
  hasReferences(namespace: string): boolean {
    return this.#in(namespace).peers.hasReferences;
  }

  /** ArchiveNodes of a namespace that this operator acts on, by name; those being deleted are left out. */
  nodes(namespace: string, selector: LabelSelector = {}): readonly ArchiveNode[] {
    const keys = nodesWithLabels(this.#nodesIn(namespace).ours, selector);
    return keys.flatMap((key) => this.#caches.archiveNodes.get(key) ?? []);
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
      peers: new PeerIndex((name) => this.#caches.archiveNodes.get({ namespace, name })),
      neighbourhood: undefined,
      policies: undefined,
      nodes: undefined,
      proposing: new Set<string>(),
    };
    this.#known.set(namespace, known);
    return known;
  }
}

function inside<T extends { readonly metadata: { readonly namespace: string } }>(
  objects: readonly T[],
  namespace: string,
) {
  return objects.filter(({ metadata }) => metadata.namespace === namespace);
}
