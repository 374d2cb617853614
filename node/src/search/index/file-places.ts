/**
 * Gives each file a place: the number by which OpenSearch orders files (see `first-file.ts`). Normally that is its sequence
 * number. When a ledger moves to another member, which numbers its files differently, the exported documents are not
 * rewritten. So the known files keep their places, and all others come after them.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";

export const FILE_PLACES = "CREATE TABLE IF NOT EXISTS file_places(blob INTEGER PRIMARY KEY, place INTEGER NOT NULL)";
const OFFSET = "coalesce((SELECT value + 0 FROM meta WHERE key = 'file_offset'), 0)";

/** @param blob - the file's sequence number. 0 stands for no file, and has the place 0 */
export function placeOfFile(database: DatabaseSync, blob: number): number {
  if (blob === 0) return 0;
  const sql = `SELECT coalesce((SELECT place FROM file_places WHERE blob = ?1), ?1 + ${OFFSET}) AS place`;
  return Number(prepared(database, sql).get(blob)?.["place"]);
}

/**
 * Stores the present places of the files. Call this before the columns named `blob` are renumbered.
 *
 * @param kept - SQL that selects the files which stay, as `blob`
 */
export function keepFilePlaces(database: DatabaseSync, kept: string): void {
  database.exec(`${FILE_PLACES};
    DELETE FROM file_places WHERE blob NOT IN (${kept});
    INSERT OR IGNORE INTO file_places SELECT blob, blob + ${OFFSET} FROM (${kept});
    INSERT OR REPLACE INTO meta SELECT 'file_offset', coalesce(max(place), 0) FROM file_places`);
}
