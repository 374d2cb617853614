/** What an administrator sees of a damaged journal, and which lines are appended when they accept it. */
import { createHash } from "node:crypto";
import { lineText } from "../catalog/journal-state.ts";
import { restrictedEdits } from "../edits/merge-edits.ts";
import type { Line } from "./catalog-differences.ts";
import { journalRange } from "./damaged-lines.ts";
import type { Inspection } from "./inspect-journal.ts";

export interface JournalDamage {
  /** Changes with what there is to review. */
  readonly id: string;
  readonly lineCount: number;
  readonly differenceCount: number;
  readonly lines: readonly { readonly start: number; readonly end: number; readonly text: string }[];
  readonly differences: readonly { readonly journal: string; readonly catalog: string }[];
  /** Whether the catalog knows what the lines have restricted. */
  readonly hasCatalog: boolean;
}

const LISTED = 100;
const SHOWN_CHARS = 2_000;

/** Damage can produce any control character. */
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

/** Where digests prove damage, the catalog is right. Otherwise either may be wrong, and the stricter value applies. */
export function restatedLines(
  { damaged, differences }: Pick<Inspection, "damaged" | "differences">,
  editedAt: string,
): readonly Line[] {
  return differences.map(({ inCatalog, inJournal }) => {
    if (!("kind" in inCatalog)) return inCatalog;
    // The catalog does not know when a value was removed.
    const own = inCatalog.value === null ? { ...inCatalog, author: "", editedAt } : inCatalog;
    if (damaged.length > 0 || inJournal?.edit === undefined) return own;
    return restrictedEdits([own], [inJournal.edit])[0] ?? own;
  });
}
