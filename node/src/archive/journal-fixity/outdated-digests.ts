/**
 * Removes digests (hashes of journal lines) that became wrong while the node ran an earlier release, which keeps no digests.
 * Such a release can cut the journal and continue it differently, as after a promotion or a restore, and the new lines would
 * then look damaged. To detect this, a release with digests notes in the catalog up to which offset it has applied the journal.
 * If the catalog has applied more than that, an earlier release has run since.
 */
import type { DatabaseSync } from "node:sqlite";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { truncateDigests } from "../catalog/journal-digests.ts";
import { prepared } from "../storage/database.ts";
import { mismatches, WHOLE_JOURNAL } from "./damaged-lines.ts";

/**
 * An SQL expression for the name of the row in `meta` that says up to which offset a release with line digests has applied the
 * journal. The name includes the catalog's epoch, a random id that changes when a copy of the catalog is prepared for another
 * journal. So an offset in the former journal is not used for the new one.
 */
const NAME = "'digested_bytes ' || (SELECT value FROM meta WHERE name = 'epoch')";
const NOTE = `INSERT INTO meta VALUES (${NAME}, ?) ON CONFLICT (name) DO UPDATE SET value = excluded.value`;

export function noteDigested(database: DatabaseSync, journalEnd: number): void {
  prepared(database, NOTE).run(String(journalEnd));
}

/**
 * If an earlier release, which keeps no digests (hashes of journal lines), has applied lines to the catalog, finds the first of
 * those lines that does not match its digest. Removes the digests from that line on.
 *
 * @returns whether such a release has applied lines
 */
export function dropOutdatedDigests(database: DatabaseSync, journal: string): boolean {
  const start = Number(prepared(database, `SELECT value FROM meta WHERE name = ${NAME}`).get()?.["value"] ?? 0);
  if (start >= journalBytes(database)) return false;
  const first = [...mismatches(journal, { ...WHOLE_JOURNAL, start })].find((record) => record !== undefined);
  if (first !== undefined) truncateDigests(journal, first.start);
  return true;
}
