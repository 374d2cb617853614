/** Backups and restores that are requested through the federation document, and how the admin status reports them. */

import Type, { type Static } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";
import { DrillReportSchema } from "../reports/backup-drill.ts";

/** A backup is named by the time at which it began. */
export const BACKUP_NAME_PATTERN = "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$";
/** The status lists at most this many backups, the newest ones. */
export const LISTED_BACKUPS = 64;

const BackupName = Type.String({ pattern: BACKUP_NAME_PATTERN });
/** Chosen by the user. The node carries out each request once. */
const RequestId = Type.String({ minLength: 1, maxLength: 63 });
const Message = Type.String({ maxLength: 1024 });
const Count = Type.Integer({ minimum: 0 });

export const RestoreRequestSchema = Type.Object({
  request: RequestId,
  /** Absent: the default backup. */
  backup: Type.Optional(BackupName),
  /** Node id of the archive that made the backup; absent: as for `restoreFrom`. */
  archive: Type.Optional(Sha256Hex),
});
export type RestoreRequest = Static<typeof RestoreRequestSchema>;

export const BackupRequestsSchema = Type.Object({
  backup: Type.Optional(RequestId),
  restore: Type.Optional(RestoreRequestSchema),
  /** Backups that the archive does not continue, and that its next backup supersedes nevertheless. */
  supersede: Type.Optional(Type.Array(BackupName, { maxItems: LISTED_BACKUPS })),
});
export type BackupRequests = Static<typeof BackupRequestsSchema>;

export const CountedBackupSchema = Type.Object({
  backup: BackupName,
  /** Node id of the archive that made it. */
  archive: Sha256Hex,
  files: Count,
  /** Further files that it does not contain, because they stay in place at a source. Absent if there are none. */
  leftAtSources: Type.Optional(Count),
});
export type CountedBackup = Static<typeof CountedBackupSchema>;

/** An identity that the archive's name had before, and whose key it lacks, with its last backup. */
export const MissingKeySchema = Type.Object({ archive: Sha256Hex, backup: BackupName });
export type MissingKey = Static<typeof MissingKeySchema>;

export const LISTED_LEFT_OUT = 64;
const LeftOut = Type.Array(
  Type.Object({ collection: Type.String({ maxLength: 253 }), files: Count, isDeleted: Type.Boolean() }),
  {
    maxItems: LISTED_LEFT_OUT,
    description: "The files of the backup that were withdrawn or deleted after it, by collection, the most first",
  },
);

/** The backup from which a new volume was filled. */
export const RestoredBackupSchema = Type.Object({
  backup: BackupName,
  /** Node id of the archive that made it. */
  archive: Sha256Hex,
  /** Of that archive, as `NAMESPACE/NAME` or `NAME`, as far as the backup records them. */
  name: Type.Optional(Type.String({ maxLength: 320 })),
  files: Count,
  leftOut: Type.Optional(LeftOut),
  /** Another identity with this archive's name made it. An archive with backups reports `missingKey` instead. */
  isKeyMissing: Type.Optional(Type.Boolean()),
  /** When the restore ended, RFC 3339 in whole seconds. */
  time: Type.String({ pattern: BACKUP_NAME_PATTERN }),
});
export type RestoredBackup = Static<typeof RestoredBackupSchema>;

/** Members of the backup status. */
export const BACKUP_REPORT = {
  /** The last restore drill. */
  drill: Type.Optional(DrillReportSchema),
  /** The last backup failed because it was cancelled. It is not retried. */
  isCancelled: Type.Optional(Type.Literal(true)),
  /** Of the last backup. */
  leftAtSources: CountedBackupSchema.properties.leftAtSources,
  /** Why the bucket cannot be used. It is checked at start, and when its settings change. */
  problem: Type.Optional(Message),
  /**
   * Absent once the bucket was read. `Rejected`: `problem` is a mistake in the settings or permissions, not an outage.
   */
  check: Type.Optional(Type.Union([Type.Literal("Pending"), Type.Literal("Rejected"), Type.Literal("Failed")])),
  /** The newest backup with files by a version that did not detect losses. Losses before it are not new. */
  lastUnchecked: Type.Optional(BackupName),
  /** As `available`, with the numbers of files. Absent until the bucket was read. */
  backups: Type.Optional(Type.Array(CountedBackupSchema, { maxItems: LISTED_BACKUPS })),
  /** Backups of this archive with files or withdrawals that its volume never had. Absent if there are none. */
  uncontinued: Type.Optional(Type.Array(CountedBackupSchema, { maxItems: LISTED_BACKUPS })),
  missingKey: Type.Optional(MissingKeySchema),
  /** Names of the present node id's backups when the bucket was last read, newest first. */
  available: Type.Optional(Type.Array(BackupName, { maxItems: LISTED_BACKUPS })),
  /** The last requested backup. One that failed is retried. */
  requested: Type.Optional(
    Type.Object({
      request: RequestId,
      state: Type.Union([Type.Literal("Running"), Type.Literal("Succeeded"), Type.Literal("Failed")]),
      backup: Type.Optional(BackupName),
    }),
  ),
} as const;

/** The last restore into the running archive. Counts are files; a file in two collections counts twice. */
export const RestoreReportSchema = Type.Object({
  request: RequestId,
  /** `Incomplete` is final: some files could not be restored. `Failed` is retried if the document requested it. */
  state: Type.Union([
    Type.Literal("Running"),
    Type.Literal("Succeeded"),
    Type.Literal("Incomplete"),
    Type.Literal("Failed"),
  ]),
  backup: Type.Optional(BackupName),
  /** Node id of the archive that made it. */
  archive: Type.Optional(Sha256Hex),
  /** In the backup and not in the archive when the restore began, without withdrawn ones. */
  missing: Count,
  added: Count,
  /** Left out because they were withdrawn. */
  withdrawn: Count,
  leftOut: Type.Optional(LeftOut),
  /** Damaged or absent in the bucket, of a missing or less restricted collection, or withdrawn only in the backup. */
  failed: Count,
  /** Not in the backup, because they stayed in place. Their sources add them again. */
  leftAtSources: Type.Optional(Count),
  message: Type.Optional(Message),
});
export type RestoreReport = Static<typeof RestoreReportSchema>;

export const ListedBackupSchema = Type.Object({
  ...CountedBackupSchema.properties,
  isDefault: Type.Boolean({ description: "A restore selects it if no backup is named" }),
  isUncontinued: Type.Boolean({ description: "It has files or withdrawals that the archive never had" }),
});
export type ListedBackup = Static<typeof ListedBackupSchema>;
