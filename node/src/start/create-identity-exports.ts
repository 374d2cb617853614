/** Creates the exports of the identity key. */
import type { CollectionList } from "../archive/collections/collection-list.ts";
import { createIdentityExports, type IdentityExports } from "../federation/identity/identity-exports.ts";
import type { CollectionRecords } from "../federation/mirrors/records/interfaces.ts";
import type { LoadedConfig } from "../platform/config/config.ts";

interface Parts {
  readonly loaded: LoadedConfig;
  readonly nodeId: () => string;
  readonly collectionList: Pick<CollectionList, "own">;
  readonly records: Pick<CollectionRecords, "own">;
}

export function ownsMirroredCollections(collections: Parts["collectionList"], records: Parts["records"]): boolean {
  return collections
    .own()
    .some(({ name, custodians = [] }) => custodians.length + (records.own(name)?.mirrors.length ?? 0) > 0);
}

export function createExports({ loaded, nodeId, collectionList, records }: Parts): IdentityExports {
  return createIdentityExports({
    keysFolder: loaded.config.files.keys,
    hasKey: loaded.embedded,
    nodeId,
    isNeeded: () => loaded.config.backup !== undefined || ownsMirroredCollections(collectionList, records),
  });
}
