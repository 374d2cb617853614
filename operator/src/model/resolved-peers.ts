/**
 * Resolves each FederationPeer: which archive it is, its addresses, whether it is admitted, and which object applies
 * when several describe the same archive. Pure.
 *
 * The API stores no defaults, so this file is the only place that knows those of a FederationPeer.
 */
import type { ArchiveNode, FederationPeer, FederationPeerReason } from "@archivestream/crds";
import { matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import { advertisedUrl, baseUrl, serviceUrl } from "../cluster/peer-address.ts";
import { isAdmittedByRule, ruleCovers } from "./admission-rule.ts";
import { inDialOrder, regionOfPeer } from "./regions.ts";
import { indexBySelector } from "./selector-index.ts";

export interface ResolvedPeer {
  readonly object: FederationPeer;
  readonly name: string;
  readonly uid: string;
  readonly origin: "Authored" | "Discovered";
  readonly admission: "Approved" | "Pending" | "Blocked";
  /** Absent while it is not known: by address only, or its ArchiveNode has no identity yet. */
  readonly nodeID: string | undefined;
  /** The ArchiveNode in this namespace that it references. */
  readonly nodeRef: string | undefined;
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

/** Looks up an ArchiveNode of the same namespace. */
export type NodeNamed = (name: string) => ArchiveNode | undefined;

/**
 * Whether this ArchiveNode should connect to the peer, if the peer is admitted. A node is never its own peer, and it
 * ignores peers that only the rule of another node approved.
 */
export function peersWith(node: ArchiveNode, peer: ResolvedPeer): boolean {
  if (isAdmittedByRule(peer.object) && !ruleCovers(node, peer.object)) return false;
  const { nodeSelector } = peer.object.spec;
  const isSelf =
    peer.nodeRef === node.metadata.name || (peer.nodeID !== undefined && peer.nodeID === node.status?.nodeID);
  return !isSelf && (nodeSelector === undefined || matchesLabels(nodeSelector, node.metadata.labels));
}

const peersSelecting = indexBySelector(({ object }: ResolvedPeer) => object.spec.nodeSelector ?? {});

/** The peers for which {@link peersWith} is true. */
export function peersOf(node: ArchiveNode, peers: readonly ResolvedPeer[]): readonly ResolvedPeer[] {
  return peersSelecting(peers, node.metadata.labels).filter((peer) => peersWith(node, peer));
}

/** A block that a user wrote applies even if another object for the same archive takes precedence. */
export function blocks({ admission, origin, shadowedBy }: ResolvedPeer): boolean {
  return admission === "Blocked" && (origin === "Authored" || shadowedBy === undefined);
}

/** Admitted, and not shadowed by another object. */
export function isApproved(peer: ResolvedPeer): peer is ResolvedPeer & { readonly nodeID: string } {
  return (
    peer.admission === "Approved" &&
    peer.nodeID !== undefined &&
    peer.refused === undefined &&
    peer.shadowedBy === undefined
  );
}

/** Resolves one peer by itself. The index decides whether another object of the same archive takes precedence. */
export function resolvePeer(object: FederationPeer, nodeNamed: NodeNamed): ResolvedPeer {
  const { spec, metadata } = object;
  const origin = spec.origin ?? "Authored";
  const nodeRef = spec.nodeRef?.name;
  const target = nodeRef === undefined ? undefined : nodeNamed(nodeRef);
  return {
    object,
    name: metadata.name,
    uid: metadata.uid,
    origin,
    admission: spec.admission ?? (origin === "Authored" ? "Approved" : "Pending"),
    nodeID: spec.nodeID ?? target?.status?.nodeID,
    nodeRef,
    endpoints: target === undefined ? givenEndpoints(object) : ownEndpoints(target),
    region: regionOfPeer(object, target),
    refused: refusal(object, nodeRef !== undefined && target === undefined),
    shadowedBy: undefined,
  };
}

/** @param own - the region of the node that calls the peer */
export function givenEndpoints({ spec }: FederationPeer, own?: string): readonly string[] {
  return [...new Set(inDialOrder(spec.endpoints ?? [], own).map(({ url }) => baseUrl(url)))];
}

/** Inside the cluster the Service is a shorter route than the public address. */
function ownEndpoints(node: ArchiveNode): readonly string[] {
  return [...new Set([serviceUrl(node.metadata), advertisedUrl(node)])];
}

function refusal({ spec }: FederationPeer, isLost: boolean): Refusal | undefined {
  if (isLost)
    return {
      reason: "NodeNotFound",
      message: `spec.nodeRef names ArchiveNode ${spec.nodeRef?.name}, which is not there; create it or correct the name`,
    };
  return undefined;
}

/** Authored before discovered, then the older, then the lexically smaller name. */
export function byPrecedence(one: ResolvedPeer, other: ResolvedPeer): number {
  if (one.origin !== other.origin) return one.origin === "Authored" ? -1 : 1;
  const a = one.object.metadata.creationTimestamp ?? "";
  const b = other.object.metadata.creationTimestamp ?? "";
  if (a !== b) return a < b ? -1 : 1;
  return one.name < other.name ? -1 : 1;
}
