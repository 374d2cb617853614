/** Collects the state of one policy at the nodes of a namespace. Pure. */
import type { ArchiveNode, SyncPolicy } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import {
  type CopySummary,
  type DryRun,
  type MirrorReport,
  mirrorPolicyName,
  type PolicyRuns,
  type SyncTarget,
  type TransferProgress,
} from "@archivestream/node/contract";
import type { Documents } from "../../documents/issued-documents.ts";
import { collectionsOf } from "../../model/collections.ts";
import type { NodeFacts } from "../../model/facts.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import type { Neighbourhood } from "../../model/neighbourhoods.ts";
import { hasPeeringOutage } from "../../model/peering-outage.ts";
import {
  contestedPeerIds,
  mirrorEntries,
  ownerOf,
  pairsOf,
  policiesOf,
  type ResolvedPolicy,
  requestOf,
  selectsNode,
  selectsPeer,
  unknownPeerIds,
} from "../../model/resolved-policies.ts";
import { type Conflicts, conflictsOf } from "./conflicts.ts";
import { whyNotConnected } from "./owner-connection.ts";

export interface PolicyAtNode {
  readonly node: string;
  readonly pairs: number;
  readonly hasSuspendedPeer?: boolean;
  /**
   * Sequence of the document that introduced the current policy; 0 if before this process; undefined if it is not in
   * the document.
   */
  readonly sequence: number | undefined;
  /** Lowest sequence that any pod uses; undefined while none has responded. */
  readonly observed: number | undefined;
  /** This process has issued a document to the node. */
  readonly isIssued: boolean;
  /** The policy's runs; undefined until a pod has reported the policy, and empty if it selects no collection. */
  readonly runs: readonly SyncTarget[] | undefined;
  /** Its primary has delivered the report on policies. */
  readonly hasReport?: boolean;
  /** Undefined unless that report has the policy, which those of older releases never do. */
  readonly history?: PolicyRuns | undefined;
  /** Why it will not report a requested run, with the remedy. */
  readonly obstacle?: string | undefined;
  /** Collections that the policy names, but that are mirrors here. */
  readonly namedMirrors?: readonly string[];
  /** What its pods would copy in a dry run; undefined until one has reported. */
  readonly dryRun: DryRun | undefined;
  /** Of the collections that the policy fills; undefined until a pod has reported. */
  readonly copies?: readonly CopySummary[] | undefined;
  readonly transfers?: readonly TransferProgress[] | undefined;
  /** The node gets the policy as a mirror, whether or not it can reach the owner. */
  readonly hasMirror?: boolean;
  /** Why the node does not connect to the owner of the mirror. */
  readonly notConnected?: string | undefined;
  /** Undefined until a pod has reported it. */
  readonly mirror?: MirrorReport | undefined;
  /** None of its pods is ready, or one cannot be reached. */
  readonly isDown?: boolean;
  /** Its primary is down or silent, so nothing is copied. */
  readonly hasOutage?: boolean;
}

export interface PolicyView {
  readonly policy: ResolvedPolicy;
  readonly nodes: readonly PolicyAtNode[];
  readonly matchedPeers: number;
  /** Node ids that the policy names but no FederationPeer has. */
  readonly unknownPeers?: readonly string[];
  /** Former ids that the policy names and several archives claim, with the names of their FederationPeers. */
  readonly contestedPeers?: ReadonlyMap<string, readonly string[]>;
  /** Names of selected FederationPeers from which nothing is copied, although the policy seems to cover them. */
  readonly idlePeers?: readonly string[];
  /** Node id of the owner of a mirror. */
  readonly owner?: string | undefined;
  /** Names of FederationPeers, by node id. */
  readonly peerNames?: ReadonlyMap<string | undefined, string>;
  /** Collections that the policy names but no matched node has. */
  readonly unknownCollections: readonly string[];
  readonly conflicts: Conflicts;
}

export interface PolicyViewInput {
  readonly neighbourhood: Neighbourhood;
  /** In the order of their names. */
  readonly nodes: readonly ArchiveNode[];
  readonly facts: (node: string) => NodeFacts;
  readonly reports: (node: string) => readonly FederationReports[];
  readonly issued: (uid: string) => Documents | undefined;
  /** The collections that ArchiveCollections declare. */
  readonly declared?: (node: ArchiveNode) => readonly string[];
}

export function policyViewOf(object: SyncPolicy, input: PolicyViewInput): PolicyView | undefined {
  const { peers, policies } = input.neighbourhood;
  const policy = policies.find(({ uid }) => uid === object.metadata.uid);
  if (policy === undefined) return undefined;
  const matched = input.nodes.filter((node) => selectsNode(policy, node));
  return {
    policy,
    nodes: matched.map((node) => atNode(node, policy, input)),
    matchedPeers: peers.filter((peer) => selectsPeer(policy, peer)).length,
    unknownPeers: unknownPeerIds(policy, peers),
    contestedPeers: contestedPeerIds(policy, peers),
    idlePeers: idlePeers(policy, matched, peers),
    owner: ownerOf(policy, peers),
    peerNames: new Map(peers.map(({ nodeID, name }) => [nodeID, name])),
    unknownCollections: unknownCollections(policy, matched, input),
    conflicts: conflictsOf(policy, matched, input.neighbourhood),
  };
}

/** Those that are suspended, and those that are named by id but are a source of no node. */
function idlePeers(
  policy: ResolvedPolicy,
  nodes: readonly ArchiveNode[],
  peers: Neighbourhood["peers"],
): readonly string[] {
  if (requestOf(policy.object) === undefined) return [];
  const paired = new Set(nodes.flatMap((node) => pairsOf(policy, node, peers)));
  const covered = new Set([...[...paired].map(({ nodeID }) => nodeID), ...nodes.map(({ status }) => status?.nodeID)]);
  const named = policy.peerIDs === undefined ? [] : peers.filter((peer) => selectsPeer(policy, peer));
  return [
    ...[...paired].filter(({ object }) => object.spec.suspend === true),
    ...named.filter(({ nodeID }) => !covered.has(nodeID)),
  ].map(({ name }) => name);
}

/**
 * Pods also know the collections that users created. For a node whose pods do not report them, its spec decides, but
 * a node that is stopped keeps the collections that were found before.
 */
function unknownCollections(
  { object, uid }: ResolvedPolicy,
  nodes: readonly ArchiveNode[],
  { reports, declared = () => [] }: PolicyViewInput,
): readonly string[] {
  const named = object.spec.collections?.include ?? [];
  const wereFound = object.status?.conditions?.some(
    ({ reason, observedGeneration }) => reason === "Resolved" && observedGeneration === object.metadata.generation,
  );
  const known = nodes.flatMap((node) => {
    const { metadata, spec, status } = node;
    if (wereFound && (spec.replicas === 0 || status?.readyReplicas === 0)) return named;
    const reported = reports(keyText(metadata)).flatMap(({ policies }) => policies?.policies ?? []);
    const missing = reported.find((one) => one.uid === uid)?.missingCollections ?? named;
    return [
      ...collectionsOf(spec).map(({ name }) => name),
      ...declared(node),
      ...named.filter((name) => !missing.includes(name)),
    ];
  });
  return named.filter((name) => !known.includes(name));
}

function atNode(node: ArchiveNode, policy: ResolvedPolicy, input: PolicyViewInput): PolicyAtNode {
  const key = keyText(node.metadata);
  const document = input.issued(node.metadata.uid)?.federation;
  const answered = [...input.facts(key).pods.values()].flatMap((report) =>
    report.state === "answered" ? [report.status.federation.sequence] : [],
  );
  const reports = input.reports(key);
  const reported = reports.flatMap(({ policies }) => policies?.policies ?? []).filter(({ uid }) => uid === policy.uid);
  const counted = reports.flatMap(({ policies }) => policies?.dryRuns ?? []);
  const pairs = pairsOf(policy, node, input.neighbourhood.peers);
  const runs = reported.length === 0 ? undefined : reported.flatMap(({ targets }) => targets);
  const report = reports.find(({ collections }) => collections)?.collections;
  const hasUnreachablePod = [...input.facts(key).pods.values()].some(({ state }) => state === "unreachable");
  const id = policy.mirror === undefined ? policy.uid : mirrorPolicyName(policy.mirror.entry.name);
  return {
    node: node.metadata.name,
    hasReport: reports.some(({ policies }) => policies !== undefined),
    history: reports.flatMap(({ policies }) => policies?.runs ?? []).find((one) => one.policy === id),
    obstacle: obstacleAt(node, reports),
    namedMirrors: reported.flatMap(({ mirrors = [] }) => mirrors),
    pairs: pairs.length,
    hasSuspendedPeer: pairs.some(({ object }) => object.spec.suspend === true),
    sequence: document?.members.get(policy.uid)?.sequence,
    observed: answered.length === 0 ? node.status?.federation?.observedConfigSequence : Math.min(...answered),
    isIssued: document !== undefined,
    dryRun: counted.find(({ uid }) => uid === policy.uid),
    isDown: node.status?.readyReplicas === 0 || hasUnreachablePod,
    hasOutage: hasPeeringOutage(node.status),
    notConnected: policy.mirror && whyNotConnected(policy, node, input.neighbourhood.peers),
    ...(policy.mirror === undefined
      ? asPolicy(policy, runs, report)
      : asMirror(policy, node, input.neighbourhood, report)),
  };
}

function obstacleAt({ spec }: ArchiveNode, reports: readonly FederationReports[]): string | undefined {
  if (spec.replicas === 0) return "is hibernated; raise its spec.replicas";
  if (spec.suspend === true) return "is suspended; set its spec.suspend to false";
  if (spec.capabilities?.length && !spec.capabilities.includes("store"))
    return "copies no files; add store to its spec.capabilities";
  const pages = reports.flatMap(({ policies }) => policies ?? []);
  const isOlder = pages.length > 0 && pages.every(({ runs }) => runs === undefined);
  return isOlder ? "runs an earlier release, which reports no requested runs; upgrade it" : undefined;
}

type Reported = Pick<PolicyAtNode, "runs" | "copies" | "transfers" | "hasMirror" | "mirror">;

function asPolicy(
  policy: ResolvedPolicy,
  runs: PolicyAtNode["runs"],
  report: FederationReports["collections"],
): Reported {
  const filled = new Set(runs?.map(({ collection }) => collection));
  return {
    runs,
    copies: runs && report?.copies.filter(({ collection }) => filled.has(collection)),
    transfers: report?.transfers.filter(({ kind, name }) => kind === "policy" && name === policy.name),
  };
}

function asMirror(
  policy: ResolvedPolicy,
  node: ArchiveNode,
  { peers, policies }: Neighbourhood,
  report: FederationReports["collections"],
): Reported {
  const { entry } = mirrorEntries(policiesOf(node, policies), node, peers).find(({ uid }) => uid === policy.uid) ?? {};
  if (entry === undefined) return { runs: undefined };
  const mirror = report?.mirrors.find(({ name }) => name === entry.name);
  return {
    hasMirror: true,
    mirror,
    runs: mirror && [{ peer: entry.peer, collection: entry.name, state: "Pending", ...mirror.copying }],
    copies: report?.copies.filter(({ collection, isMirror }) => isMirror && collection === entry.name),
    transfers: report?.transfers.filter(({ kind, name }) => kind === "mirror" && name === entry.name),
  };
}
