/**
 * Turns a copy of a catalog into a cache for another journal, which may be older, newer or diverged. Only what was read
 * from that journal's files stays. The next start applies the whole journal, so it alone decides what is shown.
 */
import type { DatabaseSync } from "node:sqlite";
import { dropHistory } from "../history/history-table.ts";
import { prepared } from "../storage/database.ts";
import type { JournalLine } from "./journal.ts";
import { deleteBlob, NO_COLLECTION, recordWithdrawal } from "./withdrawal.ts";

export interface RewoundCatalog {
  /** A new one, because the lost catalog may have given the next sequence numbers to other files. */
  readonly epoch: string;
  /** Hashes of the files that the copy knew as taken down or quarantined. */
  readonly withdrawn: readonly string[];
}

const NO_FILE = { collection: "", hash: "0".repeat(64), withdrawnAt: "1970-01-01T00:00:00Z" };
const OF_ENTRY = `SELECT sequence FROM blobs WHERE hash = :hash AND received_at = :receivedAt AND reason IS NULL
  AND collection = (SELECT id FROM collections WHERE name = :collection)`;
const WITHDRAWN = `SELECT DISTINCT hash FROM file_history
  WHERE memory ->> '$.withdrawal.cause' IN ('takedown', 'quarantined')`;
const NEW_EPOCH = "UPDATE meta SET value = lower(hex(randomblob(16))) WHERE name = 'epoch' RETURNING value";

/** Call it in a transaction. @param missing - hashes of the files whose bytes are gone */
export function rewindCatalog(
  database: DatabaseSync,
  lines: Iterable<JournalLine>,
  missing: ReadonlySet<string>,
): RewoundCatalog {
  const column = (sql: string) => Array.from(prepared(database, sql).iterate(), (row) => Object.values(row)[0]);
  const withdrawn = column(WITHDRAWN).map(String);
  const unwanted = new Set(column("SELECT sequence FROM blobs").map(Number));
  for (const { entry } of lines) {
    if (entry === undefined || missing.has(entry.hash)) continue;
    const { collection, hash, receivedAt } = entry;
    unwanted.delete(Number(prepared(database, OF_ENTRY).get({ collection, hash, receivedAt })?.["sequence"]));
  }
  for (const blob of unwanted) deleteBlob(database, blob, recordWithdrawal(database, NO_COLLECTION, NO_FILE, blob));
  database.exec(`UPDATE withdrawn SET collection = ${NO_COLLECTION}, hash = '${NO_FILE.hash}';
    DELETE FROM withdrawn_captures; DELETE FROM edits; UPDATE meta SET value = '0' WHERE name = 'journal_bytes'`);
  dropHistory(database);
  return { epoch: String(column(NEW_EPOCH)[0]), withdrawn };
}
