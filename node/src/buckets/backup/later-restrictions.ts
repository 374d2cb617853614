/**
 * Finds the restrictions that other backups of an archive have and a selected one lacks, so that restoring it publishes
 * nothing that was withdrawn later, and trusts nobody who was removed.
 */
import { Readable } from "node:stream";
import type { Edit, JournalEntry, Withdrawal } from "../../archive/catalog/journal.ts";
import { editKey, type ParsedLine, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { RESTRICTING_KINDS, restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { isRestoration, isTrash, withoutTrash } from "../../archive/trash/trashed-files.ts";
import { freedKey, isFreeing } from "../../archive/withdrawals/freed-copies.ts";
import type { BackupReader } from "./backup-reader.ts";
import type { StoredBackup } from "./bucket-layout.ts";
import type { SelectedBackup } from "./select-backup.ts";

export interface LaterRestrictions {
  /** Journal lines to follow those of the backup. They withdraw files, also into the trash, and what its values show or allow. */
  readonly withdrawals: string;
  /** The latest values that the backup has not seen, of the kinds that can restrict. They may be stricter or not. */
  readonly edits: readonly Edit[];
}

type JournalReader = Pick<BackupReader, "journal" | "restrictions">;

interface Restrictions {
  /** The withdrawals, entries of the trash and values that are in effect. */
  readonly current: readonly ParsedLine[];
  /** Lines of those that a later line replaced. */
  readonly lifted: readonly string[];
  /** By `keyOf`. */
  readonly held: ReadonlySet<string>;
}

/** The backups that may know something that the selected one does not, oldest first. */
export function laterBackups({ backup, history: { backups, heads } }: SelectedBackup): readonly StoredBackup[] {
  return backups.filter((one) => one !== backup && (one.at > backup.at || heads.includes(one)));
}

/** Only a journal that contains a restriction can lift it: that of a volume that was rolled back still lists the file. */
export async function laterRestrictions(reader: JournalReader, selected: SelectedBackup): Promise<LaterRestrictions> {
  const others = [...(selected.backup.restrictions === undefined ? [] : [selected.backup]), ...laterBackups(selected)];
  if (others.length === 0) return { withdrawals: "", edits: [] };
  const own = await restrictionsIn(reader.journal(selected.backup));
  const settled = new Set([...own.current.map(textOf), ...own.lifted]);
  const lines = new Map<string, ParsedLine>();
  for (const backup of others) {
    const found = await restrictionsIn(Readable.from(withRestrictions(reader, backup), { objectMode: false }));
    for (const line of found.current) lines.set(textOf(line), line);
    for (const text of found.lifted) settled.add(text);
  }
  const unseen = [...lines].flatMap(([text, line]) => (settled.has(text) ? [] : line));
  const edits = editsOf(unseen);
  const files = unseen.flatMap(({ withdrawal }) => withdrawal ?? []);
  const trashed = unseen.flatMap(({ entry }) => (entry === undefined ? [] : trashLines(entry, own.held)));
  const added = [...restrictedEdits(editsOf(own.current), edits), ...trashed, ...files];
  return { withdrawals: added.map((line) => `${JSON.stringify(line)}\n`).join(""), edits };
}

/** Keeps the bytes of a file that was moved to the trash later, if the backup has them. */
function trashLines(entry: JournalEntry, held: ReadonlySet<string>): readonly (JournalEntry | Withdrawal)[] {
  const { collection, hash, receivedAt } = entry;
  // The entry of an earlier deletion would expire too soon.
  if (held.has(keyOf(entry))) return [{ collection, hash, withdrawnAt: receivedAt }, entry];
  return held.has(keyOf({ ...entry, collection: withoutTrash(collection) })) ? [entry] : [];
}

async function* withRestrictions(reader: JournalReader, backup: StoredBackup): AsyncGenerator<Buffer, void> {
  yield* reader.journal(backup) as AsyncIterable<Buffer>;
  yield Buffer.from(await reader.restrictions(backup));
}

async function restrictionsIn(journal: Readable): Promise<Restrictions> {
  const current = new Map<string, ParsedLine>();
  const lifted = new Set<string>();
  const held = new Set<string>();
  for await (const line of parsedLines(journal)) {
    const subject = subjectOf(line);
    if (subject === undefined) continue;
    const before = current.get(subject);
    if (before !== undefined) lifted.add(textOf(before));
    if (line.entry === undefined) held.delete(subject);
    else held.add(subject);
    if (line.entry === undefined || isTrash(line.entry.collection)) current.set(subject, line);
    else current.delete(subject);
  }
  const lines = [...current.values()];
  // A restore or a promotion can repeat a line that was replaced.
  for (const line of lines) lifted.delete(textOf(line));
  const freeings = editsOf(lines).filter(isFreeing);
  const freed = new Set(freeings.map(({ key }) => key));
  const isPermanent = ({ withdrawal }: ParsedLine) =>
    withdrawal === undefined || !(freed.has(freedKey(withdrawal)) || isRestoration(withdrawal, held));
  return { current: lines.filter(isPermanent), lifted: [...lifted], held };
}

function editsOf(lines: readonly ParsedLine[]): readonly Edit[] {
  return lines.flatMap(({ edit }) => edit ?? []);
}

function textOf({ entry, withdrawal, edit }: ParsedLine): string {
  return JSON.stringify(entry ?? withdrawal ?? edit);
}

function subjectOf({ entry, withdrawal, edit }: ParsedLine): string | undefined {
  const file = entry ?? withdrawal;
  if (file !== undefined) return keyOf(file);
  return edit !== undefined && RESTRICTING_KINDS.has(edit.kind) ? editKey(edit) : undefined;
}
