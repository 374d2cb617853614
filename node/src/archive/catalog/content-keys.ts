/**
 * Finds the captures of a collection by their digest, and its revisits also by their URL key. Uses SQL on an open database.
 *
 * Digests are random, so an ordinary index would write a page for each new capture. Here new entries go into a small level, and
 * a full level passes a run of neighbouring keys on to the next, which is eight times as large. So each written page takes many
 * entries, and a lookup reads one page of each level.
 *
 * An entry has only the id of a capture and 31 bits of a checksum. It stays when its capture is deleted, and the id may be used
 * again, so whoever looks up a value must compare it with that of the capture.
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { prepared } from "../storage/database.ts";
import { digestKey } from "../warc/digest.ts";
import type { Piece } from "./file-pieces.ts";

const LEVELS = [0, 1, 2, 3, 4, 5, 6];
const GROWTH = 8;
const BEFORE_ALL = { key: -(2 ** 31), id: 0 };
const AFTER_ALL = { key: 2 ** 31, id: 0 };

/** `key` and `id` of a level name the last entry that it has passed on. */
export const CONTENT_KEYS = `CREATE TABLE content_keys (level INTEGER NOT NULL, key INTEGER NOT NULL, id INTEGER NOT NULL,
    PRIMARY KEY (level, key, id)) WITHOUT ROWID;
  CREATE TABLE content_levels (level INTEGER PRIMARY KEY, entries INTEGER NOT NULL, key INTEGER NOT NULL, id INTEGER NOT NULL);
  INSERT INTO content_levels VALUES ${LEVELS.map((level) => `(${level}, 0, ${BEFORE_ALL.key}, 0)`).join()}`;

export type ContentPosition = { readonly key: number; readonly id: number };

/**
 * Revisits have the negative keys, so that a search for them reads no other entries.
 *
 * @param value - a `digestKey`, or the URL key of a revisit
 */
export function contentKey(collection: string, value: string, isRevisit: boolean): number {
  const checksum = crc32(`${collection} ${value}`) >>> 1;
  return isRevisit ? ~checksum : checksum;
}

const COLLECTION = "SELECT name FROM collections WHERE id = (SELECT collection FROM blobs WHERE sequence = ?)";
const OF_PIECE = `SELECT id, digest, iif(type = 'revisit', urlkey, NULL) AS revisited FROM captures NOT INDEXED
  WHERE id BETWEEN ? AND ?`;
const ADD = "INSERT OR IGNORE INTO content_keys VALUES (0, ?, ?)";
const COUNT = "UPDATE content_levels SET entries = entries + ? WHERE level = ?";
const LEVEL = "SELECT key, id FROM content_levels WHERE level = ? AND entries > ?";
const LATER = "FROM content_keys WHERE level = :level AND (key, id) > (:key, :id)";
const RUN_END = `SELECT key, id ${LATER} ORDER BY key, id LIMIT 1 OFFSET :run - 1`;
const RUN = `${LATER} AND (key, id) <= (:endKey, :endId)`;

/** Call it in a transaction. @param run - how many entries a level passes on at a time */
export function addContentKeys(database: DatabaseSync, pieces: readonly Piece[], run: number): void {
  let added = 0;
  for (const [file, first, last] of pieces) {
    const collection = String(prepared(database, COLLECTION).get(file)?.["name"]);
    for (const { id, digest, revisited } of prepared(database, OF_PIECE).all(first, last)) {
      const keys = [contentKey(collection, digestKey(String(digest)), revisited !== null)];
      if (revisited !== null) keys.push(contentKey(collection, String(revisited), true));
      for (const key of keys) added += Number(prepared(database, ADD).run(key, Number(id)).changes);
    }
  }
  prepared(database, COUNT).run(added, 0);
  for (const level of LEVELS.slice(0, -1)) {
    const fullAt = () => prepared(database, LEVEL).get(level, 2 * run * GROWTH ** level) as ContentPosition | undefined;
    for (let after = fullAt(); after !== undefined; after = fullAt()) passOn(database, level, after, run);
  }
}

/** The runs go round the keys, so each is taken from where the entries have gathered longest. */
function passOn(database: DatabaseSync, level: number, { key, id }: ContentPosition, run: number): void {
  const end = prepared(database, RUN_END).get({ level, key, id, run }) as ContentPosition | undefined;
  const range = { level, key, id, endKey: (end ?? AFTER_ALL).key, endId: (end ?? AFTER_ALL).id };
  const added = prepared(database, `INSERT OR IGNORE INTO content_keys SELECT level + 1, key, id ${RUN}`).run(range);
  const removed = prepared(database, `DELETE ${RUN}`).run(range);
  prepared(database, COUNT).run(added.changes, level + 1);
  prepared(database, COUNT).run(-removed.changes, level);
  const next = { level, ...(end ?? BEFORE_ALL) };
  prepared(database, "UPDATE content_levels SET key = :key, id = :id WHERE level = :level").run(next);
  // A wrong count must not keep the caller's loop going.
  if (end === undefined && removed.changes === 0 && id === BEFORE_ALL.id)
    prepared(database, "UPDATE content_levels SET entries = 0 WHERE level = ?").run(level);
}

export interface ContentInput {
  /** Ascending. */
  readonly keys: readonly number[];
  readonly after: ContentPosition | undefined;
  readonly limit: number;
}

/** One statement, because entries move between the levels at any time. */
const WITH_KEY = `${LEVELS.map((level) => `SELECT id FROM content_keys WHERE level = ${level} AND key = :key AND id > :id`).join(" UNION ")}
  ORDER BY id LIMIT :limit + 0`;

/** The ids of the indexed captures with these keys. */
export function contentIds(
  database: DatabaseSync,
  { keys, after = BEFORE_ALL, limit }: ContentInput,
): { readonly ids: readonly number[]; readonly next: ContentPosition | undefined } {
  const ids: number[] = [];
  for (const key of keys.filter((one) => one >= after.key)) {
    const query = { key, id: key === after.key ? after.id : 0, limit: limit - ids.length };
    for (const { id } of prepared(database, WITH_KEY).all(query)) ids.push(Number(id));
    if (ids.length === limit) return { ids, next: { key, id: ids.at(-1) ?? 0 } };
  }
  return { ids, next: undefined };
}
