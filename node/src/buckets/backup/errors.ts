/** Why a backup is not made or not restored. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import type { CollectionRules } from "../../contract/collections/collection-rules.ts";

export const BackupError = errorKind("BackupError", {
  NO_BACKUP: ({ bucket }: { bucket: string }) =>
    `${bucket} holds no backup: correct the location or its prefix, or, if the archive may start empty, restore only if a backup is present (restoreFrom.ifPresent, restoreIfPresent, --if-present)`,
  /** The folder of `restoreFrom` has no marker. */
  NOT_THE_FOLDER: ({ folder, marker, isClaim }: { folder: string; marker: string; isClaim: boolean }) =>
    `cannot restore from ${folder}, which has no file ${marker}: ${
      isClaim
        ? 'its claim may have a new volume; bind it to the former one, which "kubectl get pv" lists as Released (see "Back up to a file share" in the manual)'
        : "mount the share that has the backups"
    }. Create that file only for a new archive, because it would start the archive empty`,
  /**
   * The bucket has backups, but none of the requested archive; or it has backups of several archives, but none of this
   * one.
   */
  SEVERAL_ARCHIVES: ({ bucket, archives }: { bucket: string; archives: readonly string[] }) =>
    `${bucket} holds backups of other archives only, or of several that could be this one: write the node id of the one to restore into the key archive of the Secret, or beside the folder in restoreFrom (${archives.join(", ")})`,
  /** `available`: the newest backups of that archive. */
  BACKUP_UNKNOWN: ({ bucket, backup, available }: { bucket: string; backup: string; available: readonly string[] }) =>
    `${bucket} has no backup ${backup} of this archive: select another, such as ${available.join(", ")}`,
  /** None of these backups continues the others, and none is the default. */
  BACKUPS_DIVERGE: ({ bucket, backups }: { bucket: string; backups: readonly string[] }) =>
    `${bucket} has backups of this archive that do not continue each other: name the one to restore, then restore the others into the running archive: ${backups.join(", ")}`,
  /** The configuration would show more of a collection than the archive did. `rules`: what it needs at least. */
  LESS_RESTRICTED: ({ collection, rules }: { collection: string; rules: CollectionRules }) =>
    `the collection "${collection}" is less restricted than in the backup: configure it as strictly until it is restored (${rulesText(rules)})`,
  DAMAGED_RECORD: ({ key, dispensable, intact }: { key: string; dispensable: string; intact?: string | undefined }) =>
    intact !== undefined
      ? `${key} of the backup is damaged: restore the older backup ${intact}, whose journal is intact, with restoreBackup, spec.restoreFrom.backup or "restore --backup ${intact}"; it lacks later files, and its collections become private if later takedowns may be lost`
      : `${key} of the backup is damaged, so files or restrictions may be missing: get an intact copy, or delete ${dispensable} to restore the rest, and then check takedowns and access rules`,
  RESTORE_RUNNING: () => "another restore is running: wait until it has ended",
  RESTORE_REQUESTED: () =>
    "the running restore was requested in spec.backup.restore, and cannot be cancelled: wait until it has ended",
  NO_SOURCE: () =>
    "no bucket or folder to restore from: set `backup` in the configuration, or use --from or --from-folder",
  /** A file in the backup does not have its original content. */
  NOT_AS_STORED: ({ key }: { key: string }) =>
    `${key} of the backup is damaged: replace it with an intact copy, or delete it to start without it`,
});
export type BackupError = typeof BackupError.prototype;

function rulesText({ access, embargoSeconds, exclude, visibilityRules, networks = [] }: CollectionRules): string {
  const visibility = visibilityRules === undefined ? "" : `, visibilityRules ${JSON.stringify(visibilityRules)}`;
  return `access ${access}, embargo ${embargoSeconds} s, networks ${JSON.stringify(networks)}, exclude ${JSON.stringify(exclude)}${visibility}`;
}
