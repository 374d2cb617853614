/**
 * Finds the files that have something of a page under another key than the page's: responses to its forms, records that wrap
 * its address, such as `urn:text:`, and unreadable records. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { surt } from "../captures/surt.ts";
import { withPlainKey } from "../captures/tracking-parameters.ts";
import { prepared } from "../storage/database.ts";
import { ALL_TIMES, type HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { keysOf } from "./access.ts";
import { textOf } from "./blob-row.ts";
import type { Piece } from "./file-pieces.ts";

/** The rows of a file go with it, also when an earlier program deletes it. */
export const PAGE_KEYS = `CREATE TABLE page_keys (blob INTEGER NOT NULL, page_key TEXT NOT NULL, first_time INTEGER NOT NULL,
    last_time INTEGER NOT NULL, PRIMARY KEY (blob, page_key)) WITHOUT ROWID;
  CREATE INDEX page_keys_by_key ON page_keys (page_key);
  CREATE TRIGGER page_keys_of_deleted AFTER DELETE ON blobs BEGIN DELETE FROM page_keys WHERE blob = old.sequence; END`;

const ADD = `INSERT INTO page_keys VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE
  SET first_time = min(first_time, excluded.first_time), last_time = max(last_time, excluded.last_time)`;
/** No address is wrapped without a colon. */
const OF_PIECE = `SELECT urlkey, timestamp, url, method FROM captures NOT INDEXED
  WHERE id BETWEEN ? AND ? AND (method IS NOT NULL OR instr(urlkey, ':') > 0)`;
const DAMAGED = `SELECT value ->> 'uri' AS uri FROM blobs CROSS JOIN json_each(damaged)
  WHERE sequence = ? AND first_id = ? AND uri IS NOT NULL`;

/** Call it in a transaction. */
export function addPageKeys(database: DatabaseSync, pieces: readonly Piece[]): void {
  for (const [file, first, last] of pieces) {
    const add = (key: string, from: unknown, to: unknown): void => {
      for (const one of withPlainKey(key)) prepared(database, ADD).run(file, one, Number(from), Number(to));
    };
    for (const { uri } of prepared(database, DAMAGED).all(file, first))
      add(surt(String(uri)), ALL_TIMES.timeFrom, ALL_TIMES.timeTo);
    for (const { urlkey, timestamp, url, method } of prepared(database, OF_PIECE).all(first, last))
      for (const key of keysOf({ urlkey: String(urlkey), url: String(url), method: textOf(method) }))
        if (key !== urlkey) add(key, timestamp, timestamp);
  }
}

const IN_RANGE = `SELECT DISTINCT blob FROM page_keys INDEXED BY page_keys_by_key
  WHERE page_key >= :keyFrom AND page_key < :keyTo AND last_time >= :from AND first_time <= :to`;

/** The sequences of the indexed files of all collections that may have such a record. */
export function filesWithPageKeys(database: DatabaseSync, ranges: readonly HiddenCaptures[]): readonly number[] {
  return ranges
    .flatMap(({ keyFrom, keyTo, timeFrom, timeTo }) =>
      prepared(database, IN_RANGE).all({ keyFrom, keyTo, from: Number(timeFrom), to: Number(timeTo) }),
    )
    .map(({ blob }) => Number(blob));
}
