/**
 * Builds the report that an administrator sees of a damaged journal. Also decides which lines are recovered from the catalog if
 * the administrator accepts the damage, that is, chooses to go on without a repair.
 */
import { createHash } from "node:crypto";
import { lineText } from "../catalog/journal-state.ts";
import { restrictedEdits } from "../edits/merge-edits.ts";
import type { Line } from "./catalog-differences.ts";
import { journalRange } from "./damaged-lines.ts";
import type { Inspection } from "./inspect-journal.ts";

export interface JournalDamage {
  /**
   * A hash of the reported damage. An administrator must give it to go on without a repair, so that this decision cannot apply
   * to further damage that they have not seen.
   */
  readonly id: string;
  readonly lineCount: number;
  readonly differenceCount: number;
  readonly lines: readonly { readonly start: number; readonly end: number; readonly text: string }[];
  readonly differences: readonly { readonly journal: string; readonly catalog: string }[];
  /** Whether the catalog has applied the damaged lines, and so still knows the withdrawals and access restrictions in them. */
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
 * Returns one line to append to the journal for each difference between journal and catalog. If some lines do not match their
 * digests (hashes), the journal is known to be damaged, and the catalog's value is used. Otherwise either may be wrong, so two
 * values of a setting are merged to the one that restricts access more. For a file, the catalog always decides.
 */
export function restatedLines(
  { damaged, differences }: Pick<Inspection, "damaged" | "differences">,
  editedAt: string,
): readonly Line[] {
  return differences.map(({ inCatalog, inJournal }) => {
    if (!("kind" in inCatalog)) return inCatalog;
    // If the catalog has no value for the setting, the new line removes the setting. That line gets the present time, because
    // the catalog does not record when a value was removed.
    const own = inCatalog.value === null ? { ...inCatalog, author: "", editedAt } : inCatalog;
    if (damaged.length > 0 || inJournal?.edit === undefined) return own;
    return restrictedEdits([own], [inJournal.edit])[0] ?? own;
  });
}
