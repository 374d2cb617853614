/**
 * Merges a selected backup with the restrictions of the archive's other backups, so that restoring it publishes nothing
 * that was withdrawn later, and trusts nobody who was removed.
 */

import type { Readable } from "node:stream";
import type { Edit } from "../../archive/catalog/journal.ts";
import { RESTRICTING_KINDS, restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { encodeEvents } from "../../archive/history/encode.ts";
import type { FileName } from "../../archive/history/file-state.ts";
import { type History, historyOf, mergeHistory, onlyRestrictions } from "../../archive/history/merge.ts";
import { eventsFor, marksFor, removalsFor, withoutOtherVersions } from "../../archive/history/merge-difference.ts";
import {
  type JournalHistory,
  journalHistory,
  readJournal,
  withdrawnSubjects,
} from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { closedIfDisputed, standingValues } from "../../archive/history/merge-values.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { type BackupReader, withRestrictions } from "./backup-reader.ts";
import { hasRestrictions, type StoredBackup } from "./bucket-layout.ts";
import { leftOutOf } from "./left-out.ts";
import type { SelectedBackup } from "./select-backup.ts";

export interface LaterRestrictions {
  /** Journal lines to follow those of the backup. They withdraw files, also into the trash, and what its values show or allow. */
  readonly withdrawals: string;
  /** The latest values that the backup has not seen, of the kinds that can restrict. They may be stricter or not. */
  readonly edits: readonly Edit[];
  /** Those that the other backups have withdrawn. */
  readonly files: readonly FileName[];
  /** The files of the backup that are no longer in their collections. */
  readonly removed: readonly FileName[];
  /** The values of the backup, and its files after these lines. */
  readonly restored: JournalHistory;
  readonly merged: History;
  /** Those that `merged` covers. */
  readonly subjects: ReadonlySet<string>;
  readonly report: ReturnType<typeof leftOutOf>;
}

/** The backups that may know something that the selected one does not, oldest first. */
export function laterBackups({ backup, history: { backups, heads } }: SelectedBackup): readonly StoredBackup[] {
  return backups.filter((one) => one !== backup && (one.at > backup.at || heads.includes(one)));
}

/** The selected backup with its added restrictions, and the later ones with theirs. */
export function laterHistories(reader: BackupReader, selected: SelectedBackup): readonly (() => Readable)[] {
  const backups = [...[selected.backup].filter(hasRestrictions), ...laterBackups(selected)];
  return backups.flatMap(branchesOf).map((backup) => () => withRestrictions(reader, backup));
}

/** @param kinds - of further values to read from the selected backup */
export async function laterRestrictions(
  reader: BackupReader,
  selected: SelectedBackup,
  kinds: Iterable<string> = [],
): Promise<LaterRestrictions> {
  const others = laterHistories(reader, selected);
  const replaced = new Set<string>();
  const own = await readNotingReplaced(reader.journal(selected.backup), replaced, kinds);
  const offered = new Map<string, Edit>();
  let later = historyOf([]);
  const subjects = withdrawnSubjects(own);
  for (const history of others) {
    const other = await readNotingReplaced(history(), replaced);
    for (const key of withdrawnSubjects(other)) subjects.add(key);
    later = mergeHistory(later, other.history(subjects));
    for (const edit of other.values.filter(mayRestrict)) offered.set(JSON.stringify(edit), edit);
  }
  for (const edit of own.values.filter(mayRestrict)) offered.delete(JSON.stringify(edit));
  // Only the selected backup knows which of its versions it has kept on purpose.
  const merged = mergeHistory(own.history(subjects), { ...onlyRestrictions(later), versions: new Map() });
  const outcomes = outcomesOf(merged);
  const removals = others.length === 0 ? [] : removalsFor(own, outcomes);
  const now = wholeSeconds(new Date());
  const edits = [
    ...standingValues(merged, [...offered.values()], (edit) => !replaced.has(JSON.stringify(edit))),
    ...removals.flatMap((removal) => marksFor(removal, now)),
  ].map((edit) => closedIfDisputed(edit, outcomes));
  const lines = [
    ...restrictedEdits(own.values, edits),
    ...removals.flatMap((removal) => encodeEvents(eventsFor(removal, own, now), removal.before)),
  ];
  const removed = removals.filter(({ before }) => before.isHeld);
  return {
    report: leftOutOf(outcomes, removed, others.length === 0 ? [] : own.copies()),
    withdrawals: lines.map((line) => `${JSON.stringify(line)}\n`).join(""),
    edits,
    files: withoutOtherVersions(removals).map(({ collection, hash }) => ({ collection, hash })),
    removed,
    restored: journalHistory(
      [...own.events, ...removals.flatMap((removal) => eventsFor(removal, own, now))],
      own.values,
    ),
    merged,
    subjects,
  };
}

/** The added restrictions of a backup. An empty line separates those of different node ids. */
export async function separatedRestrictions(reader: BackupReader, backup: StoredBackup): Promise<string> {
  return (await Promise.all(branchesOf(backup).map(reader.restrictions))).join("\n");
}

/** An archive may go on beside a copy of it, so the lines of one must not end the restrictions of the other. */
export function branchesOf(backup: StoredBackup): readonly StoredBackup[] {
  if (backup.restrictions === undefined || backup.successor === undefined) return [backup];
  return [
    { ...backup, successor: undefined },
    { ...backup, restrictions: undefined },
  ];
}

const mayRestrict = ({ kind }: Edit): boolean => RESTRICTING_KINDS.has(kind);

/** @param replaced - gets the JSON of the values that the journal has replaced, and so changed on purpose */
async function readNotingReplaced(
  journal: Readable,
  replaced: Set<string>,
  kinds: Iterable<string> = [],
): Promise<JournalHistory> {
  const earlier = new Set<string>();
  const onReplaced = (edit: Edit) => mayRestrict(edit) && earlier.add(JSON.stringify(edit));
  const read = await readJournal(journal, { kinds: [...RESTRICTING_KINDS, ...kinds], onReplaced });
  // A restore or a promotion can repeat a value that was replaced.
  for (const edit of read.values.filter(mayRestrict)) earlier.delete(JSON.stringify(edit));
  for (const text of earlier) replaced.add(text);
  return read;
}
