/** Finds journal lines whose file a later line withdraws. These files need not be read, and may no longer exist. */
import type { JournalEntry, JournalLine } from "./journal.ts";

export interface SupersededLines {
  readonly has: (line: JournalLine) => boolean;
}

/** Keeps one number for each file that was withdrawn. */
export function supersededLines(lines: Iterable<JournalLine>): SupersededLines {
  const withdrawnAt = new Map<string, number>();
  for (const { withdrawal, end } of lines) if (withdrawal !== undefined) withdrawnAt.set(keyOf(withdrawal), end);
  return { has: ({ entry, end }) => entry !== undefined && end < (withdrawnAt.get(keyOf(entry)) ?? 0) };
}

/** The same for all lines about a file of a collection. */
export function keyOf({ collection, hash }: Pick<JournalEntry, "collection" | "hash">): string {
  return `${hash} ${collection}`;
}
