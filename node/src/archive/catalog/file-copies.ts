/**
 * What the catalog knows about copies. A copy is a file with the records of an earlier file, its original, apart from those of
 * erased pages. Two things follow for readers:
 *
 * - While a collection has both files, the copy only repeats the original, so lists and counts leave it out.
 * - The copy's records have been in the archive since the original arrived.
 *
 * The edits of `../erasure/compared-files.ts` state these facts, and triggers derive the tables from them.
 */

import type { DatabaseSync } from "node:sqlite";
import type { FileOrigin } from "../../model/files/file-origin.ts";
import { prepared } from "../storage/database.ts";
import { originIn } from "./blob-row.ts";

/** The kind of these edits. Their key is the collection and the hash of the original. */
export const COMPARED_FILE = "compared-file";

/** A copy with records of its own repeats nothing. One that lacks no record could be the original of its original. */
const noteRepeated = (condition: string): string =>
  `INSERT OR IGNORE INTO repeated_files SELECT f.key, o.sequence, b.sequence FROM file_copies f
     CROSS JOIN collections c ON c.name = f.collection
     CROSS JOIN blobs b ON b.collection = c.id AND b.hash = f.copy
     CROSS JOIN blobs o ON o.collection = c.id AND o.hash = f.original
   WHERE ${condition} AND f.added = '[]' AND b.records < o.records;`;

const noteCopies = (edit: string, from = ""): string =>
  `INSERT OR IGNORE INTO file_copies (key, collection, original, copy, received_at, held_since, origin, added)
   SELECT ${edit}.key, ${edit}.collection, substr(${edit}.key, -64), ${edit}.value ->> '$.copy.hash',
     ${edit}.value ->> '$.copy.receivedAt', ${edit}.value ->> '$.copy.arrival.heldSince',
     ${edit}.value -> '$.copy.arrival.origin', ${edit}.value -> '$.copy.added'
   ${from} WHERE ${edit}.kind = '${COMPARED_FILE}' AND json_type(${edit}.value, '$.copy.added') = 'array';`;

const forget = (edit: string): string =>
  `DELETE FROM file_copies WHERE key = ${edit}.key; DELETE FROM repeated_files WHERE key = ${edit}.key;`;

/** An entry of `additions.ts`. `repeated_files` has the sequences of the pairs of which the collection has both files. */
export const FILE_COPIES = `CREATE TABLE file_copies (id INTEGER PRIMARY KEY AUTOINCREMENT, key TEXT UNIQUE, collection TEXT,
    original TEXT, copy TEXT, received_at TEXT, held_since TEXT, origin TEXT, added TEXT);
  CREATE INDEX file_copies_by_copy ON file_copies (copy);
  CREATE INDEX file_copies_by_original ON file_copies (original);
  CREATE TABLE repeated_files (key TEXT PRIMARY KEY, original INTEGER NOT NULL, copy INTEGER NOT NULL) WITHOUT ROWID;
  CREATE INDEX repeated_by_copy ON repeated_files (copy);
  ${noteCopies("edits", "FROM edits")}
  ${noteRepeated("true")}
  CREATE TRIGGER copies_of_edit AFTER INSERT ON edits WHEN new.kind = '${COMPARED_FILE}'
    BEGIN ${forget("new")} ${noteCopies("new")} ${noteRepeated("f.key = new.key")} END;
  CREATE TRIGGER copies_of_removed_edit AFTER DELETE ON edits WHEN old.kind = '${COMPARED_FILE}'
    BEGIN ${forget("old")} END;
  CREATE TRIGGER copies_of_added AFTER INSERT ON blobs
    BEGIN ${noteRepeated("f.copy = new.hash")} ${noteRepeated("f.original = new.hash")} END;
  CREATE TRIGGER copies_of_deleted AFTER DELETE ON blobs
    BEGIN DELETE FROM repeated_files WHERE old.sequence IN (original, copy); END`;

/**
 * The condition that leaves out the copies which repeat their originals. Most catalogs have none. SQLite finds that out once,
 * and then does not read the column.
 *
 * @param sequence - the column with the sequence of a file
 */
export const isUnrepeated = (sequence: string): string =>
  `(NOT EXISTS (SELECT 1 FROM repeated_files) OR ${sequence} NOT IN (SELECT copy FROM repeated_files))`;

/** A copy that has left the collection and come back has another `received_at`, and so loses the earlier date. */
const OF_FILE = `FROM file_copies f WHERE f.copy = b.hash AND f.collection = c.name AND f.received_at = b.received_at
  AND f.held_since <= b.received_at`;

/** Since when the archive has had all records of a file, for `blobs b` joined with `collections c`. */
export const HELD_SINCE = `coalesce((SELECT min(held_since) ${OF_FILE} AND f.added = '[]'), b.received_at)`;

/** When and how a record came into the archive: with its file or, in a copy, with the original. */
export interface Arrival {
  /** RFC 3339. */
  readonly heldSince: string;
  readonly origin?: FileOrigin | undefined;
}

/** Has the arrival of the file's newest record. */
export interface FileAge extends Arrival {
  readonly hash: string;
  readonly isCopy: boolean;
  /** Whether it is a copy whose original the collection has too. */
  readonly isRepeated: boolean;
}

export interface FileCopyReads {
  /**
   * Has no entry for a file that the collection lacks.
   *
   * @param input - with `place`, a `placeKey`, only that record counts
   */
  readonly fileAges: (input: {
    readonly collection: string;
    readonly hashes: readonly string[];
    readonly place?: string;
  }) => readonly FileAge[];
}

const HAS_RECORDS = "(f.added = '[]' OR :place IS NOT NULL AND :place NOT IN (SELECT value FROM json_each(f.added)))";
const AGES = `SELECT b.hash, b.sequence IN (SELECT copy FROM repeated_files) AS is_repeated, first.id IS NOT NULL AS is_copy,
    coalesce(first.held_since, b.received_at) AS since, iif(first.id IS NULL, b.origin, first.origin) AS origin
  FROM json_each(:hashes) asked CROSS JOIN collections c ON c.name = :collection
  CROSS JOIN blobs b ON b.collection = c.id AND b.hash = asked.value
  LEFT JOIN file_copies first ON first.id = (SELECT id ${OF_FILE} AND ${HAS_RECORDS} ORDER BY held_since LIMIT 1)`;

export function fileCopyReads(database: DatabaseSync): FileCopyReads {
  return {
    fileAges: ({ collection, hashes, place = null }) =>
      prepared(database, AGES)
        .all({ collection, hashes: JSON.stringify(hashes), place })
        .map((row) => ({
          hash: String(row["hash"]),
          heldSince: String(row["since"]),
          ...originIn(row),
          isCopy: row["is_copy"] === 1,
          isRepeated: row["is_repeated"] === 1,
        })),
  };
}
