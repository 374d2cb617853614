/** The part of an ArchiveNode's status that is about its peers and policies. Pure. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { type AllowedIds, maxDiscoveredPeers, type NodeFederation } from "../../../documents/federation-content.ts";
import type { Authorities } from "../../../model/authorities.ts";
import type { FederationReports } from "../../../model/federation-facts.ts";
import type { Verdict } from "../../../model/kstatus.ts";
import type { Neighbourhood } from "../../../model/neighbourhoods.ts";
import { findingOf, isBlockedAt } from "../../../model/peer-finding.ts";
import { peersById } from "../../../model/report-index.ts";
import { isApproved, peersOf, uniqueByNodeID } from "../../../model/resolved-peers.ts";
import { reachableCondition } from "./reachable-condition.ts";
import { restoreCondition } from "./restore-condition.ts";
import { type Decision, verdict } from "./verdict.ts";

export interface PeeringInput {
  readonly node: ArchiveNode;
  readonly neighbourhood: Neighbourhood;
  readonly federation: NodeFederation;
  readonly allowed: AllowedIds;
  readonly authorities: Authorities;
  readonly reports: readonly FederationReports[];
  /** More peers were discovered than `spec.discovery.maxPeers`; undefined until a pod has reported. */
  readonly isOverBudget: boolean | undefined;
}

export interface Peering {
  readonly counts: NonNullable<NonNullable<ArchiveNodeStatus["federation"]>["peers"]>;
  readonly policies: Pick<ArchiveNodeStatus, "policies" | "policiesTotal">;
  readonly reachable: Decision<"PeersReachable">;
  readonly trustProblem: Decision<"TrustSynced"> | undefined;
  /** Absent when the archive is not restored from a peer. */
  readonly restored: Decision<"Restored"> | undefined;
  /** Some discovered peers exceed the limit. */
  readonly discoveryLimited: Verdict<"DiscoveryLimited"> | undefined;
}

/** Maximum number of entries in the status. */
const POLICIES_SHOWN = 16;

export function peeringOf(input: PeeringInput): Peering {
  const { node, neighbourhood, federation, reports } = input;
  const mine = peersOf(node, neighbourhood.peers).filter((peer) => peer.shadowedBy === undefined);
  const trusted = new Set(federation.trust.trusted.map(({ nodeID }) => nodeID));
  const approved = uniqueByNodeID(mine.filter(isApproved));
  const dialled = approved
    .filter(({ object, nodeID }) => object.spec.suspend !== true && isBlockedAt(reports, nodeID) !== true)
    .filter(({ origin, nodeID }) => origin === "Group" || trusted.has(nodeID));
  const withObject = new Set(approved.map(({ nodeID }) => nodeID));
  const listed = input.allowed.nodeIDs.filter((id) => trusted.has(id) && !withObject.has(id));
  // A listed archive of which no pod knows an address may not exist yet.
  const known = listed.filter((id) => reports.some(({ peers }) => peers && peersById(peers).has(id)));
  const findings = [
    ...dialled.map((peer) => ({ peer, nodeID: peer.nodeID })),
    ...known.map((nodeID) => ({ nodeID })),
  ].map((one) => ({ ...one, finding: findingOf(reports, one.nodeID) }));
  const awaitsList = listed.length > 0 && node.spec.replicas !== 0 && reports.every(({ peers }) => peers === undefined);
  const isKnown = !awaitsList && findings.every(({ finding }) => finding.state !== "unknown");
  const stored = node.status?.federation?.peers;
  const ready = findings.filter(({ finding }) => finding.state === "connected").length;
  return {
    counts: {
      total: (awaitsList ? stored?.total : undefined) ?? approved.length + known.length,
      ready: isKnown ? ready : (stored?.ready ?? ready),
      blocked: mine.filter(({ admission }) => admission === "Blocked").length,
      discovered: mine.filter(({ origin }) => origin === "Discovered").length,
    },
    policies: {
      policies: federation.policies.toSorted((a, b) => (a.name < b.name ? -1 : 1)).slice(0, POLICIES_SHOWN),
      policiesTotal: federation.policies.length,
    },
    reachable: reachableCondition(findings, isKnown),
    trustProblem: trustProblem(input),
    restored: restoreCondition(input),
    discoveryLimited: discoveryLimited(input),
  };
}

function discoveryLimited({ node, isOverBudget }: PeeringInput): Verdict<"DiscoveryLimited"> | undefined {
  const isInStatus = node.status?.conditions?.some(({ reason }) => reason === "DiscoveryBudgetExceeded") ?? false;
  // A node without pods discovers no peers.
  if (node.spec.replicas === 0 || !(isOverBudget ?? isInStatus)) return undefined;
  const message = `more peers were discovered than spec.discovery.maxPeers (${maxDiscoveredPeers(node)}) allows, so no further FederationPeers are created; raise it, or list unwanted peers in spec.discovery.deny`;
  return verdict("DiscoveryLimited", "True", "DiscoveryBudgetExceeded", message);
}

function trustProblem({ node, federation: { trust }, allowed, authorities }: PeeringInput) {
  if (trust.refused > 0) {
    const message = `${trust.refused} of ${trust.trusted.length + trust.refused} peers do not fit into the trust document; shorten the lists of spec.trust.allowListRefs`;
    return verdict("TrustSynced", "False", "TooManyEntries", message);
  }
  const problem = allowed.problem ?? authorities.problem;
  if (problem !== undefined) return verdict("TrustSynced", "False", problem.reason, problem.message);
  const { require } = node.spec.trust ?? {};
  const { authorities: general, peerAuthorities } = trust.members;
  if ((require !== "CA" && require !== "KeyAndCA") || general !== undefined || peerAuthorities !== undefined)
    return undefined;
  const message = `spec.trust.require is ${require} but no CA is configured, so no peer is admitted; add one to spec.trust.caBundleRefs`;
  return verdict("TrustSynced", "False", "NoAuthority", message);
}
