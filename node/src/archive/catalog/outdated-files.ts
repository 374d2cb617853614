/**
 * Marks the files that are read again, because an earlier program has indexed their addresses without a scheme, or has taken
 * such records of an ARC file for damage. `blobs.outdated` is `NULL` for a file that such a program has added since the last start.
 */
import type { DatabaseSync } from "node:sqlite";
import { lacksScheme } from "../../model/captures/target-uri.ts";

/** Not a migration, which would prevent a rollback. */
export const OUTDATED_FILES = `ALTER TABLE blobs ADD COLUMN outdated INTEGER;
  CREATE INDEX blobs_outdated ON blobs (sequence) WHERE outdated IS NOT 0`;

const MARK = `UPDATE blobs INDEXED BY blobs_outdated SET outdated = (format = 'arc' AND damaged_ranges > 0)
  OR EXISTS (SELECT 1 FROM captures NOT INDEXED
  WHERE id BETWEEN blobs.first_id AND blobs.last_id AND url NOT LIKE 'http://%' AND url NOT LIKE 'https://%' AND lacks_scheme(url))
  WHERE outdated IS NOT 0 AND outdated IS NULL`;

/** Call it in a transaction, after `addLookups`. */
export function markOutdatedFiles(database: DatabaseSync): void {
  database.function("lacks_scheme", (url) => Number(lacksScheme(String(url))));
  database.exec(MARK);
}
