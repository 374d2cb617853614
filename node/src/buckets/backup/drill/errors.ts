/** Why a restore drill fails. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";

export const DrillError = errorKind("DrillError", {
  NO_BACKUP: () => "this archive has no backup: start one",
  BACKUP_GONE: ({ begun }: { begun: string }) => `the backup of ${begun} or its journal is missing: start a backup`,
  DAMAGED_OBJECT: ({ key }: { key: string }) => `${key} is damaged: start a backup`,
  UNREADABLE_LINE: ({ key, line }: { key: string; line: number }) =>
    `line ${line} of ${key} is damaged: if the archive's own journal has the same damage, repair it; then start a backup`,
  DAMAGED_SECRETS: ({ backup }: { backup: string }) =>
    `the secrets of the backup ${backup} are missing, damaged or cannot be decrypted: start a backup`,
  MISSING_FILES: ({ files, key }: { files: number; key: string }) =>
    `files of the backup are missing or have the wrong size (${files}, such as ${key}): start a backup, which sends them again`,
  DAMAGED_FILE: ({ key }: { key: string; hash: string }) =>
    `${key} does not match its hash: delete it from the backup's destination, then start a backup, which sends it again`,
  NOT_REPLAYED: ({ captures }: { captures: number }) =>
    `the sampled files are intact, but none of ${captures} captures could be replayed: start another drill, and report this if it fails too`,
  NO_MEMORY: ({ neededMiB }: { neededMiB: number }) =>
    `the backup was not tested, because that needs about ${neededMiB} MiB of free memory: raise the memory limit`,
});
