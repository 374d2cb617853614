/**
 * Stops the reading of locations whose source was removed, or is no longer allowed. Their files stay in the catalog, so
 * that a source of the same name serves them again at once.
 */
import type { InPlaceFiles } from "../../../../archive/locations/in-place/in-place-files.ts";
import type { Site } from "../../../../archive/locations/in-place/place.ts";
import { prepared } from "../../../../archive/storage/database.ts";

type Files = Pick<InPlaceFiles, "exists" | "database">;

/** @param reasonOf - why a source may not be read; `undefined` if it may */
export function retireSources(files: Files, reasonOf: (name: string, site: Site) => string | undefined): void {
  if (!files.exists) return;
  for (const { name, site } of prepared(files.database, "SELECT name, site FROM sources WHERE closed IS NULL").all()) {
    const reason = reasonOf(String(name), JSON.parse(String(site)) as Site);
    if (reason === undefined) continue;
    prepared(files.database, "UPDATE sources SET closed = :reason WHERE name = :name").run({
      name: String(name),
      reason,
    });
  }
}

/** For the status of the node. */
export function retiredNotes(files: Files): readonly string[] {
  if (!files.exists) return [];
  const retired = `SELECT name, closed, files FROM sources JOIN totals ON source = id
    WHERE closed IS NOT NULL AND kind = 'indexed' AND files > 0`;
  return prepared(files.database, retired)
    .all()
    .map(
      ({ name, closed, files }) =>
        `source ${String(name)} ${String(closed)}, so its ${Number(files)} files are not served: restore the source, or withdraw them`,
    );
}
