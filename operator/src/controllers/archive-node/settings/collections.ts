/** Converts the items of `spec.collections` to entries of the settings model. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import { bareMinutesIn, type CollectionConfig, closedForNow } from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { quotaOf } from "../../../model/amounts.ts";
import { given } from "../../../model/speed-limits.ts";

type Collection = NonNullable<ArchiveNode["spec"]["collections"]>[number];

/** The node id of the FederationPeer with this name, if it is known. */
export type PeerIds = (name: string) => string | undefined;

export function collectionOf(collection: Collection, peerIds: PeerIds): CollectionConfig {
  return {
    name: collection.name,
    access: collection.access ?? "Public",
    embargoSeconds: Math.ceil(durationMs(collection.embargo ?? "0s") / 1_000),
    exclude: [...(collection.exclude ?? [])],
    ...(collection.visibilityRules?.length ? { visibilityRules: [...collection.visibilityRules] } : {}),
    ...(collection.networks === undefined ? {} : { networks: [...collection.networks] }),
    ...given("custodians", nodeIdsOf(collection.custodians, peerIds)),
    ...given("holders", nodeIdsOf(collection.holders, peerIds)),
    ...given("copies", collection.copies),
    ...given("group", collection.group),
    ...given("quota", quotaOf(collection.quota)),
    ...(collection.fullText === false && { fullText: false }),
    ...given("publicName", collection.publicName),
    ...given("aliases", collection.aliases && [...collection.aliases]),
    ...given("shortTimestamps", collection.shortTimestamps),
    ...given("description", collection.description),
    ...(bareMinutesIn(collection) !== undefined && closedForNow(collection.access)),
  };
}

/** A reference that cannot be resolved admits nobody, and the list stays in effect even if it is then empty. */
function nodeIdsOf(archives: Collection["holders"], peerIds: PeerIds): string[] | undefined {
  const ids = archives?.flatMap(
    ({ peerRef, nodeID }) => (peerRef ? peerIds(peerRef.name) : nodeID?.toLowerCase()) ?? [],
  );
  return ids && [...new Set(ids)].sort();
}

/** Names of the FederationPeers that are custodians or holders, but have no effect. */
export function unknownPeersOf(collections: readonly Collection[], peerIds: PeerIds): readonly string[] {
  const archives = collections.flatMap(({ custodians = [], holders = [] }) => [...custodians, ...holders]);
  return [...new Set(archives.flatMap(({ peerRef }) => peerRef?.name ?? []))].filter((name) => !peerIds(name));
}
