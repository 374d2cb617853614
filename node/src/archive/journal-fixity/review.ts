/** What an administrator sees of a damaged journal, and which lines are appended when they accept it. */
import { createHash } from "node:crypto";
import { lineText } from "../catalog/journal-state.ts";
import { restrictedEdits } from "../edits/merge-edits.ts";
import type { Line } from "./catalog-differences.ts";
import { journalRange } from "./damaged-lines.ts";
import type { Inspection } from "./inspect-journal.ts";

export interface JournalDamage {
  /** A hash of the damage, so that an acceptance applies only to what was reviewed. */
  readonly id: string;
  readonly lineCount: number;
  readonly differenceCount: number;
  readonly lines: readonly { readonly start: number; readonly end: number; readonly text: string }[];
  readonly differences: readonly { readonly journal: string; readonly catalog: string }[];
  /** Whether the catalog has applied the damaged lines, and so still knows their restrictions. */
  readonly hasCatalog: boolean;
}

const LISTED = 100;
const SHOWN_CHARS = 2_000;

/** Makes a line safe to show, because damage can produce any control character. */
const shown = (text: string): string => text.trimEnd().slice(0, SHOWN_CHARS).replace(/\p{C}/gu, "\ufffd");

export function describeDamage(
  journal: string,
  { damaged, differences, appliedBytes }: Inspection,
): JournalDamage | undefined {
  if (damaged.length + differences.length === 0) return undefined;
  const lines = damaged
    .slice(0, LISTED)
    .map(({ start, end }) => ({ start, end, text: shown(journalRange(journal, { start, end }).toString()) }));
  const id = createHash("sha256");
  for (const part of [...lines, ...damaged, ...differences]) id.update(JSON.stringify(part));
  return {
    id: id.digest("hex").slice(0, 12),
    lineCount: damaged.length,
    differenceCount: differences.length,
    lines,
    differences: differences.slice(0, LISTED).map(({ inCatalog, inJournal }) => ({
      journal: inJournal === undefined ? "" : shown(lineText(inJournal)),
      catalog: shown(JSON.stringify(inCatalog)),
    })),
    hasCatalog: appliedBytes >= (damaged.at(-1)?.end ?? 0),
  };
}

/**
 * The lines to append when an administrator accepts the damage. If digests prove that the journal is damaged, the catalog's
 * value applies. Otherwise either may be wrong, and the stricter value applies.
 */
export function restatedLines(
  { damaged, differences }: Pick<Inspection, "damaged" | "differences">,
  editedAt: string,
): readonly Line[] {
  return differences.map(({ inCatalog, inJournal }) => {
    if (!("kind" in inCatalog)) return inCatalog;
    // A removal gets the present time, because the catalog does not record when a value was removed.
    const own = inCatalog.value === null ? { ...inCatalog, author: "", editedAt } : inCatalog;
    if (damaged.length > 0 || inJournal?.edit === undefined) return own;
    return restrictedEdits([own], [inJournal.edit])[0] ?? own;
  });
}
