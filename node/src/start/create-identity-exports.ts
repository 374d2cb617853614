/** Creates the exports of the identity key, and the warning while one is due. */
import type { CollectionList } from "../archive/collections/collection-list.ts";
import { EXPORT_WARNING } from "../contract/identity-export.ts";
import { createIdentityExports, type IdentityExports } from "../federation/identity/identity-exports.ts";
import type { CollectionRecords } from "../federation/mirrors/records/interfaces.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";

interface Parts {
  readonly loaded: LoadedConfig;
  readonly state: Pick<NodeState, "check">;
  readonly nodeId: () => string;
  readonly collectionList: Pick<CollectionList, "own">;
  readonly records: Pick<CollectionRecords, "own">;
}

export function ownsMirroredCollections(collections: Parts["collectionList"], records: Parts["records"]): boolean {
  return collections
    .own()
    .some(({ name, custodians = [] }) => custodians.length + (records.own(name)?.mirrors.length ?? 0) > 0);
}

export function createWatchedExports({ loaded, state, nodeId, collectionList, records }: Parts): IdentityExports {
  const exports = createIdentityExports({
    keysFolder: loaded.config.files.keys,
    hasKey: loaded.embedded,
    nodeId,
    ownsMirroredCollections: () => ownsMirroredCollections(collectionList, records),
  });
  state.check("identity-not-exported", () => (exports.state().isDue ? EXPORT_WARNING : undefined));
  return exports;
}
