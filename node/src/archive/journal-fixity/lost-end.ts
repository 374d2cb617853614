/**
 * Before a rebuild, appends the restrictions that only the catalog has to a journal that has lost its end. Otherwise a
 * token whose revocation was among the lost lines, for example, would be valid again.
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
    // The restrictions go into the journal now, because the rebuild takes only stored files from the old catalog, and a
    // node may start after an interrupted rebuild.
    const differences = catalogDifferences(catalog, file, kinds);
    const withdrawn = new Set(
      differences.flatMap(({ inCatalog }) => ("withdrawnAt" in inCatalog ? inCatalog.hash : [])),
    );
    // The lines that add these files come first, so that a withdrawal does not erase a file that is also in the trash or in
    // another collection.
    const kept = unlistedFiles(catalog, file).filter(({ hash }) => withdrawn.has(hash));
    return [...kept, ...restatedLines({ damaged: [], differences }, editedAt)];
  });
  if (lines === undefined) return;
  const writer = opened.adopt(new Journal(journal, { keepsDigests: true }), (one) => one.close());
  writer.appendLines(Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join("")));
}
