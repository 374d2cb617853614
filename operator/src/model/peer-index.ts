/**
 * The resolved FederationPeers of one namespace, updated object by object. A change costs only the work for that
 * object and for others of the same archive, however many peers there are.
 */
import type { FederationPeer } from "@archivestream/crds";
import { settleFormerIds } from "./former-ids.ts";
import { byPrecedence, type ResolvedPeer, resolvedStatusOf } from "./resolved-peers.ts";

export class PeerIndex {
  readonly #resolve: (object: FederationPeer) => ResolvedPeer;
  readonly #byName = new Map<string, ResolvedPeer>();
  /** Names by node id, by the ArchiveNode of this namespace that a peer depends on, and by the other namespace. */
  readonly #sameNodeID = new Map<string, Set<string>>();
  readonly #sameNodeRef = new Map<string, Set<string>>();
  readonly #sameNamespace = new Map<string, Set<string>>();
  readonly #withInvitation = new Set<string>();
  #all: readonly ResolvedPeer[] | undefined;

  constructor(resolve: (object: FederationPeer) => ResolvedPeer) {
    this.#resolve = resolve;
  }

  get(name: string): ResolvedPeer | undefined {
    return this.#byName.get(name);
  }

  /** In order of precedence. */
  withNodeID(nodeID: string): readonly ResolvedPeer[] {
    return this.#named(this.#sameNodeID.get(nodeID)).sort(byPrecedence);
  }

  get hasReferences(): boolean {
    return this.#sameNodeRef.size > 0 || this.#withInvitation.size > 0;
  }

  get withInvitation(): readonly ResolvedPeer[] {
    return this.#named(this.#withInvitation);
  }

  /** The other namespaces whose ArchiveNodes are referenced. */
  get referencedNamespaces(): readonly string[] {
    return [...this.#sameNamespace.keys()];
  }

  /** The peers that reference an ArchiveNode of another namespace. */
  referencing(namespace: string): readonly FederationPeer[] {
    return this.#named(this.#sameNamespace.get(namespace)).map(({ object }) => object);
  }

  /**
   * In order of precedence. The list is reused until something other than a status changes, so its statuses may be
   * stale.
   */
  get all(): readonly ResolvedPeer[] {
    this.#all ??= settleFormerIds([...this.#byName.values()].sort(byPrecedence));
    return this.#all;
  }

  /** Call this when a peer was created or changed. A peer that is being deleted is removed. */
  put(object: FederationPeer): void {
    const { name, deletionTimestamp } = object.metadata;
    const before = this.#byName.get(name);
    if (deletionTimestamp !== undefined) {
      this.remove(name);
    } else if (before !== undefined && isSameButStatus(before.object, object)) {
      this.#byName.set(name, { ...before, object });
    } else {
      this.remove(name);
      this.#add(this.#resolve(object));
    }
  }

  remove(name: string): void {
    const peer = this.#byName.get(name);
    if (peer === undefined) return;
    this.#all = undefined;
    this.#byName.delete(name);
    this.#withInvitation.delete(name);
    drop(this.#sameNodeID, peer.nodeID, name);
    drop(this.#sameNodeRef, localNodeOf(peer), name);
    drop(this.#sameNamespace, otherNamespaceOf(peer), name);
    this.#decide(peer.nodeID);
  }

  /** Call this when an ArchiveNode was created, changed or deleted: the peers that reference it are resolved again. */
  nodeChanged(node: string): void {
    this.#resolveAgain(this.#sameNodeRef.get(node));
  }

  /**
   * Call this when the references between this namespace and another one may have changed.
   *
   * @returns whether any peer has changed
   */
  namespaceChanged(namespace: string): boolean {
    return this.#resolveAgain(this.#sameNamespace.get(namespace));
  }

  /** Call this when an allow list has gained or lost the id. */
  listingChanged(nodeID: string): void {
    this.#resolveAgain(this.#sameNodeID.get(nodeID));
  }

  #resolveAgain(names: ReadonlySet<string> | undefined): boolean {
    let hasChanged = false;
    for (const before of this.#named(names)) {
      const now = this.#resolve(before.object);
      if (outcomeOf(now) === outcomeOf(before)) continue;
      this.remove(before.name);
      this.#add(now);
      hasChanged = true;
    }
    return hasChanged;
  }

  #add(peer: ResolvedPeer): void {
    this.#all = undefined;
    this.#byName.set(peer.name, peer);
    if (peer.invitationSecret !== undefined) this.#withInvitation.add(peer.name);
    join(this.#sameNodeID, peer.nodeID, peer.name);
    join(this.#sameNodeRef, localNodeOf(peer), peer.name);
    join(this.#sameNamespace, otherNamespaceOf(peer), peer.name);
    this.#decide(peer.nodeID);
  }

  /** Decides which object applies when several are about the same archive: the first one that can be acted on. Objects for certain ArchiveNodes compete only with those for the same ones. */
  #decide(nodeID: string | undefined): void {
    if (nodeID === undefined) return;
    const winners = new Map<string, string>();
    const peers = this.withNodeID(nodeID).filter(({ refused }) => refused === undefined);
    const block = peers.find(({ origin, admission }) => origin === "Discovered" && admission === "Blocked");
    for (const peer of peers) {
      const scope = scopeOf(peer);
      // An invitation never lifts a block.
      const shadowedBy =
        this.#shadowing(winners.get(scope), peer) ?? (peer.invitationSecret === undefined ? undefined : block?.name);
      if (shadowedBy === undefined) winners.set(scope, peer.name);
      if (peer.shadowedBy !== shadowedBy) this.#byName.set(peer.name, { ...peer, shadowedBy });
    }
  }

  /** A discovered peer may still apply to the ArchiveNodes that the winner's selector leaves out. */
  #shadowing(winner: string | undefined, { origin }: ResolvedPeer): string | undefined {
    const { nodeSelector = {} } = this.#byName.get(winner ?? "")?.object.spec ?? {};
    return origin === "Discovered" && Object.keys(nodeSelector).length > 0 ? undefined : winner;
  }

  #named(names: ReadonlySet<string> = new Set()): ResolvedPeer[] {
    return [...names].flatMap((name) => this.#byName.get(name) ?? []);
  }
}

function localNodeOf(peer: ResolvedPeer): string | undefined {
  if (peer.origin === "Invited") return peer.onlyFor?.[0];
  return otherNamespaceOf(peer) === undefined ? peer.nodeRef?.name : undefined;
}

function otherNamespaceOf({ nodeRef, object }: ResolvedPeer): string | undefined {
  return nodeRef?.namespace === object.metadata.namespace ? undefined : nodeRef?.namespace;
}

function scopeOf({ origin, onlyFor, object }: ResolvedPeer): string {
  return JSON.stringify([onlyFor, origin === "Invited" && object.spec.invitedBy]);
}

function outcomeOf({ nodeID, otherIDs, onlyFor, listedBy, endpoints, region, refused }: ResolvedPeer): string {
  return JSON.stringify([nodeID, otherIDs, onlyFor, listedBy, endpoints, region, refused]);
}

/** The parts of an object on which the resolved peer, selectors and owners depend. */
function isSameButStatus(one: FederationPeer, other: FederationPeer): boolean {
  const read = ({ uid, generation, labels, ownerReferences }: Readonly<Record<string, unknown>>) =>
    JSON.stringify([uid, generation, labels, ownerReferences]);
  return read({ ...one.metadata }) === read({ ...other.metadata }) && resolvedStatusOf(one) === resolvedStatusOf(other);
}

function join(sets: Map<string, Set<string>>, key: string | undefined, name: string): void {
  if (key === undefined) return;
  sets.set(key, (sets.get(key) ?? new Set()).add(name));
}

function drop(sets: Map<string, Set<string>>, key: string | undefined, name: string): void {
  if (key === undefined) return;
  const names = sets.get(key);
  names?.delete(name);
  if (names?.size === 0) sets.delete(key);
}
