/**
 * Creates the service that erases pages from stored files. Connects it to the read replicas, the backups and the holders,
 * because these must have a file's rewritten copy before the original is erased.
 */

import type { PassParts } from "../../archive/erasure/erasure-pass.ts";
import { Erasures } from "../../archive/erasure/erasures.ts";
import { CopyWaits } from "../../features/curate/takedowns/erasures/copy-waits.ts";
import { unstoredFilesIn } from "../../features/curate/takedowns/erasures/unstored-files.ts";
import { replicasOf } from "../primary-recovery.ts";
import type { WithCopies } from "./copies.ts";

export function createErasures(
  node: WithCopies,
  ofFeatures: Pick<PassParts, "isNeededByCrawler" | "removePictures">,
): Erasures {
  const { services, changes, logger, buckets } = node;
  const { lacking, textAtReplicas } = new CopyWaits({
    services,
    replicas: () => replicasOf(node),
    isExpected: (url) =>
      node.config.primary?.replicas !== undefined ||
      (node.replicaWait?.expected ?? []).some((name) => url.startsWith(`https://${name}.`)),
    backups: buckets.backupsOnDemand,
    backupSource: buckets.backupSource,
    holders: node.publishing.holders,
    copyMap: node.copyMap.service,
    isDivided: (collection) => node.records.own(collection)?.placement?.divided === true,
  });
  return new Erasures({
    ...ofFeatures,
    services,
    changes,
    logger,
    lacking,
    textAtReplicas,
    intake: node.owned.intake,
    withdraw: node.sync.keeping.withdraw,
    isInObjectStore: buckets.isInObjectStore,
    leftInObjectStore: buckets.leftovers,
    snapshotsCleanUpTo: () => buckets.snapshotsCleanUpTo(),
    onUnknownFiles: (listener) => buckets.unknownFiles.onChange(listener),
    otherVolumes: async () => {
      const document = node.identity.federation.current;
      // The document of another archive, as on a cloned volume, names other pods.
      if (document?.node !== node.config.name) return [];
      return [
        ...(document.spareVolumes ?? []).map((subject) => ({ kind: "spare-volume", subject }) as const),
        ...((await node.replicaWait?.lacking()) ?? []).map((subject) => ({ kind: "replica", subject }) as const),
      ];
    },
    fence: node.state.fence,
    unstoredFiles: () => unstoredFilesIn(node.config.dataDir),
    nextChange: () => services.holdings.nextChange(),
  });
}
