/**
 * Finds the restrictions that other backups of an archive have and a selected one lacks, so that restoring it publishes
 * nothing that was withdrawn later, and trusts nobody who was removed.
 */
import type { Readable } from "node:stream";
import type { Edit, JournalEntry, Withdrawal } from "../../archive/catalog/journal.ts";
import { editKey, type ParsedLine, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { mirrorsAmong } from "../../archive/collections/mirror-states.ts";
import { RESTRICTING_KINDS, restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { isRestoration, isTrash, reviewEdit, trashOf, withoutTrash } from "../../archive/trash/trashed-files.ts";
import { freedKey, isFreeing } from "../../archive/withdrawals/freed-copies.ts";
import { grownFromTakedowns, LONGER_VERSION } from "../../archive/withdrawals/known-versions.ts";
import { applicable, isReplacement, takedownsAmong } from "../../archive/withdrawals/replacements.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { type BackupReader, withRestrictions } from "./backup-reader.ts";
import type { StoredBackup } from "./bucket-layout.ts";
import { collectionsOfUnknown, type KnownFacts } from "./continuity.ts";
import { closedInsteadOfDeleted } from "./required-rules.ts";
import type { SelectedBackup } from "./select-backup.ts";

export interface LaterRestrictions {
  /** Journal lines to follow those of the backup. They withdraw files, also into the trash, and what its values show or allow. */
  readonly withdrawals: string;
  /** The latest values that the backup has not seen, of the kinds that can restrict. They may be stricter or not. */
  readonly edits: readonly Edit[];
  /** The withdrawals that the other backups have. */
  readonly files: readonly Withdrawal[];
}

interface Restrictions {
  /** The withdrawals, entries of the trash and values that are in effect. */
  readonly current: readonly ParsedLine[];
  /** Lines of those that a later line replaced. */
  readonly lifted: readonly string[];
  /** By `keyOf`. */
  readonly held: ReadonlyMap<string, JournalEntry>;
  /** The values that say which files have grown from others, by `editKey`. */
  readonly versions: ReadonlyMap<string, Edit>;
  /** Includes all files that it ever had. */
  readonly known: KnownFacts;
}

/** The backups that may know something that the selected one does not, oldest first. */
export function laterBackups({ backup, history: { backups, heads } }: SelectedBackup): readonly StoredBackup[] {
  return backups.filter((one) => one !== backup && (one.at > backup.at || heads.includes(one)));
}

/**
 * Only a journal that contains a restriction can lift it: that of a volume that was rolled back still lists the file.
 * And only one that knows the files of a collection can delete it: that of a lost volume closes it instead.
 *
 * @param live - the journal of a running archive to which the backup is added
 */
export async function laterRestrictions(
  reader: BackupReader,
  selected: SelectedBackup,
  live?: () => Readable,
): Promise<LaterRestrictions> {
  const others = [...(selected.backup.restrictions === undefined ? [] : [selected.backup]), ...laterBackups(selected)];
  if (others.length === 0) return { withdrawals: "", edits: [], files: [] };
  const own = await restrictionsIn(reader.journal(selected.backup));
  const settled = new Set([...own.current.map(textOf), ...own.lifted]);
  const lines = new Map<string, ParsedLine>();
  for (const backup of others) {
    const found = await restrictionsIn(withRestrictions(reader, backup));
    const spared = collectionsOfUnknown(own.held, found.known);
    for (const line of found.current) {
      const edit = line.edit && closedInsteadOfDeleted(line.edit, spared);
      // If several backups have a deletion, one that knows the files is enough.
      if (edit === line.edit || !lines.has(textOf(line))) lines.set(textOf(line), { ...line, edit });
    }
    for (const text of found.lifted) settled.add(text);
  }
  const unseen = [...lines].flatMap(([text, line]) => (settled.has(text) ? [] : line));
  const edits = editsOf(unseen);
  const files = await applicableTo(withdrawalsOf(unseen), own, live);
  const trashed = unseen.flatMap(({ entry }) => (entry === undefined ? [] : trashLines(entry, own.held)));
  const grown = await grownIntoTrash(files, own);
  const added = [...restrictedEdits(editsOf(own.current), edits), ...trashed, ...files, ...grown];
  return {
    withdrawals: added.map((line) => `${JSON.stringify(line)}\n`).join(""),
    edits: [...edits, ...grown.filter((line) => "kind" in line)],
    files,
  };
}

async function applicableTo(
  offered: readonly Withdrawal[],
  own: Restrictions,
  live: (() => Readable) | undefined,
): Promise<readonly Withdrawal[]> {
  const targets = live !== undefined && offered.some(isReplacement) ? [own, await restrictionsIn(live())] : [own];
  return applicable(offered, {
    holds: (key) => targets.some(({ held }) => held.has(key)),
    withdrawals: targets.flatMap(({ current }) => withdrawalsOf(current)),
  });
}

/** Another history may have taken down a file that has grown in this one. The owner of a mirror decides about its files. */
async function grownIntoTrash(
  later: readonly Withdrawal[],
  { held, current, versions }: Restrictions,
): Promise<readonly (JournalEntry | Withdrawal | Edit)[]> {
  const byKey = (withdrawals: Iterable<Withdrawal>) => new Map(Array.from(withdrawals, (one) => [keyOf(one), one]));
  const takedowns = byKey(takedownsAmong(later, held).keys());
  const state = { files: held, withdrawals: byKey(withdrawalsOf(current)), edits: versions };
  const grown = await grownFromTakedowns(state, async (file) => takedowns.has(keyOf(file)));
  const mirrors = new Set(mirrorsAmong(editsOf(current)));
  return [...grown].flatMap((key) => {
    const entry = held.get(key);
    if (entry === undefined || mirrors.has(entry.collection) || takedowns.has(key)) return [];
    const { collection, hash } = entry;
    const now = wholeSeconds(new Date());
    return [
      { ...entry, collection: trashOf(collection), receivedAt: now },
      { collection, hash, withdrawnAt: now },
      { ...reviewEdit(entry), editedAt: now },
    ];
  });
}

/** Keeps the bytes of a file that was moved to the trash later, if the backup has them. */
function trashLines(entry: JournalEntry, held: Restrictions["held"]): readonly (JournalEntry | Withdrawal)[] {
  const { collection, hash, receivedAt } = entry;
  // The entry of an earlier deletion would expire too soon.
  if (held.has(keyOf(entry))) return [{ collection, hash, withdrawnAt: receivedAt }, entry];
  return held.has(keyOf({ ...entry, collection: withoutTrash(collection) })) ? [entry] : [];
}

async function restrictionsIn(journal: Readable): Promise<Restrictions> {
  const current = new Map<string, ParsedLine>();
  const lifted = new Set<string>();
  const held = new Map<string, JournalEntry>();
  const versions = new Map<string, Edit>();
  for await (const line of parsedLines(journal, new Set([...RESTRICTING_KINDS, LONGER_VERSION]))) {
    addVersion(versions, line);
    const subject = subjectOf(line);
    if (subject === undefined) continue;
    const before = current.get(subject);
    if (before !== undefined) lifted.add(textOf(before));
    if (line.entry === undefined) held.delete(subject);
    else held.set(subject, line.entry);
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
  return {
    current: lines.filter(isPermanent),
    lifted: [...lifted],
    held,
    versions,
    known: new Set([...held.keys(), ...current.keys()]),
  };
}

function addVersion(versions: Map<string, Edit>, { edit }: ParsedLine): void {
  if (edit?.kind === LONGER_VERSION) versions.set(editKey(edit), edit);
}

function withdrawalsOf(lines: readonly ParsedLine[]): readonly Withdrawal[] {
  return lines.flatMap(({ withdrawal }) => withdrawal ?? []);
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
