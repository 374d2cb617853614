/** Opens what the withdrawals of files and pages need of a stopped node. */

import { collectionOf } from "../../archive/history/listed-names.ts";
import type { FileWithdrawalNeeds } from "../../features/curate/files/operations.ts";
import type { PageWithdrawalNeeds } from "../../features/curate/takedowns/pages/operations.ts";
import { WantedStore } from "../../federation/sync/wanted/store.ts";
import type { InvokeServices } from "../../operations/invoke.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { NEVER, openStoppedArchive } from "./stopped-archive.ts";

/** The caller must hold the folder's lock. */
export async function openStoppedWithdrawals(
  dataDir: string,
  opened: AsyncDisposableStack,
): Promise<
  Omit<FileWithdrawalNeeds & PageWithdrawalNeeds & Pick<InvokeServices, "collectionOfPublicName">, "changes">
> {
  const archive = opened.use(await openStoppedArchive(dataDir));
  const { blobs, collections, collectionList, withdrawals, withdrawnPages } = archive.services;
  const known = new Map(collectionList.all().map((collection) => [collection.name, collection]));
  // The exclusions of the collections in a configuration file are unknown here.
  const withFiles = [...new Set([...(await collections.totals()).keys()].map(collectionOf))].map(
    (name) => known.get(name) ?? { name, exclude: [] },
  );
  return {
    blobs,
    collectionOfPublicName: (name) => collectionList.publicNames.collectionOf(name),
    pageFiles: archive.services.pageFiles,
    trash: archive.services.trash,
    withdrawnPages,
    // `withFiles` has the collections in the trash, too.
    collectionList: { all: () => withFiles, trashed: () => [], checkOwn: (name) => collectionList.checkOwn(name) },
    withdrawals: {
      stillHeldIn: withdrawals.stillHeldIn,
      reasons: withdrawals.reasons,
      otherFiles: withdrawals.otherFiles,
      checkLongest: withdrawals.checkLongest,
      withdraw: async (collection, hash, signal, options) => {
        await archive.startIndexing(NEVER);
        const wanted = new WantedStore(dataFiles(dataDir).wanted, () => undefined);
        opened.defer(() => wanted.close());
        // Otherwise a freed copy could be fetched again.
        if (wanted.exists) await wanted.call("forgetFreed", { collection, hash });
        return withdrawals.withdraw(collection, hash, signal, options);
      },
    },
  };
}
