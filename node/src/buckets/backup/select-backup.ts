/** Selects the backup to restore, and finds what was withdrawn after it was made. */
import type { Readable } from "node:stream";
import { editKey, type ParsedLine, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { FREED_COPY, isFreeing } from "../../archive/withdrawals/freed-copies.ts";
import type { StoredBackup } from "./bucket-layout.ts";
import { BackupError } from "./errors.ts";

interface Selection {
  /** Node id of the archive that the user named. */
  readonly named: string | undefined;
  /** The node's own id. */
  readonly own: string;
  /** Name of the backup that the user selected. */
  readonly at?: string | undefined;
}

const NAMES_IN_ERROR = 10;

/**
 * Without a name, the newest backup with anything in it: a node that lost its volume backs up an empty archive before a
 * user restores the one it had.
 *
 * @throws {BackupError}
 */
export function selectBackup(
  backups: readonly StoredBackup[],
  { named, own, at }: Selection,
  bucket: string,
): StoredBackup {
  const archives = [...new Set(backups.map(({ archive }) => archive))];
  if (archives.length === 0) throw new BackupError("NO_BACKUP", { bucket });
  const chosen = named ?? (archives.includes(own) || archives.length !== 1 ? own : archives[0]);
  const theirs = backups.filter(({ archive }) => archive === chosen);
  const newest = theirs.findLast(({ journal }) => journal.sizeBytes > 0) ?? theirs.at(-1);
  if (newest === undefined) throw new BackupError("SEVERAL_ARCHIVES", { bucket, archives });
  if (at === undefined) return newest;
  const selected = theirs.find((backup) => backup.at === at);
  if (selected !== undefined) return selected;
  const available = theirs.map((backup) => backup.at).slice(-NAMES_IN_ERROR);
  throw new BackupError("BACKUP_UNKNOWN", { bucket, backup: at, available });
}

/**
 * Journal lines that must follow those of a backup so that restoring it publishes nothing that was withdrawn later:
 * withdrawals of files and pages, and revocations of tokens. Every later backup is read, because after a lost volume
 * the newest does not continue the others.
 */
export async function laterWithdrawals(
  selected: StoredBackup,
  backups: readonly StoredBackup[],
  read: (backup: StoredBackup) => Readable,
): Promise<string> {
  const lines = new Map<string, string>();
  const later = backups.filter(({ archive, at }) => archive === selected.archive && at > selected.at);
  for (const backup of later) {
    for await (const line of parsedLines(read(backup))) {
      const key = subjectOf(line);
      if (key === undefined) continue;
      if (isWithdrawal(line)) lines.set(key, `${JSON.stringify(line.withdrawal ?? line.edit)}\n`);
      else lines.delete(key);
    }
  }
  return [...lines.values()].join("");
}

function subjectOf({ entry, withdrawal, edit }: ParsedLine): string | undefined {
  const file = entry ?? withdrawal;
  return file === undefined ? edit && editKey(edit) : keyOf(file);
}

function isWithdrawal({ withdrawal, edit }: ParsedLine): boolean {
  if (edit === undefined) return withdrawal !== undefined;
  if (edit.kind === FREED_COPY) return !isFreeing(edit);
  return edit.kind === (edit.value === null ? "token" : "withdrawn-page");
}
