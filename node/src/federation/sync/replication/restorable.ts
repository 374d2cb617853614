/** Decides which of the files that were removed from a collection a target may copy again. */

import type { FileHistory } from "../../../archive/history/file-history.ts";
import type { PlannedTarget } from "../policies/plan.ts";
import type { WantedStore } from "../wanted/store.ts";

/** @throws {StorageError} */
export type Restorable = (
  target: Pick<PlannedTarget, "policy" | "mirror" | "collection"> & { readonly isRecovered?: boolean | undefined },
  hashes: readonly string[],
) => Promise<ReadonlySet<string>>;

/** A withdrawn file is never copied again. A freed copy is restored by a mirror or a replication policy that needs it. */
export function createRestorable(store: Pick<WantedStore, "call">, history: Pick<FileHistory, "freedOf">): Restorable {
  return async ({ policy, mirror, collection, isRecovered }, hashes) => {
    if (hashes.length === 0) return new Set();
    if (mirror !== undefined || isRecovered === true) return history.freedOf(collection, hashes);
    if (policy.replication === undefined) return new Set();
    const listed = await store.call("freedOf", { collection, hashes });
    return history.freedOf(
      collection,
      listed.map(({ hash }) => hash),
    );
  };
}
