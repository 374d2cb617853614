/**
 * Decides whether one journal continues another: whether it knows all its files, withdrawals and blocks. Journals are compared
 * by content, because a restore or a promotion adds the same files with other lines.
 */
import type { Readable } from "node:stream";
import type { Edit } from "../../archive/catalog/journal.ts";
import { editKey, finalState, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { editStateOf } from "../../archive/edits/edit-states.ts";
import { withoutFreeing } from "../../archive/withdrawals/freed-copies.ts";

/** All files and withdrawals that a journal ever had. */
export type KnownFacts = ReadonlySet<string>;

const isFact = ({ kind, value }: Edit): boolean => editStateOf(kind)?.mustContinue?.(value) === true;

export const withdrawalFact = (key: string): string => `withdrawn ${key}`;

export async function knownFacts(journal: Readable): Promise<KnownFacts> {
  const facts = new Set<string>();
  for await (const { entry, withdrawal, edit } of parsedLines(journal)) {
    if (entry !== undefined) facts.add(keyOf(entry));
    if (withdrawal !== undefined) facts.add(keyOf(withdrawal)).add(withdrawalFact(keyOf(withdrawal)));
    if (edit !== undefined && isFact(edit)) facts.add(editKey(edit));
  }
  return facts;
}

/** The files and withdrawals that are in effect at the end of a journal. */
export async function finalFacts(journal: Readable): Promise<readonly string[]> {
  const { files, withdrawals, edits } = withoutFreeing(await finalState(journal));
  const values = [...edits.values()].filter((edit) => isFact(edit) && edit.value !== null);
  return [...files.keys(), ...[...withdrawals.keys()].map(withdrawalFact), ...values.map(editKey)];
}

export function continues(known: KnownFacts, earlier: readonly string[]): boolean {
  return earlier.every((fact) => known.has(fact));
}
