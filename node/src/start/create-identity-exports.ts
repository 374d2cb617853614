/** Creates the exports of the identity key. */
import type { ArchiveServices } from "../archive/archive.ts";
import type { CollectionList } from "../archive/collections/collection-list.ts";
import type { Peering } from "../federation/create-peering.ts";
import { createIdentityExports, type IdentityExports } from "../federation/identity/identity-exports.ts";
import type { KeyUpkeep } from "../federation/identity/key-upkeep.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { CollectionRecords } from "../federation/mirrors/records/interfaces.ts";
import type { FederationSettings } from "../federation/settings/federation-settings.ts";
import type { LoadedConfig } from "../platform/config/config.ts";

interface Parts {
  readonly loaded: LoadedConfig;
  readonly services: Pick<ArchiveServices, "collections" | "trash">;
  readonly identity: Pick<NodeIdentity, "reloadKeys">;
  readonly keyUpkeep: KeyUpkeep | undefined;
  readonly peers: Pick<Peering, "links">;
  readonly peerSettings: Pick<FederationSettings, "peers" | "groups">;
  readonly nodeId: () => string;
  readonly collectionList: Pick<CollectionList, "own">;
  readonly records: Pick<CollectionRecords, "own">;
}

const READ_MS = 30_000;

export function ownsMirroredCollections(collections: Parts["collectionList"], records: Parts["records"]): boolean {
  return collections
    .own()
    .some(({ name, custodians = [] }) => custodians.length + (records.own(name)?.mirrors.length ?? 0) > 0);
}

export function createExports(parts: Parts): IdentityExports {
  const { loaded, services, identity, peers, peerSettings, nodeId, collectionList, records } = parts;
  return createIdentityExports({
    keysFolder: loaded.config.files.keys,
    hasKey: loaded.embedded,
    nodeId,
    verify: async () => (await parts.keyUpkeep?.verify()) ?? [],
    isNeeded: () => loaded.config.backup !== undefined || ownsMirroredCollections(collectionList, records),
    isUnused: async () =>
      // The folder in a bucket is named after the node id at the start, and the next start would look in another.
      (loaded.config.backup ?? loaded.config.objectStore) === undefined &&
      peerSettings.peers.length + peerSettings.groups.length === 0 &&
      [...(await services.collections.totals()).values()].every(({ files }) => files === 0) &&
      (await services.trash.list(AbortSignal.timeout(READ_MS))).length === 0,
    reload: async () => {
      await identity.reloadKeys();
      peers.links.reconnect();
    },
  });
}
