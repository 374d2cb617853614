/**
 * The tables with which captures are counted without being read. A block is a stretch of keys and times with a few thousand
 * captures of all collections. It ends where the next one begins, so all captures of one key and second are in the same block.
 *
 * - `capture_blocks` has the tallies (`tallies.ts`) of each block. They are `NULL` until the block has been counted.
 * - `counted_files` has the files that the tallies include. It also finds the file of an index entry, which has only an id.
 * - `changed_files` has the hashes for which `counted_files` may be outdated. The tallies are valid only while it is empty.
 *
 * An earlier release runs only the triggers. The files that it adds stay in `changed_files`. If it deletes one, all blocks are
 * counted again, as they are after a rewind.
 */

import type { SQLOutputValue } from "node:sqlite";
import type { Moment } from "../stored-capture.ts";
import type { Tally } from "./tallies.ts";

/** Sorts after every capture. */
export const END: Moment = { urlkey: "\u{10ffff}", timestamp: 0 };

const ONE_BLOCK = (tallies: string): string =>
  `INSERT INTO capture_blocks (urlkey, timestamp, tallies) VALUES ('', 0, ${tallies});`;
const noteChanged = (where: string): string =>
  `INSERT INTO changed_files (hash) SELECT hash FROM blobs WHERE ${where} AND captures > 0;`;
const isCounted = (file: string): string =>
  `EXISTS (SELECT 1 FROM counted_files WHERE first_id = ${file}.first_id AND blob = ${file}.sequence)`;

/** An entry of `../additions.ts`. */
export const CAPTURE_BLOCKS = `CREATE TABLE capture_blocks (id INTEGER PRIMARY KEY, urlkey TEXT NOT NULL,
    timestamp INTEGER NOT NULL, tallies TEXT);
  CREATE UNIQUE INDEX blocks_by_start ON capture_blocks (urlkey, timestamp);
  CREATE INDEX blocks_uncounted ON capture_blocks (id) WHERE tallies IS NULL;
  CREATE TABLE counted_files (first_id INTEGER PRIMARY KEY, last_id INTEGER NOT NULL, blob INTEGER NOT NULL,
    collection INTEGER NOT NULL, earlier TEXT NOT NULL, shared INTEGER, is_irregular INTEGER NOT NULL);
  CREATE TABLE changed_files (id INTEGER PRIMARY KEY, hash TEXT NOT NULL);
  ${ONE_BLOCK("iif(EXISTS (SELECT 1 FROM captures), NULL, '[]')")}
  ${noteChanged("true")}
  CREATE TRIGGER blocks_of_added AFTER INSERT ON blobs BEGIN ${noteChanged("sequence = new.sequence")} END;
  CREATE TRIGGER blocks_of_deleted AFTER DELETE ON blobs BEGIN ${noteChanged("hash = old.hash")} END;
  CREATE TRIGGER blocks_of_examined AFTER UPDATE OF attached ON blobs BEGIN ${noteChanged("sequence = new.sequence")} END;
  CREATE TRIGGER blocks_of_repeated AFTER INSERT ON repeated_files BEGIN ${noteChanged("sequence = new.copy")} END;
  CREATE TRIGGER blocks_of_unrepeated AFTER DELETE ON repeated_files BEGIN ${noteChanged("sequence = old.copy")} END;
  CREATE TRIGGER blocks_of_lost AFTER DELETE ON blobs WHEN ${isCounted("old")} BEGIN
    DELETE FROM counted_files WHERE first_id = old.first_id; DELETE FROM capture_blocks; ${ONE_BLOCK("NULL")} END`;

/** The `CaptureKind` of a capture `t` in a counted file `f`. Only a key without a host can wrap the address of a page. */
export const KIND = `CASE WHEN f.is_irregular OR instr(t.urlkey, ')/') + 1 <> instr(t.urlkey, '/') OR t.urlkey GLOB 'urn:*'
  THEN 'other' WHEN instr(t.urlkey, '__wb_method=') THEN 'post' ELSE 'plain' END`;

export const IN_SPAN = `t.collection = :collection
  AND (t.urlkey, t.timestamp) >= (:fromKey, :fromTime) AND (t.urlkey, t.timestamp) < (:toKey, :toTime)`;

/** The counted captures `t` of a collection in a span, with their files `f`. It reads only the index of the captures. */
export const ENTRIES = `FROM captures t INDEXED BY captures_by_key
  CROSS JOIN counted_files f ON f.first_id = (SELECT max(first_id) FROM counted_files WHERE first_id <= t.id)
  WHERE f.last_id >= t.id AND ${IN_SPAN}`;

export function spanParameters(from: Moment, to: Moment) {
  return { fromKey: from.urlkey, fromTime: from.timestamp, toKey: to.urlkey, toTime: to.timestamp };
}

/** The id of the block that has a moment, which is given as two SQL expressions. */
export const blockAt = (urlkey: string, timestamp: string): string =>
  `(SELECT id FROM capture_blocks INDEXED BY blocks_by_start WHERE (urlkey, timestamp) <= (${urlkey}, ${timestamp})
    ORDER BY urlkey DESC, timestamp DESC LIMIT 1)`;

type Row = Record<string, SQLOutputValue>;

export const momentOf = ({ urlkey, timestamp }: Row): Moment => ({
  urlkey: String(urlkey),
  timestamp: Number(timestamp),
});

export const isSameMoment = (one: Moment, other: Moment): boolean =>
  one.urlkey === other.urlkey && one.timestamp === other.timestamp;

/** As arrays, because names would take more room than the numbers. */
export function talliesText(tallies: readonly Tally[]): string {
  return JSON.stringify(tallies.map(({ collection, kind, earlier, periods }) => [collection, kind, earlier, periods]));
}

type StoredTally = [Tally["collection"], Tally["kind"], Tally["earlier"], Tally["periods"]];

/** @returns `undefined` if the block has not been counted */
export function talliesIn({ tallies }: Row): readonly Tally[] | undefined {
  if (typeof tallies !== "string") return undefined;
  const stored = JSON.parse(tallies) as readonly StoredTally[];
  return stored.map(([collection, kind, earlier, periods]) => ({ collection, kind, earlier, periods }));
}
