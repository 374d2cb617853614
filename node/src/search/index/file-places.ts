/**
 * Gives each file a place: the number by which results from OpenSearch are ordered by the arrival of their files (see
 * `first-file.ts`). Normally that is the file's sequence number in the catalog. But a promoted replica numbers its files
 * differently, and takes over the ledger (the primary's database of what OpenSearch holds) without rewriting the documents
 * in OpenSearch. So the files that the ledger knows keep their places, and all others come after them.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";

export const FILE_PLACES = "CREATE TABLE IF NOT EXISTS file_places(blob INTEGER PRIMARY KEY, place INTEGER NOT NULL)";
const OFFSET = "coalesce((SELECT value + 0 FROM meta WHERE key = 'file_offset'), 0)";

/**
 * Returns the number that stands for a file's order of arrival in OpenSearch. Unlike the sequence number, it stays the same
 * when a replica becomes the primary.
 *
 * @param blob - the file's sequence number. For 0, which means no file, the result is 0
 */
export function placeOfFile(database: DatabaseSync, blob: number): number {
  if (blob === 0) return 0;
  const sql = `SELECT coalesce((SELECT place FROM file_places WHERE blob = ?1), ?1 + ${OFFSET}) AS place`;
  return Number(prepared(database, sql).get(blob)?.["place"]);
}

/**
 * Stores the number by which OpenSearch now orders each file (its place), so that it stays the same when the files get other
 * sequence numbers. Call this before the columns named `blob` are renumbered.
 *
 * @param kept - an SQL query for the sequence numbers of the files that stay in the database, in a column named `blob`
 */
export function keepFilePlaces(database: DatabaseSync, kept: string): void {
  database.exec(`${FILE_PLACES};
    DELETE FROM file_places WHERE blob NOT IN (${kept});
    INSERT OR IGNORE INTO file_places SELECT blob, blob + ${OFFSET} FROM (${kept});
    INSERT OR REPLACE INTO meta SELECT 'file_offset', coalesce(max(place), 0) FROM file_places`);
}
