/** The commands of the control socket for backups and restores. */
import Type from "typebox";
import type { BackupsOnDemand } from "../../buckets/backup/backups.ts";
import type { ListedBackup } from "../../buckets/backup/inspect-bucket.ts";
import { reportedMessage } from "../../buckets/backup/requests.ts";
import type { RestoreOptions, Restores } from "../../buckets/backup/restores.ts";
import { BackupRequestsSchema, type RestoreReport, RestoreRequestSchema } from "../../contract/backup-requests.ts";
import { ControlError } from "../../operations/errors.ts";

export interface BackupContext {
  readonly backups: BackupsOnDemand | undefined;
  /** Absent when no node runs. */
  readonly restores?: Pick<Restores, "begin" | "manual">;
}

const Empty = Type.Object({});
const { backup, archive } = RestoreRequestSchema.properties;

export const BACKUP_SCHEMAS = {
  "backup-start": Type.Object({ supersede: BackupRequestsSchema.properties.supersede }),
  "backup-status": Empty,
  "backup-list": Empty,
  "restore-start": Type.Object({
    backup,
    archive,
    from: Type.Optional(Type.String({ maxLength: 4_096 })),
    ifPresent: Type.Optional(Type.Boolean()),
  }),
  "restore-status": Empty,
} as const;

export interface BackupResults {
  /** How many backups will have ended when this one has. */
  readonly "backup-start": number;
  readonly "backup-status": ReturnType<BackupsOnDemand["progress"]>;
  readonly "backup-list": readonly ListedBackup[];
  readonly "restore-start": null;
  /** `null`: none was started since the node started. */
  readonly "restore-status": RestoreReport | null;
}

export const BACKUP_COMMANDS = {
  "backup-start": async (context: BackupContext, { supersede = [] }: { readonly supersede?: readonly string[] }) =>
    backupsOf(context).begin(supersede),
  "backup-status": async (context: BackupContext) => backupsOf(context).progress(),
  "backup-list": async (context: BackupContext, _params: object, signal: AbortSignal) =>
    backupsOf(context).list(signal).catch(refuse),
  "restore-start": async ({ restores }: BackupContext, options: RestoreOptions) => {
    if (restores === undefined) throw new ControlError("NO_BACKUPS", {});
    try {
      restores.begin(options);
      return null;
    } catch (error) {
      return refuse(error);
    }
  },
  "restore-status": async ({ restores }: BackupContext) => restores?.manual ?? null,
} as const;

function backupsOf({ backups }: BackupContext): BackupsOnDemand {
  if (backups === undefined) throw new ControlError("NO_BACKUPS", {});
  return backups;
}

function refuse(error: unknown): never {
  throw new ControlError("REFUSED", { message: reportedMessage(error) }, { cause: error });
}
