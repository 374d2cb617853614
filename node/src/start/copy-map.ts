/** Connects the copy map to the archive, the peers, the policies and the mirrors. */
import { AccessPolicy } from "../archive/access.ts";
import type { ArchiveServices } from "../archive/archive.ts";
import { isRestricted } from "../contract/collections/collection-rules.ts";
import type { FederationDocument } from "../contract/documents/documents.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { type CopyMapComponents, createCopyMap } from "../federation/copy-map/create-copy-map.ts";
import type { CopyMapParts, CopyPolicy } from "../federation/copy-map/parts.ts";
import { copySites } from "../federation/copy-sites.ts";
import type { GossipComponents } from "../federation/create-gossip.ts";
import type { Peering } from "../federation/create-peering.ts";
import type { CollectionRecords } from "../federation/mirrors/records/interfaces.ts";
import type { FederationSettings } from "../federation/settings/federation-settings.ts";
import { matches, planTargets, suspendedTargets } from "../federation/sync/policies/plan.ts";
import { dataFiles } from "../platform/config/data-files.ts";

interface Parts
  extends Pick<CopyMapParts, "loop" | "nodeId" | "indexOf" | "history" | "audit" | "onDropped" | "logger"> {
  readonly dataDir: string;
  readonly services: ArchiveServices;
  readonly peers: Peering;
  readonly gossip: GossipComponents;
  readonly settings: FederationSettings;
  readonly records: () => Pick<CollectionRecords, "get" | "own" | "onChange">;
}

export function connectCopyMap({
  dataDir,
  services,
  peers,
  gossip,
  settings,
  records,
  ...parts
}: Parts): CopyMapComponents {
  const { holdings, stored, withdrawnPages } = services;
  const collections = services.collectionList.all;
  const currentId = (nodeId: string) => peers.successions.current(nodeId);
  const access = new AccessPolicy(collections, undefined, currentId);
  const isCopyable = (nodeId: string, name: string) =>
    access.isPossibleHolder({ kind: "peer", nodeId, isTrusted: true }, name);
  // They hold what they have crawled, even if they may not copy the collection.
  const contributorsOf = (name: string) => records().own(name)?.contributors?.map(currentId) ?? [];
  const sites = copySites(peers, gossip);
  const planned = cachedPlan(
    () => peers.successions.federation(settings.current().federation),
    collections,
    parts.nodeId,
  );
  return createCopyMap({
    ...parts,
    file: dataFiles(dataDir).copyMap,
    collections,
    holdings,
    stored,
    calls: peers.links,
    policiesOf: (collection) => planned().policies.get(collection) ?? [],
    mirrorsOf: ({ name, mirror }) => {
      const record = mirror === undefined ? records().own(name) : records().get(mirror)?.record;
      const listed = record?.mirrors.map(({ node_id }) => node_id) ?? [];
      return [...listed, ...contributorsOf(name).filter((id) => !isCopyable(id, name))];
    },
    placementOf: ({ mirror, placement }) =>
      mirror === undefined ? placement : records().get(mirror)?.record.placement,
    isOpenTo: (nodeId, collection) =>
      !isRestricted(collection) &&
      withdrawnPages.hiddenIn(collection.name) === undefined &&
      peers.trust.isAdmitted(nodeId),
    onPlanChange: (listener) => {
      services.settings.onChange("collections", listener);
      peers.onTrustChange(listener);
      peers.successions.onChange(listener);
      records().onChange(listener);
    },
    mayCopy: (nodeId, collection) => isCopyable(nodeId, collection) || contributorsOf(collection).includes(nodeId),
    isWithheld: async ({ name, mirror, access: level }, hash, signal) => {
      // The peer of a policy lists no files at all if it has other restrictions than withdrawn pages.
      if (mirror === undefined) return (await withdrawnPages.restrictedOf(name, [hash], signal)).has(hash);
      // That goes for a custodian too, because the holder may not have consented to it.
      return level === "Private" || (await withdrawnPages.withHiddenCaptures(name, [hash], signal)).has(hash);
    },
    currentId,
    nameOf: peers.names.of,
    peerOf: (nodeId) => {
      const { isTrusted, answers } = sites.of(nodeId);
      const isSuspended = planned().suspended.get(nodeId);
      return {
        isConfigured: isTrusted || isSuspended !== undefined,
        isTrusted,
        answers: answers && !isSuspended,
        isPlain: peers.table.isPlain(nodeId),
      };
    },
    isInDoubt: (nodeId) => {
      const expected = peers.table.get(nodeId)?.failure === undefined ? "alive" : "dead";
      return peers.trust.mayDial(nodeId) && gossip.gossip.stateOf(nodeId) !== expected;
    },
    onPeerChange: (listener) => {
      peers.table.onChange(listener);
      peers.onReachable(listener);
    },
    nowMs: () => Date.now(),
    monotonicMs: () => performance.now(),
  });
}

interface Planned {
  readonly policies: ReadonlyMap<string, readonly CopyPolicy[]>;
  /** Has an entry for each peer. */
  readonly suspended: ReadonlyMap<string, boolean>;
}

/** Computed again when the document or the collections change. */
function cachedPlan(
  federation: () => FederationDocument | undefined,
  collections: () => readonly CollectionConfig[],
  nodeId: () => string,
): () => Planned {
  let cached: { readonly inputs: readonly unknown[]; readonly planned: Planned } | undefined;
  return () => {
    const inputs = [federation(), collections()] as const;
    if (cached?.inputs.every((input, at) => input === inputs[at]) !== true)
      cached = { inputs, planned: plan(...inputs, nodeId()) };
    return cached.planned;
  };
}

function plan(
  federation: FederationDocument | undefined,
  collections: readonly CollectionConfig[],
  nodeId: string,
): Planned {
  const document = federation ?? { peers: [], policies: [] };
  const input = { document, nodeId, collections };
  const targets = Map.groupBy([...planTargets(input), ...suspendedTargets(input)], ({ collection }) => collection);
  const policiesOf = (name: string): readonly CopyPolicy[] =>
    document.policies
      .filter((policy) => matches(policy, name))
      .map(({ name: policy, replication }) => ({
        replication,
        peers: (targets.get(name) ?? []).flatMap((target) => (target.policy.name === policy ? target.peer : [])),
      }));
  return {
    policies: new Map(collections.map(({ name }) => [name, policiesOf(name)])),
    suspended: new Map(document.peers.map(({ nodeID, suspend }) => [nodeID, suspend === true])),
  };
}
