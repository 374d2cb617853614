/** Decides which policy or mirror applies to each collection of each peer. Pure. */

import type { CaptureLimits } from "../../../archive/services/file-selection.ts";
import type { FederationDocument, PolicyEntry } from "../../../contract/documents/documents.ts";
import { mirrorPolicyName } from "../../../contract/reports/federation-reports.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { limitsOf } from "../mirrors/mirror-limits.ts";
import type { MirrorPlan } from "../mirrors/mirror-source.ts";

/** What distinguishes the target of a mirror from that of a policy. */
export interface MirrorTarget {
  /** The peer's name for the collection. */
  readonly remote: string;
  readonly isOwner: boolean;
  /** Absent: all files. */
  readonly limits: CaptureLimits | undefined;
  readonly mayDeleteSurplus: boolean;
  /** The owner has placed the collection at this peer, or is this peer. Its copies count even if it is not trusted. */
  readonly isPlaced?: true;
  /** It has no room for the files that are assigned to it. */
  readonly isFull?: true;
  /** The archives that divide the files. When they change, all targets of the mirror restart. */
  readonly dividedAmong?: readonly string[];
}

/** A collection that is pulled from one peer. */
export interface PlannedTarget {
  readonly policy: PolicyEntry;
  readonly peer: string;
  readonly collection: string;
  /** True if the policy lists the collection explicitly. A peer that lacks the collection is then reported. */
  readonly isNamed: boolean;
  /** Set for a mirror, whose `policy` is derived from its settings. */
  readonly mirror?: MirrorTarget;
}

export interface PlanInput {
  readonly document: Pick<FederationDocument, "peers" | "policies">;
  /** The id of this node, which is never its own peer. */
  readonly nodeId: string;
  /** This node's collections. */
  readonly collections: readonly CollectionConfig[];
  readonly mirrors?: readonly MirrorPlan[];
}

/**
 * Plans the mirrors, then the policies in their order. When several match the same peer and collection, the first one
 * applies. No policy applies to a mirror.
 */
export function planTargets({ document, nodeId, collections, mirrors = [] }: PlanInput): readonly PlannedTarget[] {
  const suspended = new Set(document.peers.filter(({ suspend }) => suspend === true).map((peer) => peer.nodeID));
  const names = collections.filter(({ mirror }) => mirror === undefined).map(({ name }) => name);
  const planned = new Map(
    mirrors
      .flatMap(mirrorTargets)
      .filter(({ peer }) => peer !== nodeId && !suspended.has(peer))
      .map((target) => [targetKey(target.peer, target.collection), target]),
  );
  for (const policy of document.policies) {
    const peers = selectedPeers(policy, document.peers).filter((peer) => peer !== nodeId && !suspended.has(peer));
    for (const peer of peers) {
      for (const collection of names.filter((name) => matches(policy, name))) {
        const key = targetKey(peer, collection);
        const isNamed = policy.include !== undefined;
        if (!planned.has(key)) planned.set(key, { policy, peer, collection, isNamed });
      }
    }
  }
  return [...planned.values()];
}

/** Their node ids, also of suspended ones. */
export function selectedPeers(policy: PolicyEntry, peers: FederationDocument["peers"]): readonly string[] {
  return policy.peers ?? peers.filter(({ roles }) => roles?.includes("store") ?? true).map(({ nodeID }) => nodeID);
}

/** New versions of the record and announcements start runs, so the interval only covers missed ones. */
const MIRROR_TIMING = { intervalSeconds: 300, backoff: { maxSeconds: 60 } };

/** A member of a group has dozens of mirrors, and its requests must not grow with their number. */
const PLACED_INTERVAL_SECONDS = 6 * 3_600;

function mirrorTargets(plan: MirrorPlan): readonly PlannedTarget[] {
  const { collection, owner, copies, maxBytesPerSecond, mayDeleteSurplus = false, placedAt } = plan;
  const policy: PolicyEntry = {
    name: mirrorPolicyName(collection),
    ...MIRROR_TIMING,
    ...(placedAt && { intervalSeconds: PLACED_INTERVAL_SECONDS }),
    ...(copies && { replication: copies }),
    ...(maxBytesPerSecond === undefined ? {} : { maxBytesPerSecond }),
  };
  const limits = limitsOf(plan);
  const divided = copies && { dividedAmong: plan.sources.map(({ peer }) => peer).toSorted() };
  return plan.sources.map(({ peer, collection: remote }) => {
    const placed = placedAt?.includes(peer) === true && ({ isPlaced: true } as const);
    const full = plan.full?.includes(peer) === true && ({ isFull: true } as const);
    const mirror = { remote, isOwner: peer === owner, limits, mayDeleteSurplus, ...divided, ...placed, ...full };
    return { policy, peer, collection, isNamed: true, mirror };
  });
}

/** The peer's name for the collection. */
export function remoteName({ mirror, collection }: PlannedTarget): string {
  return mirror?.remote ?? collection;
}

/**
 * The targets of suspended and blocked peers. These peers are not contacted, but their partial downloads are kept so
 * that copying can resume.
 */
export function suspendedTargets({ document, ...input }: PlanInput): readonly PlannedTarget[] {
  const suspended = new Set(document.peers.filter(({ suspend }) => suspend === true).map((peer) => peer.nodeID));
  if (suspended.size === 0) return [];
  const peers = document.peers.map(({ suspend: _suspend, ...peer }) => peer);
  return planTargets({ ...input, document: { ...document, peers } }).filter(({ peer }) => suspended.has(peer));
}

/** Identifies the settings that each target depends on, by `targetKey`. A target restarts when its version changes. */
export function targetVersions(targets: readonly PlannedTarget[], input: PlanInput): ReadonlyMap<string, string> {
  const peers = new Map(input.document.peers.map((peer) => [peer.nodeID, JSON.stringify(peer)]));
  const rules = new Map(input.collections.map((one) => [one.name, JSON.stringify(one)]));
  return new Map(
    targets.map(({ policy, peer, collection, isNamed, mirror }) => [
      targetKey(peer, collection),
      `${policyVersion(policy)} ${isNamed} ${peers.get(peer)} ${mirror ? JSON.stringify(mirror) : rules.get(collection)}`,
    ]),
  );
}

/** Identifies how a policy copies, regardless of which peers and collections it selects, and of requested runs. */
export function policyVersion(policy: PolicyEntry): string {
  const { peers: _peers, include: _include, exclude: _exclude, request: _request, ...rest } = policy;
  return JSON.stringify(rest);
}

export function targetKey(peer: string, collection: string): string {
  return `${peer}/${collection}`;
}

/** Whether a policy covers the collection. */
export function matches({ include, exclude }: Pick<PolicyEntry, "include" | "exclude">, collection: string): boolean {
  return (include === undefined || include.includes(collection)) && exclude?.includes(collection) !== true;
}
