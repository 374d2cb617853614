/**
 * Resolves each FederationPeer: which archive it is, its addresses, whether it is admitted, and which object applies
 * when several describe the same archive. Pure.
 *
 * The API stores no defaults, so this file is the only place that knows those of a FederationPeer.
 */
import type { ArchiveNode, FederationPeer, FederationPeerReason } from "@archivestream/crds";
import { matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { advertisedUrl, baseUrl, serviceUrl } from "../cluster/peer-address.ts";
import { certificateRuleCovers, isAdmittedByListOnly, isAdmittedByRule } from "./admission-rule.ts";
import { inDialOrder, regionOfPeer } from "./regions.ts";
import { indexBySelector } from "./selector-index.ts";

/** In order of precedence. */
const ORIGINS = ["Authored", "Invited", "Discovered", "Group"] as const;

export interface ResolvedPeer {
  readonly object: FederationPeer;
  readonly name: string;
  readonly uid: string;
  readonly origin: (typeof ORIGINS)[number];
  readonly admission: "Approved" | "Pending" | "Blocked";
  /** Absent while it is not known: by address only, its ArchiveNode has no identity yet, or its invitation is unread. */
  readonly nodeID: string | undefined;
  /** The ids that the archive had before `nodeID` or has moved to, as far as they are known. */
  readonly otherIDs: readonly string[];
  /** Ids that it claims like `otherIDs`, as does another archive. Only the list of a namespace's peers has them. */
  readonly contestedIDs?: readonly string[];
  /** The ArchiveNode that it references. */
  readonly nodeRef: ObjectKey | undefined;
  /** Name of the Secret with its invitation. */
  readonly invitationSecret: string | undefined;
  /** Names of the only ArchiveNodes that may peer with it; absent: those that its selector matches. */
  readonly onlyFor: readonly string[] | undefined;
  /** For a peer that a rule admitted: names of the ArchiveNodes whose allow lists have its id. */
  readonly listedBy?: readonly string[];
  /** Base URLs, in the order to dial. */
  readonly endpoints: readonly string[];
  /** Absent if not specified. */
  readonly region: string | undefined;
  /** Why the peer is ignored. */
  readonly refused: Refusal | undefined;
  /** Name of the object that takes precedence. */
  readonly shadowedBy: string | undefined;
}

export interface Refusal {
  readonly reason: FederationPeerReason<"Accepted">;
  readonly message: string;
}

/** Looks up an ArchiveNode. */
export type NodeLookup = (key: ObjectKey) => ArchiveNode | undefined;

/** The FederationPeers of `from` that reference an ArchiveNode of `to`; undefined if `from` is not watched. */
export type ReferenceLookup = (from: string, to: string) => readonly FederationPeer[] | undefined;

/**
 * Whether this ArchiveNode should connect to the peer, if the peer is admitted. A node is never its own peer, and it
 * ignores peers that only the rule of another node approved.
 */
export function peersWith(node: ArchiveNode, peer: ResolvedPeer): boolean {
  if (isAdmittedByRule(peer.object) && !ruleCovers(node, peer)) return false;
  const { name, namespace } = node.metadata;
  const isReferenced = peer.nodeRef?.name === name && peer.nodeRef.namespace === namespace;
  const isSelf = isReferenced || (peer.nodeID !== undefined && idsOf(node).includes(peer.nodeID));
  return !isSelf && (peer.onlyFor?.includes(name) ?? true) && selects(peer.object, node);
}

function ruleCovers(node: ArchiveNode, { object, listedBy = [] }: ResolvedPeer): boolean {
  return (
    listedBy.includes(node.metadata.name) || (!isAdmittedByListOnly(object) && certificateRuleCovers(node, object))
  );
}

/** The node's id, and those that it had before its key changed. */
export function idsOf({ status }: ArchiveNode): readonly string[] {
  return status?.nodeID === undefined ? [] : [status.nodeID, ...(status.formerNodeIDs ?? [])];
}

/** A discovered peer whose object adds no trust of its own: it awaits a decision, or only repeats an allow list. */
export function isOnlyReported({ origin, admission, object }: ResolvedPeer): boolean {
  return origin === "Discovered" && (admission === "Pending" || isAdmittedByListOnly(object));
}

/** A listed member of a group has two objects. @param peers - in order of precedence */
export function uniqueByNodeID<P extends { readonly nodeID: string }>(peers: readonly P[]): readonly P[] {
  const seen = new Set<string>();
  return peers.filter(({ nodeID }) => !seen.has(nodeID) && seen.add(nodeID));
}

/** Whether the object is meant for this ArchiveNode. */
export function selects({ spec }: FederationPeer, { metadata, status }: ArchiveNode): boolean {
  const { origin, invitedBy, nodeName = metadata.name, nodeSelector } = spec;
  if (origin === "Group") return spec.membership?.nodeName === metadata.name;
  if (origin === "Invited")
    return (
      invitedBy?.name === metadata.name &&
      (invitedBy.uid === metadata.uid || invitedBy.nodeID.toLowerCase() === status?.nodeID)
    );
  return nodeName === metadata.name && (nodeSelector === undefined || matchesLabels(nodeSelector, metadata.labels));
}

const peersSelecting = indexBySelector(({ object }: ResolvedPeer) => object.spec.nodeSelector ?? {});

/** The peers for which {@link peersWith} is true. */
export function peersOf(node: ArchiveNode, peers: readonly ResolvedPeer[]): readonly ResolvedPeer[] {
  const selected = peersSelecting(peers, node.metadata.labels).filter((peer) => peersWith(node, peer));
  return selected.some(({ onlyFor, origin }) => onlyFor !== undefined || origin === "Discovered")
    ? withOneForEachArchive(selected)
    : selected;
}

/**
 * An object for certain ArchiveNodes takes precedence only at those, so the index cannot decide that.
 *
 * @param peers - those of one ArchiveNode, in order of precedence
 */
function withOneForEachArchive(peers: readonly ResolvedPeer[]): readonly ResolvedPeer[] {
  const winners = new Map<string, string>();
  return peers.map((peer) => {
    // The archive has approved the member, whatever discovery proposes.
    const isProposal = (one: ResolvedPeer) => isOnlyReported(one) && one.name === winners.get(peer.nodeID ?? "");
    if (peer.origin === "Group" && winners.has(peer.nodeID ?? "") && peers.some(isProposal)) return peer;
    // A discovered peer that a user has blocked stays blocked, whatever is invited later.
    const isLastingBlock = peer.origin === "Discovered" && blocks(peer);
    if (peer.nodeID === undefined || peer.refused || peer.shadowedBy !== undefined || isLastingBlock) return peer;
    const shadowedBy = winners.get(peer.nodeID);
    if (shadowedBy !== undefined) return { ...peer, shadowedBy };
    winners.set(peer.nodeID, peer.name);
    return peer;
  });
}

const membersByNode = new WeakMap<readonly ResolvedPeer[], ReadonlyMap<string | undefined, readonly ResolvedPeer[]>>();

/** The objects that show the members of a node's groups. @param peers - those of the namespace */
export function memberPeersOf(node: string, peers: readonly ResolvedPeer[]): readonly FederationPeer[] {
  const byNode = membersByNode.get(peers) ?? Map.groupBy(peers, ({ object }) => object.spec.membership?.nodeName);
  membersByNode.set(peers, byNode);
  return (byNode.get(node) ?? []).map(({ object }) => object);
}

/** A block that a user wrote applies even if another object for the same archive takes precedence. */
export function blocks({ admission, origin, shadowedBy }: ResolvedPeer): boolean {
  return admission === "Blocked" && (origin !== "Discovered" || shadowedBy === undefined);
}

/** Admitted, and not shadowed by another object. For the origin `Group`, by the archive itself: see {@link grantsTrust}. */
export function isApproved(peer: ResolvedPeer): peer is ResolvedPeer & { readonly nodeID: string } {
  return (
    peer.admission === "Approved" &&
    peer.nodeID !== undefined &&
    peer.refused === undefined &&
    peer.shadowedBy === undefined
  );
}

/** The object of a group's member only repeats what the archive reports, so it must never reach the archive's documents. */
export function grantsTrust(peer: ResolvedPeer): peer is ResolvedPeer & { readonly nodeID: string } {
  return peer.origin !== "Group" && isApproved(peer);
}

/** Resolves one peer by itself. The index decides whether another object of the same archive takes precedence. */
export function resolvePeer(
  object: FederationPeer,
  nodeAt: NodeLookup,
  references: ReferenceLookup = () => undefined,
): ResolvedPeer {
  const { spec, metadata } = object;
  const origin = spec.origin ?? "Authored";
  const nodeRef = nodeRefOf(object);
  const { target, refused, namedBack } =
    nodeRef === undefined ? NO_TARGET : follow(object, nodeRef, nodeAt, references);
  const only = spec.membership?.nodeName ?? spec.invitedBy?.name ?? spec.nodeName;
  return {
    object,
    name: metadata.name,
    uid: metadata.uid,
    origin,
    admission: admissionOf(spec),
    nodeID: spec.nodeID ?? target?.status?.nodeID ?? invitationOf(object, spec)?.nodeID,
    // Whoever writes the identity Secret of another namespace can claim any former id in its archive's status.
    otherIDs:
      target !== undefined && target.metadata.namespace === metadata.namespace
        ? (target.status?.formerNodeIDs ?? [])
        : reportedIdsOf(object),
    nodeRef,
    invitationSecret: spec.invitationRef?.name,
    onlyFor: namedBack ?? (only === undefined ? undefined : [only]),
    endpoints: target === undefined ? givenEndpoints(object) : ownEndpoints(target, metadata.namespace),
    region: regionOfPeer(object, target),
    refused,
    shadowedBy: undefined,
  };
}

/** The controller of the peer keeps them in the status, so that policies apply before any pod has reported. */
function reportedIdsOf({ status }: FederationPeer): readonly string[] {
  return [status?.formerNodeIDs ?? [], status?.successor?.nodeID ?? []].flat();
}

/** The parts of a peer's status that affect its resolution, in a form that can be compared. */
export function resolvedStatusOf(object: FederationPeer): string {
  return JSON.stringify([object.status?.invitation, reportedIdsOf(object)]);
}

function admissionOf(spec: FederationPeer["spec"]): ResolvedPeer["admission"] {
  const { admission, origin = "Authored", membership } = spec;
  if (origin === "Group") return membership?.approved === true ? "Approved" : "Pending";
  return admission ?? (origin === "Authored" ? "Approved" : "Pending");
}

function nodeRefOf({ metadata, spec: { nodeRef } }: FederationPeer): ObjectKey | undefined {
  return nodeRef && { namespace: nodeRef.namespace ?? metadata.namespace, name: nodeRef.name };
}

/** The controller of the peer reads the Secret, and keeps what is not secret in the status. */
function invitationOf({ status }: FederationPeer, { invitationRef }: FederationPeer["spec"]) {
  return invitationRef !== undefined && status?.invitation?.secretName === invitationRef.name
    ? status.invitation
    : undefined;
}

/** @param own - the region of the node that calls the peer */
export function givenEndpoints(object: FederationPeer, own?: string): readonly string[] {
  const { spec } = object;
  if (spec.endpoints === undefined) return invitationOf(object, spec)?.endpoints ?? [];
  return [...new Set(inDialOrder(spec.endpoints, own).map(({ url }) => baseUrl(url)))];
}

/**
 * Inside the cluster the Service is a shorter route than the public address. These addresses bypass the address filter
 * and open the NetworkPolicy, so the owner of another namespace must not choose one.
 */
export function ownEndpoints(node: ArchiveNode, from: string): readonly string[] {
  if (node.metadata.namespace !== from) return [serviceUrl(node.metadata)];
  return [...new Set([serviceUrl(node.metadata), advertisedUrl(node)])];
}

interface Followed {
  readonly target?: ArchiveNode;
  readonly refused?: Refusal;
  /** For a target in another namespace: the ArchiveNodes of the peer's namespace that it names in turn. */
  readonly namedBack?: readonly string[];
}

const NO_TARGET: Followed = {};

function follow(object: FederationPeer, key: ObjectKey, nodeAt: NodeLookup, references: ReferenceLookup): Followed {
  const { namespace } = object.metadata;
  const target = nodeAt(key);
  const refuse = (reason: Refusal["reason"], message: string) => ({ refused: { reason, message } });
  if (key.namespace === namespace) {
    const message = `spec.nodeRef names ArchiveNode ${key.name}, which is not there; create it or correct the name`;
    return target === undefined ? refuse("NodeNotFound", message) : { target };
  }
  const theirs = references(key.namespace, namespace);
  if (theirs === undefined) {
    const message = `the operator does not watch namespace ${key.namespace}; add it to watchNamespaces of the chart, or connect the archives with an invitation`;
    return refuse("NamespaceNotWatched", message);
  }
  // Otherwise the blocked side could lift the block by removing its own reference.
  if (target !== undefined && object.spec.admission === "Blocked") return { target };
  const namedBack = theirs
    .filter((peer) => target !== undefined && admissionOf(peer.spec) === "Approved" && selects(peer, target))
    .flatMap(({ spec }) => nodeAt({ namespace, name: spec.nodeRef?.name ?? "" }) ?? [])
    .filter((node) => selects(object, node))
    .map(({ metadata }) => metadata.name);
  if (target !== undefined && namedBack.length > 0) return { target, namedBack: [...new Set(namedBack)].sort() };
  // The same whether or not the namespace and the ArchiveNode exist.
  const own = object.spec.nodeName ?? "ARCHIVE";
  const message = `both sides must name each other; namespace ${key.namespace} needs an ArchiveNode ${key.name}, and for it an approved FederationPeer with nodeRef {namespace: ${namespace}, name: ${own}}`;
  return refuse("NotMutual", message);
}

/** By origin, then the older, then the lexically smaller name. */
export function byPrecedence(one: ResolvedPeer, other: ResolvedPeer): number {
  if (one.origin !== other.origin) return ORIGINS.indexOf(one.origin) - ORIGINS.indexOf(other.origin);
  const a = one.object.metadata.creationTimestamp ?? "";
  const b = other.object.metadata.creationTimestamp ?? "";
  if (a !== b) return a < b ? -1 : 1;
  return one.name < other.name ? -1 : 1;
}
