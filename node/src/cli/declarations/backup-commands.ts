/** Declares the commands for backups. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const BACKUP_COMMANDS = {
  backup: {
    description:
      "Starts a backup and waits for it to finish. The running node writes it to the configured destination. " +
      "Ctrl-C does not cancel it.",
    options: {
      ...DATA,
      "--supersede NAME...": "Supersedes this backup although the archive lacks some of its files. Repeatable.",
    },
  },
  backups: {
    description: "Lists the backups in the bucket of the running node with their numbers of files, newest first.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  restore: {
    description:
      "Restores missing files from a backup into the running archive, except withdrawn files. Ctrl-C does not " +
      "cancel it.",
    options: {
      ...DATA,
      "--backup NAME": "Backup to restore. Default: the one that `backups` marks, usually the newest.",
      "--if-present": "Succeeds if the bucket can be read and has no backup of this archive.",
      "--archive NODE-ID": "Archive that made the backup. Default: this one, or the only one in the bucket.",
      "--from DIR": "Folder with the settings of a bucket. Default: `backup.destination`.",
    },
  },
} as const satisfies Declarations;
