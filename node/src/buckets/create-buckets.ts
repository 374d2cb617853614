/** Wires the components that store the archive's files in buckets: backups and the object store. */

import type { Registry } from "prom-client";
import type { ArchiveServices } from "../archive/archive.ts";
import type { PassParts } from "../archive/erasure/erasure-pass.ts";
import type { BackupSource } from "../archive/trash-and-expiry/backup-source.ts";
import type { AdminStatus } from "../contract/admin/admin-api.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { LastingWarnings } from "../platform/lifecycle/lasting-warnings.ts";
import { missingKeyMessage } from "./backup/backup-messages.ts";
import { type Backups, type BackupsParts, createBackups } from "./backup/backups.ts";
import { Drills } from "./backup/drill/drills.ts";
import type { OpenScratch } from "./backup/drill/replay-sample.ts";
import { ExpiryGuard } from "./backup/expiry-guard.ts";
import { folderLists, type WriteFolderLists } from "./backup/lists/folder-lists.ts";
import { createLaterLists } from "./backup/lists/later-lists.ts";
import { Survey } from "./backup/lists/survey.ts";
import { createBackupMetrics, createDrillMetrics } from "./backup/metrics.ts";
import { createBackupSource } from "./backup/recovery/create-backup-source.ts";
import { asReported } from "./backup/restored-backup.ts";
import { Restores } from "./backup/restores.ts";
import { RestrictionRecovery } from "./backup/restriction-recovery.ts";
import { type ConfiguredFolders, configuredFolders } from "./configured-folders.ts";
import { createOffloadMetrics } from "./offload/metrics.ts";
import { createOffloading, type Offloading, type OffloadingParts } from "./offload/offloading.ts";
import { UnknownFiles } from "./offload/restore/unknown-files.ts";
import { RunningDeletions } from "./offload/running-deletions.ts";
import { IndexSnapshots } from "./offload/snapshots/index-snapshots.ts";
import { holdsWithdrawnFile } from "./offload/withdrawn-hashes.ts";
import { watchSharePermissions } from "./share-permissions.ts";

interface BucketsParts
  extends Omit<
      BackupsParts,
      | "stored"
      | "history"
      | "journalFixity"
      | "survey"
      | "collectionList"
      | "metrics"
      | "unlessRead"
      | "recoverRestrictions"
    >,
    Pick<OffloadingParts, "identity" | "members"> {
  readonly services: ArchiveServices;
  readonly lastingWarnings: LastingWarnings;
  readonly registry: Registry;
  readonly openScratch: OpenScratch;
}

export interface Buckets extends Pick<Offloading, "recover" | "isUnmerged"> {
  /** Whether a deletion may still remove the object of a file. */
  readonly mayBeDeleting: (hash: string, signal: AbortSignal) => Promise<boolean>;
  /** See `IndexSnapshots.cleanUpTo`. Infinite without an object store. */
  readonly snapshotsCleanUpTo: () => number;
  /** The stored files for the fixity pass and `verify`, whose check includes the object in the bucket. */
  readonly withObjects: ArchiveServices["stored"];
  /** Why the bucket may have objects of files that are not in the archive. */
  readonly leftovers: PassParts["leftInObjectStore"];
  readonly isInObjectStore: Offloading["has"];
  readonly backupsOnDemand: Backups["onDemand"];
  readonly supersedeForeignBackups: Backups["supersedeForeign"];
  /** Absent unless the archive has a bucket and may have read replicas. */
  readonly snapshots: IndexSnapshots | undefined;
  readonly unknownFiles: UnknownFiles;
  readonly restores: Restores;
  /** Absent without backups. */
  readonly drills: Drills | undefined;
  readonly writeFolderLists: WriteFolderLists;
  readonly backupSource: BackupSource;
  /** Starts earlier than `components`. */
  readonly restrictionRecovery: Component;
  readonly components: readonly Component[];
  readonly folders: ConfiguredFolders;
  /** The archive lacks files or the identity key of its backups, so nothing may be reported as safe. */
  readonly isUnconfirmed: () => boolean;
  /** Their part of the status. */
  readonly status: () => Pick<AdminStatus, "backup" | "restore" | "restoredFrom" | "objectStore">;
}

export function createBuckets({ services, registry, ...parts }: BucketsParts): Buckets {
  const { stored, collectionList, journalFixity } = services;
  const { objectStore: store, primary } = parts.config;
  const deletions: RunningDeletions = new RunningDeletions(services.offloads, () => offloading.mayFormerDelete());
  // Also without backups and read replicas: a snapshot from earlier settings must not outlast a takedown.
  const snapshots = store && new IndexSnapshots({ ...parts, services, deletions, objectStore: store });
  const unknownFiles = new UnknownFiles({ ...parts, services });
  const restores: Restores = new Restores({
    ...parts,
    services,
    journalFixity,
    backupEnded: () => backups.idle(),
    beforeWithdrawals: (restored, signal) => unknownFiles.protect(restored, signal),
    onRestored: async (signal) => {
      backups.checkAgain();
      await unknownFiles
        .scan(signal)
        .catch((err: unknown) => parts.logger.warn({ err }, "could not look for unknown files in the bucket"));
    },
  });
  const guard = new ExpiryGuard();
  guard.holdWhile(() => restores.isActive);
  const restrictionRecovery = new RestrictionRecovery({
    ...parts,
    services,
    beforeErasing: (hashes) => unknownFiles.noteRepeated(hashes),
  });
  const survey = new Survey(services);
  const backups = createBackups({
    ...parts,
    survey,
    stored,
    collectionList,
    history: services.history,
    journalFixity,
    unlessRead: guard.unlessHeld,
    onBackedUp: snapshots?.afterBackup,
    recoverRestrictions: (signal) => restrictionRecovery.complete(signal),
    metrics: () => createBackupMetrics(registry),
  });
  const ofBackups = parts.config.backup && { ...parts, backups, destination: parts.config.backup.destination };
  const drills = ofBackups && new Drills({ ...ofBackups, stored, guard, metrics: createDrillMetrics(registry) });
  const laterLists = ofBackups && createLaterLists({ ...ofBackups, services, survey });
  const offloading = createOffloading({
    ...parts,
    services,
    postponements: unknownFiles,
    deletions,
    beforeComparison: async (former, signal) => {
      snapshots?.lookForLeftovers();
      if (former === "unmerged") await unknownFiles.setIncomplete(true);
      if (former !== "merged") return;
      await deletions.expectEarlier(signal);
      await unknownFiles.scan(signal);
      await unknownFiles.setIncomplete(false);
      // A woken primary may have completed the deletion of such a file from the backups. A backup sends what they lack.
      if (backups.onDemand !== undefined && (await holdsWithdrawnFile(services, signal))) backups.onDemand.begin([]);
    },
    metrics: () => createOffloadMetrics(registry),
  });
  const shares = watchSharePermissions(parts.config, parts.state);
  const restored = () => restores.atStart && asReported(restores.atStart, parts.config, parts.ownIds());
  const missingKey = () => (restored()?.isKeyMissing ? restores.atStart : backups.status()?.missingKey);
  parts.state.check("deletion-refused", offloading.refusalProblem);
  parts.state.check("identity-missing", () => missingKeyMessage(missingKey(), ofBackups !== undefined));
  return {
    isUnconfirmed: () => missingKey() !== undefined || needsRestore(backups.status(), parts.config),
    // Drills stop after the backups, because they may be waiting for one.
    components: [unknownFiles, restores, drills, backups, laterLists, offloading, snapshots, shares].filter(
      (one) => one !== undefined,
    ),
    drills,
    writeFolderLists: folderLists(services, parts.config.dataDir),
    restores,
    backupSource: createBackupSource({ ...parts, services }, guard),
    restrictionRecovery,
    snapshots: primary && snapshots,
    unknownFiles,
    folders: configuredFolders(parts.config),
    recover: offloading.recover,
    leftovers: async (signal) => {
      // In this order, because the unknown files are listed before `unmerged` ends.
      const [ofPasses, ofList] = [await offloading.leftovers(signal), await unknownFiles.leftovers(signal)];
      if (ofPasses !== "unmerged" && ofList === "unknown-files") return ofList;
      // Once more, because a deletion may have moved from the list to the passes between the two.
      return ofPasses ?? ofList ?? offloading.leftovers(signal);
    },
    withObjects: { ...stored, check: offloading.check },
    isUnmerged: offloading.isUnmerged,
    mayBeDeleting: async (hash, signal) => (await deletions.hashes(signal)).has(hash),
    snapshotsCleanUpTo: () => snapshots?.cleanUpTo ?? Number.POSITIVE_INFINITY,
    isInObjectStore: offloading.has,
    backupsOnDemand: backups.onDemand,
    supersedeForeignBackups: backups.supersedeForeign,
    status: () => {
      const backup = backups.status();
      const drill = drills?.progress.last;
      const storing = offloading.status();
      const objectStore = (storing?.isWell === true ? snapshots?.failure : undefined) ?? storing;
      const [restore, restoredFrom] = [restores.requested, restored()];
      return {
        ...(backup && { backup: { ...backup, ...(drill && { drill }) } }),
        ...(restore && { restore }),
        ...(restoredFrom && { restoredFrom }),
        ...(objectStore && { objectStore }),
      };
    },
  };
}

/** Not after the restore of a chosen backup, or for a loss from before backups were compared. */
function needsRestore(
  backup: AdminStatus["backup"],
  { restoreBackup, restoreIfPresent }: BucketsParts["config"],
): boolean {
  const { uncontinued = [], lastUnchecked = "" } = backup ?? {};
  const isChosen = restoreBackup !== undefined && restoreIfPresent !== true;
  return !isChosen && uncontinued.some((one) => one.backup >= lastUnchecked);
}
