/** Where an archive keeps its backups and its files: in a bucket or on a claim. Pure. */
import type { ArchiveNode } from "@archivestream/crds";

type Spec = ArchiveNode["spec"];

export const hasBackups = ({ backup }: Spec): boolean => (backup?.destinationRef ?? backup?.volume) !== undefined;

/** The claims that take the place of buckets. */
export function folderClaims({ storage, backup, restoreFrom }: Spec) {
  return [
    { field: "spec.storage.filesVolume", volume: storage?.filesVolume, isWritten: true },
    { field: "spec.backup.volume", volume: backup?.volume, isWritten: true },
    { field: "spec.restoreFrom.volume", volume: restoreFrom?.volume, isWritten: false },
  ].flatMap(({ volume, ...use }) => (volume === undefined ? [] : [{ ...use, claimName: volume.claimName }]));
}
