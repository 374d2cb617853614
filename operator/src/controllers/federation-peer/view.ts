/** Collects the state of one peer at the nodes of a namespace. Pure. */

import type { ArchiveNode } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminDiscoveries } from "@archivestream/node/contract";
import { isKnownByAddress } from "../../documents/federation-content.ts";
import type { Documents } from "../../documents/issued-documents.ts";
import type { NodeFacts } from "../../model/facts.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import { findingOf, isBlockedAt, reportsOn } from "../../model/peer-finding.ts";
import { hasPeeringOutage } from "../../model/peering-outage.ts";
import { discoveriesById, peersById } from "../../model/report-index.ts";
import { peersOf, peersWith, type ResolvedPeer } from "../../model/resolved-peers.ts";
import type { PeerAtNode, PeerView } from "./conditions.ts";
import type { Invitee } from "./invitation.ts";
import { successorsOf } from "./successor.ts";

export interface PeerViewInput {
  /** The resolved object; undefined if it is gone or being deleted. */
  readonly peer: ResolvedPeer | undefined;
  /** All objects for the same archive, in order of precedence. */
  readonly twins: readonly ResolvedPeer[];
  /** In the order of their names. */
  readonly nodes: readonly ArchiveNode[];
  readonly facts: (node: string) => NodeFacts;
  readonly reports: (node: string) => readonly FederationReports[];
  /** What this process issued to the ArchiveNode of this UID. */
  readonly issued: (uid: string) => Documents | undefined;
}

export function viewOf(input: PeerViewInput): Omit<PeerView, "now"> | undefined {
  const { peer: own } = input;
  if (own === undefined) return undefined;
  const selected = input.nodes.filter((node) => peersWith(node, own));
  const peer = asSeenBy(selected, own, input.twins);
  // A hibernated node has no connections.
  const matched = selected.filter((node) => node.spec.replicas !== 0);
  const probes = isKnownByAddress(peer) ? addressReports(peer, matched, input) : [];
  const nodeID = peer.nodeRef === undefined ? peer.nodeID : undefined;
  const reports = matched.flatMap((node) => input.reports(keyText(node.metadata)));
  return {
    peer,
    successors: nodeID === undefined ? [] : successorsOf(reports, nodeID),
    nodes: matched.map((node) => atNode(node, peer, input)),
    hibernated: selected.filter((node) => !matched.includes(node)).map(({ metadata }) => metadata.name),
    discoveredName: peer.origin === "Discovered" ? discoveredNameOf(peer, reports) : undefined,
    invitees: peer.invitationSecret === undefined ? [] : selected.map((node) => inviteeOf(node, peer, input)),
    claims: [...new Set(probes.flatMap(({ claims }) => claims ?? []))].sort(),
    claimFailure: probes.find(({ failure }) => failure !== undefined)?.failure?.message,
  };
}

/** The peer is shadowed if another object takes precedence at each of its nodes. */
function asSeenBy(nodes: readonly ArchiveNode[], peer: ResolvedPeer, twins: readonly ResolvedPeer[]): ResolvedPeer {
  if (twins.length < 2) return peer;
  const winners = nodes.map((node) => peersOf(node, twins).find(({ name }) => name === peer.name)?.shadowedBy);
  return winners.includes(undefined) ? peer : { ...peer, shadowedBy: winners[0] ?? peer.shadowedBy };
}

function discoveredNameOf({ nodeID = "" }: ResolvedPeer, reports: readonly FederationReports[]): string | undefined {
  return discoveriesOf(reports, nodeID).flatMap(({ name }) => name ?? [])[0];
}

function discoveriesOf(reports: readonly FederationReports[], nodeID: string): AdminDiscoveries["discoveries"] {
  return reports.flatMap(({ discoveries }) => (discoveries && discoveriesById(discoveries).get(nodeID)) ?? []);
}

function inviteeOf({ metadata }: ArchiveNode, { nodeID = "" }: ResolvedPeer, input: PeerViewInput): Invitee {
  const key = keyText(metadata);
  const [report] = input.reports(key).flatMap(({ peers }) => (peers && peersById(peers).get(nodeID)) ?? []);
  return { node: metadata.name, result: report?.invitation, message: report?.invitationMessage };
}

function addressReports(peer: ResolvedPeer, matched: readonly ArchiveNode[], { reports }: PeerViewInput) {
  return matched
    .flatMap((node) => reports(keyText(node.metadata)))
    .flatMap(({ peers }) => peers?.addresses.filter(({ address }) => peer.endpoints.includes(address)) ?? []);
}

function atNode(node: ArchiveNode, peer: ResolvedPeer, { facts, reports, issued }: PeerViewInput): PeerAtNode {
  const key = keyText(node.metadata);
  const sequence = enforcedBy(facts(key)) ?? node.status?.trust?.observedSequence;
  const document = issued(node.metadata.uid)?.trust;
  const member = peer.nodeID === undefined ? undefined : document?.members.get(peer.nodeID);
  const finding = peer.nodeID === undefined ? ({ state: "unknown" } as const) : findingOf(reports(key), peer.nodeID);
  const block = blockAt(node, peer, document, facts(key));
  return {
    node: node.metadata.name,
    trust: trustAt(document, member, sequence),
    block,
    sequence,
    finding,
    ...underOtherIds(peer, reports(key), document),
    hasOutage: hasPeeringOutage(node.status),
  };
}

function underOtherIds(
  { nodeID = "", admission, object }: ResolvedPeer,
  reports: readonly FederationReports[],
  document: Documents["trust"] | undefined,
): Pick<PeerAtNode, "isRefused" | "blockedAs" | "formerIDs"> {
  const asPeer = reportsOn(reports, nodeID);
  const reported = [...asPeer, ...discoveriesOf(reports, nodeID)];
  const formerIDs = reported.length === 0 ? undefined : reported.flatMap((one) => one.formerIDs ?? []);
  const blockedAmong = (ids: readonly string[]) => ids.find((id) => id !== nodeID && document?.revoked.has(id));
  if (admission === "Pending") {
    // Pods stop reporting a discovered archive when they block it.
    const blockedAs = blockedAmong(formerIDs ?? object.status?.formerNodeIDs ?? []);
    return { isRefused: document && blockedAs !== undefined, blockedAs, formerIDs };
  }
  const blockedAs = blockedAmong([...asPeer.flatMap(({ successor }) => successor ?? []), ...(formerIDs ?? [])]);
  return { isRefused: blockedAs !== undefined || isBlockedAt(reports, nodeID), blockedAs, formerIDs };
}

/** A block is enforced only if no pod can still have a document without it. */
function blockAt(
  { status }: ArchiveNode,
  { nodeID = "" }: ResolvedPeer,
  document: Documents["trust"] | undefined,
  facts: NodeFacts,
): PeerAtNode["block"] {
  if (document === undefined) return "unknown";
  const since = document.revoked.get(nodeID);
  if (since === undefined) return "pending";
  const reports = [...facts.pods.values()];
  const haveAllAnswered =
    reports.length >= (status?.readyReplicas ?? 0) && reports.every(({ state }) => state === "answered");
  const sequence = (haveAllAnswered ? enforcedBy(facts) : undefined) ?? status?.trust?.observedSequence ?? 0;
  return sequence >= since ? "enforced" : "pending";
}

function trustAt(
  document: Documents["trust"] | undefined,
  member: { readonly sequence: number } | undefined,
  sequence: number | undefined,
): PeerAtNode["trust"] {
  if (document === undefined || sequence === undefined) return "unknown";
  if (member === undefined) return "absent";
  return sequence >= member.sequence ? "enforced" : "propagating";
}

/** Lowest sequence of any pod that responded. */
function enforcedBy({ pods }: NodeFacts): number | undefined {
  const sequences = [...pods.values()].flatMap((report) =>
    report.state === "answered" ? [report.status.trust.sequence] : [],
  );
  return sequences.length === 0 ? undefined : Math.min(...sequences);
}
