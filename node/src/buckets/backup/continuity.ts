/**
 * Decides whether one journal continues another: whether it knows all its files, withdrawals and blocks. Journals are compared
 * by content, because a restore or a promotion adds the same files with other lines.
 */

import type { Readable } from "node:stream";
import type { Edit } from "../../archive/catalog/journal.ts";
import { editKey } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { editStateOf, kindsWhere } from "../../archive/edits/edit-states.ts";
import { decodedLines } from "../../archive/history/decode.ts";
import type { FileEvent } from "../../archive/history/file-state.ts";
import { isFileEvent } from "../../archive/history/merge.ts";
import { type JournalHistory, readJournal } from "../../archive/history/merge-journal.ts";
import { type BackupReader, withRestrictions } from "./backup-reader.ts";
import { hasRestrictions, type StoredBackup } from "./bucket-layout.ts";

/** All files and withdrawals that a journal ever had. */
export type KnownFacts = ReadonlySet<string>;

/** The kinds of values on which facts depend. */
const KINDS = kindsWhere(({ mustContinue }) => mustContinue !== undefined);

const isFact = ({ kind, value }: Edit): boolean => editStateOf(kind)?.mustContinue?.(value) === true;

const withdrawalFact = (file: FileEvent): string => `withdrawn ${keyOf(file)}`;

export async function knownFacts(journal: Readable): Promise<KnownFacts> {
  const facts = new Set<string>();
  for await (const { event, edit } of decodedLines(journal, KINDS)) {
    if (edit !== undefined && isFact(edit)) facts.add(editKey(edit));
    if (event === undefined) continue;
    if (!leavesBytesInTrash(event)) facts.add(keyOf(event));
    if (event.type === "withdrawn" && event.cause !== "replaced") facts.add(withdrawalFact(event));
  }
  return facts;
}

/** A journal that has only such a withdrawal still lacks the file. */
function leavesBytesInTrash(event: FileEvent): boolean {
  return event.type === "withdrawn" && event.by === "archive" && ["trashed", "quarantined"].includes(event.cause);
}

/** The files of a backup, and the withdrawals and blocks that are in effect at its end or were added to it. */
export async function finalFacts(reader: BackupReader, backup: StoredBackup): Promise<readonly string[]> {
  const journal = await readJournal(reader.journal(backup), { kinds: KINDS });
  const facts = [...journal.copies().map(keyOf), ...restrictionFacts(journal)];
  if (!hasRestrictions(backup)) return facts;
  // Not the files that these lines name: the backup may lack their bytes.
  return [...facts, ...restrictionFacts(await readJournal(withRestrictions(reader, backup), { kinds: KINDS }))];
}

function restrictionFacts({ events, values, stateOf }: JournalHistory): readonly string[] {
  const hides = (event: FileEvent) =>
    event.type === "withdrawn" && !stateOf(event).isShown && stateOf(event).cause !== "replaced";
  const blocks = values.filter((edit) => isFact(edit) && edit.value !== null);
  return [...events.filter(isFileEvent).filter(hides).map(withdrawalFact), ...blocks.map(editKey)];
}

export function continues(known: KnownFacts, earlier: readonly string[]): boolean {
  return earlier.every((fact) => known.has(fact));
}
