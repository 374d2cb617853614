/**
 * Tables and indexes that spare frequent queries a pass over all files. A catalog of format 11 may have any of them, and triggers
 * keep them correct if an earlier program has written it since. A new table is a migration in `schema.ts`.
 *
 * None is created with an entry for each capture, because SQLite would sort all of those in memory.
 */

import type { DatabaseSync } from "node:sqlite";
import { ATTACHMENTS, CONVERSIONS, UNREAD_FILES } from "./attachments.ts";
import { CAPTURE_BLOCKS } from "./blocks/block-table.ts";
import { FILE_COPIES } from "./file-copies.ts";
import { OUTDATED_FILES } from "./outdated-files.ts";
import { BY_SOURCE } from "./policy-copies.ts";
import { RECORD_IDS, SETTLED } from "./record-ids.ts";
import { TAKEDOWN_INDEX } from "./takedown-index.ts";

const addToTotals = (row: "new" | "old", sign: "+" | "-"): string =>
  `INSERT INTO collection_totals
     VALUES (${row}.collection, ${sign}1, ${sign}${row}.captures, ${sign}coalesce(${row}.notes, 0), ${sign}${row}.size)
   ON CONFLICT DO UPDATE SET files = files + excluded.files, captures = captures + excluded.captures,
     notes = notes + excluded.notes, bytes = bytes + excluded.bytes;`;

const WIDEN = `ON CONFLICT DO UPDATE SET first_key = min(first_key, excluded.first_key), last_key = max(last_key, excluded.last_key)`;

/** By the name of the table or index whose presence shows that the statements have run. */
const ADDITIONS = {
  collection_totals: `CREATE TABLE collection_totals (collection INTEGER PRIMARY KEY, files INTEGER NOT NULL,
      captures INTEGER NOT NULL, notes INTEGER NOT NULL, bytes INTEGER NOT NULL);
    INSERT INTO collection_totals
      SELECT collection, count(*), sum(captures), coalesce(sum(notes), 0), sum(size) FROM blobs GROUP BY collection;
    CREATE TRIGGER totals_of_added AFTER INSERT ON blobs BEGIN ${addToTotals("new", "+")} END;
    CREATE TRIGGER totals_of_deleted AFTER DELETE ON blobs BEGIN ${addToTotals("old", "-")} END;
    CREATE TRIGGER totals_of_changed AFTER UPDATE OF collection, captures, notes, size ON blobs
      BEGIN ${addToTotals("old", "-")} ${addToTotals("new", "+")} END;
    CREATE INDEX blobs_by_first_time ON blobs (collection, first_time) WHERE first_time IS NOT NULL;
    CREATE INDEX blobs_by_last_time ON blobs (collection, last_time) WHERE last_time IS NOT NULL;
    CREATE INDEX blobs_by_size ON blobs (size, collection);
    CREATE INDEX blobs_failed ON blobs (sequence) WHERE reason IS NOT NULL`,
  // One row for each withdrawal whose captures are known.
  withdrawn_keys: `CREATE TABLE withdrawn_keys (withdrawal INTEGER PRIMARY KEY, first_key TEXT NOT NULL, last_key TEXT NOT NULL);
    INSERT INTO withdrawn_keys SELECT withdrawal, urlkey, urlkey FROM withdrawn_captures WHERE true ${WIDEN};
    CREATE TRIGGER keys_of_added AFTER INSERT ON withdrawn_captures
      BEGIN INSERT INTO withdrawn_keys VALUES (new.withdrawal, new.urlkey, new.urlkey) ${WIDEN}; END;
    CREATE TRIGGER keys_of_rewound AFTER UPDATE OF collection ON withdrawn
      BEGIN DELETE FROM withdrawn_keys WHERE withdrawal = old.sequence; END`,
  replaced_by_hash: `CREATE INDEX replaced_by_hash ON former_files (hash) WHERE successor IS NOT NULL;
    CREATE INDEX replaced_by_successor ON former_files (successor) WHERE successor IS NOT NULL`,
  file_copies: FILE_COPIES,
  attachments: ATTACHMENTS,
  blobs_unread: UNREAD_FILES,
  record_ids: RECORD_IDS,
  settled_orphans: SETTLED,
  attached_conversions: CONVERSIONS,
  takedown_index: TAKEDOWN_INDEX,
  capture_blocks: CAPTURE_BLOCKS,
  blobs_by_source: BY_SOURCE,
  blobs_outdated: OUTDATED_FILES,
};

/** Call it in a transaction, after `indexNotes` and `followJournal`. */
export function addLookups(database: DatabaseSync): void {
  const exists = database.prepare("SELECT 1 FROM sqlite_master WHERE name = ?");
  for (const [name, sql] of Object.entries(ADDITIONS)) if (exists.get(name) === undefined) database.exec(sql);
}
