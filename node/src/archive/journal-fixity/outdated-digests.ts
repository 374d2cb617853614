/**
 * Drops the digests that an earlier release has made obsolete. A release without digests can cut the journal and continue
 * it differently, as after a promotion or a restore, and the old digests would then look like damage. So the catalog
 * records how far a release with digests has applied the journal. If the catalog has got further, an earlier release has
 * run since.
 */
import type { DatabaseSync } from "node:sqlite";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { truncateDigests } from "../catalog/journal-digests.ts";
import { prepared } from "../storage/database.ts";
import { mismatches, WHOLE_JOURNAL } from "./damaged-lines.ts";

/**
 * The name of that record in the catalog. It includes the catalog's epoch, which changes when a copy of the catalog is
 * prepared for another journal.
 */
const NAME = "'digested_bytes ' || (SELECT value FROM meta WHERE name = 'epoch')";
const NOTE = `INSERT INTO meta VALUES (${NAME}, ?) ON CONFLICT (name) DO UPDATE SET value = excluded.value`;

export function noteDigested(database: DatabaseSync, journalEnd: number): void {
  prepared(database, NOTE).run(String(journalEnd));
}

/** @returns whether a release without digests has applied lines */
export function dropOutdatedDigests(database: DatabaseSync, journal: string): boolean {
  const start = Number(prepared(database, `SELECT value FROM meta WHERE name = ${NAME}`).get()?.["value"] ?? 0);
  if (start >= journalBytes(database)) return false;
  const first = [...mismatches(journal, { ...WHOLE_JOURNAL, start })].find((record) => record !== undefined);
  if (first !== undefined) truncateDigests(journal, first.start);
  return true;
}
