/**
 * Runs before a rebuild, for a journal whose last lines are lost although the catalog has applied them. Takes the withdrawals
 * and access restrictions that only the catalog still has, and appends them to the journal. Otherwise a token whose revocation
 * was among the lost lines, for example, would be valid again.
 */
import { closeSync, fstatSync, openSync } from "node:fs";
import { Journal } from "../catalog/journal.ts";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { catalogDifferences, unlistedFiles } from "./catalog-differences.ts";
import { type InspectionInput, lacksValues, withCatalog } from "./inspect-journal.ts";
import { restatedLines } from "./review.ts";

export function restateLostEnd({ journal, database, kinds }: InspectionInput, editedAt: string): void {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(journal, "r"), closeSync);
  const lines = withCatalog(database, (catalog) => {
    if (lacksValues(catalog) || journalBytes(catalog) <= fstatSync(file).size) return undefined;
    // The withdrawals and access restrictions are written to the journal before the rebuild begins. The rebuild does not take
    // withdrawals from the old catalog, and if it is interrupted, the node may start with only what the journal says.
    const differences = catalogDifferences(catalog, file, kinds);
    const withdrawn = new Set(
      differences.flatMap(({ inCatalog }) => ("withdrawnAt" in inCatalog ? inCatalog.hash : [])),
    );
    // A file that the lost lines withdrew from one collection may still be in the trash or in another collection, and the line
    // that added it there may be lost too. Write such lines again, before the withdrawals. Otherwise applying a withdrawal
    // would find no other use of the file, and erase its bytes.
    const kept = unlistedFiles(catalog, file).filter(({ hash }) => withdrawn.has(hash));
    return [...kept, ...restatedLines({ damaged: [], differences }, editedAt)];
  });
  if (lines === undefined) return;
  const writer = opened.adopt(new Journal(journal, { keepsDigests: true }), (one) => one.close());
  writer.appendLines(Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join("")));
}
