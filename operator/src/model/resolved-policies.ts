/**
 * Resolves the SyncPolicies of one namespace, in order of precedence: higher priority, then older, then name. Pure.
 *
 * The API stores no defaults, so this file is the only place that knows those of a SyncPolicy.
 */
import { ANNOTATIONS, type ArchiveNode, type SyncPolicy } from "@archivestream/crds";
import { matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { MirrorSetting, PolicyEntry } from "@archivestream/node/contract";
import { isTimeZone } from "@archivestream/node/contract";
import { NEVER_BEGINS, neverBegins } from "../cluster/schedule.ts";
import { type ResolvedMirror, resolveMirror } from "./mirror-entry.ts";
import { labelsWithName, nodeSelectorOf } from "./node-selection.ts";
import { limitsOf } from "./policy-limits.ts";
import { type PolicyTiming, timingOf } from "./policy-timing.ts";
import { isApproved, peersWith, type ResolvedPeer, uniqueByNodeID } from "./resolved-peers.ts";
import { indexBySelector } from "./selector-index.ts";
import { given } from "./speed-limits.ts";

export interface ResolvedPolicy {
  readonly object: SyncPolicy;
  readonly name: string;
  readonly uid: string;
  readonly timing: PolicyTiming | undefined;
  /** `spec.peerIDs` in lower case. */
  readonly peerIDs?: ReadonlySet<string> | undefined;
  /** Absent for a policy that merges files into collections of the same names. */
  readonly mirror?: ResolvedMirror;
  /** Why the policy is not programmed. The message names the field. */
  readonly refused: { readonly reason: "NotImplementedValue" | "InvalidSpec"; readonly message: string } | undefined;
}

/** Policies that are being deleted are left out. */
export function resolvePolicies(policies: readonly SyncPolicy[]): readonly ResolvedPolicy[] {
  return policies
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(resolvePolicy)
    .sort(byPrecedence);
}

export function selectsNode({ object }: ResolvedPolicy, { metadata }: ArchiveNode): boolean {
  const nodeSelector = nodeSelectorOf(object.spec);
  return nodeSelector !== undefined && matchesLabels(nodeSelector, labelsWithName(metadata));
}

const policiesSelecting = indexBySelector(({ object }: ResolvedPolicy) => nodeSelectorOf(object.spec));

/** The policies that select the node. */
export function policiesOf(node: ArchiveNode, policies: readonly ResolvedPolicy[]): readonly ResolvedPolicy[] {
  return policiesSelecting(policies, labelsWithName(node.metadata));
}

export function selectsPeer({ object, peerIDs }: ResolvedPolicy, peer: ResolvedPeer): boolean {
  const { peerSelector, mirror } = object.spec;
  if (peerIDs !== undefined) return allIdsOf(peer).some((id) => peerIDs.has(id));
  if (mirror !== undefined) return peer.name === mirror.peerRef.name && peer.nodeID !== undefined;
  return peerSelector !== undefined && matchesLabels(peerSelector, peer.object.metadata.labels);
}

/** The ids of `spec.peerIDs` that no FederationPeer has. */
export function unknownPeerIds({ peerIDs }: ResolvedPolicy, peers: readonly ResolvedPeer[]): readonly string[] {
  return peerIDs === undefined ? [] : [...peerIDs.difference(new Set(peers.flatMap(allIdsOf)))];
}

/** The ids of `spec.peerIDs` that several archives claim, each with the names of their FederationPeers. */
export function contestedPeerIds(
  { peerIDs }: ResolvedPolicy,
  peers: readonly ResolvedPeer[],
): ReadonlyMap<string, readonly string[]> {
  const claimants = new Map<string, string[]>();
  for (const { name, contestedIDs = [] } of peers)
    for (const id of contestedIDs) if (peerIDs?.has(id)) claimants.getOrInsert(id, []).push(name);
  return claimants;
}

function allIdsOf({ nodeID, otherIDs }: ResolvedPeer): readonly string[] {
  return nodeID === undefined ? [] : [nodeID, ...otherIDs];
}

/** Peers with which a node exchanges files by this policy: those it trusts and connects to. */
export function pairsOf(
  policy: ResolvedPolicy,
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
): readonly (ResolvedPeer & { readonly nodeID: string })[] {
  if (!selectsNode(policy, node)) return [];
  const owner = ownerOf(policy, peers);
  const isSelected = (peer: ResolvedPeer) =>
    policy.mirror === undefined ? selectsPeer(policy, peer) && givesFiles(peer) : peer.nodeID === owner;
  return uniqueByNodeID(peers.filter(isApproved).filter((peer) => peersWith(node, peer) && isSelected(peer)));
}

/** Node id of a mirror's owner. A mirror outlives its owner, so the last known id applies if the peer has none. */
export function ownerOf(policy: ResolvedPolicy, peers: readonly ResolvedPeer[]): string | undefined {
  const { spec, status } = policy.object;
  if (spec.mirror === undefined) return undefined;
  const last = status?.mirror?.owner;
  const named = peers.find((peer) => selectsPeer(policy, peer));
  return named?.nodeID ?? (last?.peer === spec.mirror.peerRef.name ? last.nodeID : undefined);
}

/**
 * The mirrors of a node. They include suspended and invalid ones and those of untrusted owners, because their
 * collections and restrictions remain.
 *
 * @param policies - those that select the node, in order of precedence
 */
export function mirrorEntries(
  policies: readonly ResolvedPolicy[],
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
): readonly { readonly uid: string; readonly entry: MirrorSetting }[] {
  const byName = new Map<string, { uid: string; entry: MirrorSetting }>();
  for (const policy of policies) {
    const { mirror, uid } = policy;
    const peer = ownerOf(policy, peers);
    if (mirror === undefined || peer === undefined || peer === node.status?.nodeID) continue;
    if (!byName.has(mirror.entry.name)) byName.set(mirror.entry.name, { uid, entry: { ...mirror.entry, peer } });
  }
  return [...byName.values()];
}

function givesFiles({ object }: ResolvedPeer): boolean {
  return object.spec.roles === undefined || object.spec.roles.includes("store");
}

/** Whether nodes execute the policy, as opposed to a dry run. */
export function isProgrammable(policy: ResolvedPolicy): boolean {
  return isActive(policy) && !isDryRun(policy);
}

/** Whether nodes copy files by the policy. */
export function pulls({ object }: ResolvedPolicy): boolean {
  return object.spec.direction !== "Announce";
}

/** Whether nodes notify peers of new files by the policy. */
export function announces({ object }: ResolvedPolicy): boolean {
  return object.spec.direction === "Announce" || object.spec.direction === "Both";
}

export function isDryRun({ object }: ResolvedPolicy): boolean {
  return object.spec.mode === "DryRun";
}

/** Limit of the federation document. */
const REQUEST_CHARS = 128;

/** Identifies the run that a user has requested last. */
export function requestOf({ metadata }: Pick<KubeObject, "metadata">): string | undefined {
  return metadata.annotations?.[ANNOTATIONS.syncRequest]?.slice(0, REQUEST_CHARS).toWellFormed() || undefined;
}

function isActive({ refused, object }: ResolvedPolicy): boolean {
  return refused === undefined && object.spec.suspend !== true;
}

/** The policy's entry in one node's document, for execution or a dry run; undefined for a mirror, or without peers. */
export function policyEntry(
  policy: ResolvedPolicy,
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
): PolicyEntry | undefined {
  if (!isActive(policy) || policy.timing === undefined) return undefined;
  const from = pairsOf(policy, node, peers).map(({ nodeID }) => nodeID);
  if (from.length === 0) return undefined;
  const { include, exclude = [] } = policy.object.spec.collections ?? {};
  return {
    name: policy.name,
    uid: policy.uid,
    ...given("request", isDryRun(policy) ? undefined : requestOf(policy.object)),
    peers: from.toSorted(),
    ...(include !== undefined && { include: include.toSorted() }),
    ...(exclude.length > 0 && { exclude: exclude.toSorted() }),
    ...(policy.object.spec.includeCopies === true && { includeCopies: true }),
    ...policy.timing,
    ...limitsOf(policy.object.spec),
  };
}

function resolvePolicy(object: SyncPolicy): ResolvedPolicy {
  const { metadata, spec } = object;
  const policy = { object, name: metadata.name, uid: metadata.uid };
  if (spec.mirror === undefined) {
    const timing = timingOf(spec);
    const peerIDs = spec.peerIDs && new Set(spec.peerIDs.map((id) => id.toLowerCase()));
    return { ...policy, timing, peerIDs, refused: refusal(spec, timing) };
  }
  const mirror = resolveMirror(spec.mirror, spec);
  const refused =
    mirror.problem === undefined ? undefined : ({ reason: "InvalidSpec", message: mirror.problem } as const);
  return { ...policy, timing: undefined, mirror, refused };
}

function isNothingLeft({ include, exclude = [] }: SyncPolicy["spec"]["collections"] = {}): boolean {
  return include?.every((name) => exclude.includes(name)) ?? false;
}

function refusal(spec: SyncPolicy["spec"], timing: PolicyTiming | undefined): ResolvedPolicy["refused"] {
  if (spec.direction === "Announce" && spec.mode === "DryRun")
    return {
      reason: "InvalidSpec",
      message:
        "spec.mode DryRun counts what would be copied here, and spec.direction Announce copies nothing here; set mode to Enforce or direction to Both",
    };
  if (spec.collections?.include?.length === 0)
    return {
      reason: "InvalidSpec",
      message: "spec.collections.include is empty, so it selects nothing; name collections, or remove it to select all",
    };
  if (spec.windows?.length === 0)
    return {
      reason: "InvalidSpec",
      message:
        "spec.windows is empty, so no transfer may ever begin; add a window, or remove it to transfer at any time",
    };
  if (isNothingLeft(spec.collections))
    return {
      reason: "InvalidSpec",
      message:
        "spec.collections.exclude has every name of spec.collections.include, so nothing is left; remove some of them",
    };
  if (spec.timeZone !== undefined && !isTimeZone(spec.timeZone))
    return {
      reason: "InvalidSpec",
      message: `spec.timeZone is ${spec.timeZone}, which no archive knows; write a name of the IANA time zone database, as Europe/Berlin or UTC`,
    };
  if (timing?.schedule !== undefined && neverBegins(timing.schedule))
    return {
      reason: "InvalidSpec",
      message: `spec.schedule is ${spec.schedule}, ${NEVER_BEGINS}`,
    };
  if (timing !== undefined) return undefined;
  return {
    reason: "InvalidSpec",
    message: `spec.schedule is ${spec.schedule}; write five fields, or @hourly, @daily, @weekly, @monthly or @yearly`,
  };
}

export function byPrecedence(one: ResolvedPolicy, other: ResolvedPolicy): number {
  const high = one.object.spec.priority ?? 0;
  const low = other.object.spec.priority ?? 0;
  if (high !== low) return low - high;
  const a = one.object.metadata.creationTimestamp ?? "";
  const b = other.object.metadata.creationTimestamp ?? "";
  if (a !== b) return a < b ? -1 : 1;
  return one.name < other.name ? -1 : 1;
}
