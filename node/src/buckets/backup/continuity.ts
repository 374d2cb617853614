/**
 * Decides whether one journal continues another: whether it knows all its files, withdrawals and blocks. Journals are compared
 * by content, because a restore or a promotion adds the same files with other lines.
 */

import type { Readable } from "node:stream";
import type { Edit, JournalEntry } from "../../archive/catalog/journal.ts";
import { editKey, finalState, type JournalState, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { editStateOf, kindsWhere } from "../../archive/edits/edit-states.ts";
import { withoutTrash } from "../../archive/trash/trashed-files.ts";
import { withoutFreeing } from "../../archive/withdrawals/freed-copies.ts";
import { FREED_COPY } from "../../archive/withdrawals/freed-copy-edit.ts";
import { isReplacement } from "../../archive/withdrawals/replacements.ts";
import { type BackupReader, withRestrictions } from "./backup-reader.ts";
import type { StoredBackup } from "./bucket-layout.ts";

/** All files and withdrawals that a journal ever had. */
export type KnownFacts = ReadonlySet<string>;

/** The kinds of values on which facts depend. */
const KINDS = kindsWhere(({ kind, mustContinue }) => mustContinue !== undefined || kind === FREED_COPY);

const isFact = ({ kind, value }: Edit): boolean => editStateOf(kind)?.mustContinue?.(value) === true;

export const withdrawalFact = (key: string): string => `withdrawn ${key}`;

export const replacementFact = (key: string): string => `replaced ${key}`;

export async function knownFacts(journal: Readable): Promise<KnownFacts> {
  const facts = new Set<string>();
  for await (const { entry, withdrawal, edit } of parsedLines(journal, KINDS)) {
    if (entry !== undefined) facts.add(keyOf(entry));
    if (withdrawal !== undefined) {
      const key = keyOf(withdrawal);
      facts.add(key).add(isReplacement(withdrawal) ? replacementFact(key) : withdrawalFact(key));
    }
    if (edit !== undefined && isFact(edit)) facts.add(editKey(edit));
  }
  return facts;
}

/** The files of a backup, and the withdrawals and blocks that are in effect at its end or were added to it. */
export async function finalFacts(reader: BackupReader, backup: StoredBackup): Promise<readonly string[]> {
  const state = await finalState(reader.journal(backup), KINDS);
  const facts = [...state.files.keys(), ...restrictionFacts(state)];
  if (backup.restrictions === undefined) return facts;
  // Not the files that these lines name: the backup may lack their bytes.
  return [...facts, ...restrictionFacts(await finalState(withRestrictions(reader, backup), KINDS))];
}

function restrictionFacts(state: JournalState): readonly string[] {
  const { withdrawals, edits } = withoutFreeing(state);
  const values = [...edits.values()].filter((edit) => isFact(edit) && edit.value !== null);
  const takedowns = [...withdrawals.values()].filter((withdrawal) => !isReplacement(withdrawal));
  return [...takedowns.map(keyOf).map(withdrawalFact), ...values.map(editKey)];
}

/** The collections of those files that a journal never had. Whoever deleted one there did not mean these files. */
export function collectionsOfUnknown(files: ReadonlyMap<string, JournalEntry>, known: KnownFacts): ReadonlySet<string> {
  return new Set([...files].flatMap(([key, { collection }]) => (known.has(key) ? [] : withoutTrash(collection))));
}

export function continues(known: KnownFacts, earlier: readonly string[]): boolean {
  return earlier.every((fact) => known.has(fact));
}
