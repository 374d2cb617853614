/**
 * Decides whether one journal continues another: whether it knows all its files and withdrawals. Journals are compared
 * by content, because a restore or a promotion adds the same files with other lines.
 */
import type { Readable } from "node:stream";
import { finalState, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { withoutFreeing } from "../../archive/withdrawals/freed-copies.ts";

/** All files and withdrawals that a journal ever had. */
export type KnownFacts = ReadonlySet<string>;

export const PAGE_WITHDRAWAL = "withdrawn-page";

export const withdrawalFact = (key: string): string => `withdrawn ${key}`;
const pageFact = (key: string): string => `page ${key}`;

export async function knownFacts(journal: Readable): Promise<KnownFacts> {
  const facts = new Set<string>();
  for await (const { entry, withdrawal, edit } of parsedLines(journal)) {
    if (entry !== undefined) facts.add(keyOf(entry));
    if (withdrawal !== undefined) facts.add(keyOf(withdrawal)).add(withdrawalFact(keyOf(withdrawal)));
    if (edit?.kind === PAGE_WITHDRAWAL) facts.add(pageFact(edit.key));
  }
  return facts;
}

/** The files and withdrawals that are in effect at the end of a journal. */
export async function finalFacts(journal: Readable): Promise<readonly string[]> {
  const { files, withdrawals, edits } = withoutFreeing(await finalState(journal));
  const pages = [...edits.values()].filter(({ kind, value }) => kind === PAGE_WITHDRAWAL && value !== null);
  return [...files.keys(), ...[...withdrawals.keys()].map(withdrawalFact), ...pages.map(({ key }) => pageFact(key))];
}

export function continues(known: KnownFacts, earlier: readonly string[]): boolean {
  return earlier.every((fact) => known.has(fact));
}
