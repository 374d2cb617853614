/**
 * Attaches orphans (`../captures/attached-records.ts`) to the pages of the records that they name in other files of their
 * collection, whichever becomes known first. The ids of all records would enlarge every catalog, so `record_ids` has only those
 * that `../withdrawals/record-ids.ts` supplies. Uses SQL on an open database.
 */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { type AttachedRecord, MAX_PAGES } from "../captures/attached-records.ts";
import type { FileName } from "../history/file-state.ts";
import { collectionOf, isIndexed } from "../history/listed-names.ts";
import { prepared } from "../storage/database.ts";

/** The kind of the edits that list the ids of erased records. Their value is an array of `RecordId`. */
export const ERASED_IDS = "erased-record-ids";
export type RecordId = readonly [id: string, pageKey: string, pageTime: number];

/** Rows stay when their file is withdrawn, like those of `attachments`. A collection is given by its name. */
export const RECORD_IDS = `CREATE TABLE record_ids (collection TEXT NOT NULL, id TEXT NOT NULL, page_key TEXT NOT NULL,
    page_time INTEGER NOT NULL, PRIMARY KEY (collection, id, page_key, page_time)) WITHOUT ROWID;
  CREATE TABLE identified_files (collection TEXT NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (collection, hash)) WITHOUT ROWID;
  CREATE TABLE orphans (collection TEXT NOT NULL, named TEXT NOT NULL, blob INTEGER NOT NULL, offset INTEGER NOT NULL,
    skip INTEGER NOT NULL, hash TEXT NOT NULL, id TEXT, PRIMARY KEY (collection, named, blob, offset, skip)) WITHOUT ROWID;
  INSERT OR IGNORE INTO record_ids SELECT e.collection, one.value ->> 0, one.value ->> 1, one.value ->> 2
    FROM edits e CROSS JOIN json_each(e.value) one WHERE e.kind = '${ERASED_IDS}' AND one.type = 'array'`;

/**
 * An orphan without a known page is in doubt, and hidden with any page, unless its collection is settled: all files with hidden
 * pages are read, so it belongs to none of them. A row with `is_mirror` settles nothing. Conversions are the orphans without an `id`.
 */
export const SETTLED = `CREATE TABLE settled_orphans (collection TEXT PRIMARY KEY, is_mirror INTEGER NOT NULL) WITHOUT ROWID;
  CREATE INDEX orphans_by_file ON orphans (blob, offset, skip, id)`;
const WITHOUT_PAGE =
  "NOT EXISTS (SELECT 1 FROM attachments a WHERE a.blob = o.blob AND a.offset = o.offset AND a.skip = o.skip)";
/** The condition on a row `b` of `blobs`. A WET file has many conversions, each at the address of its own page. */
export const IS_TEXT_FILE = "coalesce(b.filename LIKE '%.wet' OR b.filename LIKE '%.wet.gz', 0)";
/** The condition on a row `o` of `orphans`. */
export const IN_DOUBT = `NOT EXISTS (SELECT 1 FROM settled_orphans s WHERE s.collection = o.collection AND NOT s.is_mirror)
  AND ${WITHOUT_PAGE} AND NOT (o.id IS NULL AND EXISTS (SELECT 1 FROM blobs b WHERE b.sequence = o.blob AND ${IS_TEXT_FILE}))`;

export const hasOrphans = (database: DatabaseSync, collection: string): boolean =>
  prepared(database, "SELECT 1 FROM orphans WHERE collection = ? LIMIT 1").get(collection) !== undefined;

export const isSettled = (database: DatabaseSync, collection: string): boolean =>
  prepared(database, "SELECT 1 FROM settled_orphans WHERE collection = ? AND NOT is_mirror").get(collection) !==
  undefined;

function settleOrphans(database: DatabaseSync, collection: string, settled: boolean): void {
  prepared(database, "DELETE FROM settled_orphans WHERE collection = ?").run(collection);
  if (settled) prepared(database, "INSERT INTO settled_orphans VALUES (?, 0)").run(collection);
}

const ADD_ID = "INSERT OR IGNORE INTO record_ids VALUES (?, ?, ?, ?)";
const PAGES = `SELECT page_key, page_time FROM record_ids WHERE collection = ? AND id = ? LIMIT ${MAX_PAGES}`;
const NAMING = "SELECT * FROM orphans WHERE collection = ? AND named = ?";
const ADD_ORPHAN = "INSERT OR IGNORE INTO orphans VALUES (?, ?, ?, ?, ?, ?, ?)";
const FILE = "SELECT name, hash FROM blobs JOIN collections ON id = collection WHERE sequence = ?";
const COUNT_PAGES = "SELECT count(*) AS pages FROM attachments WHERE blob = ? AND offset = ? AND skip = ?";
/** The orphan's file may be in the trash or freed, and then has no row in `blobs`. */
const ATTACH = `INSERT OR IGNORE INTO attachments (blob, offset, skip, page_key, page_time, collection, hash)
  SELECT ?, ?, ?, ?, ?, id, ? FROM collections WHERE name = ?`;

export const ADD_CAPTURES = `UPDATE attachments AS a SET (urlkey, timestamp, digest) = (t.urlkey, t.timestamp, t.digest)
  FROM blobs b CROSS JOIN captures t ON t.id BETWEEN b.first_id AND b.last_id
  WHERE b.sequence = :sequence AND a.blob = :sequence AND a.offset = t.offset AND a.skip = t.skip`;

type Row = Record<string, SQLOutputValue>;

/** @returns whether the orphan got a page that it lacked */
function attach(database: DatabaseSync, orphan: Row, pages: readonly Row[]): boolean {
  const { collection = "", blob = 0, offset = 0, skip = 0, hash = "", id = null } = orphan;
  if (Number(prepared(database, COUNT_PAGES).get(blob, offset, skip)?.["pages"]) >= MAX_PAGES) return false;
  let added = 0;
  for (const { page_key: key = "", page_time: time = 0 } of pages) {
    added += Number(prepared(database, ATTACH).run(blob, offset, skip, key, time, hash, collection).changes);
    if (id !== null) prepared(database, ADD_ID).run(collection, id, key, time);
  }
  return added > 0;
}

/** Gives the pages of these ids to the orphans that name them, to those that name these orphans, and so on. */
function passOn(database: DatabaseSync, collection: string, ids: Iterable<string>): void {
  const [waiting, files] = [new Set(ids), new Set<number>()];
  for (const named of waiting) {
    waiting.delete(named);
    const orphans = prepared(database, NAMING).all(collection, named);
    const pages = orphans.length === 0 ? [] : prepared(database, PAGES).all(collection, named);
    for (const { blob, id } of orphans.filter((one) => attach(database, one, pages))) {
      files.add(Number(blob));
      if (typeof id === "string") waiting.add(id);
    }
  }
  for (const sequence of files) prepared(database, ADD_CAPTURES).run({ sequence });
}

/** Call it in a transaction, after the file's captures are stored. */
export function storeOrphans(database: DatabaseSync, sequence: number, records: readonly AttachedRecord[]): void {
  const orphans = records.flatMap(({ offset, skip, ids }) => (ids ? { offset, skip, ...ids } : []));
  if (orphans.length === 0) return;
  const { name, hash = "" } = prepared(database, FILE).get(sequence) ?? {};
  if (typeof name !== "string") return;
  // The orphans in the trash name the records of their collection.
  const collection = isIndexed(name) ? name : collectionOf(name);
  for (const { offset, skip, own = null, named } of orphans)
    for (const id of named) prepared(database, ADD_ORPHAN).run(collection, id, sequence, offset, skip, hash, own);
  passOn(
    database,
    collection,
    orphans.flatMap(({ named }) => named),
  );
}

export interface FoundIds {
  readonly collection: string;
  readonly ids: readonly RecordId[];
  /** The hash of a file whose ids are all stored with these. */
  readonly completes?: string | undefined;
  readonly settled?: boolean;
}

/** Call it in a transaction. */
export function storeRecordIds(database: DatabaseSync, { collection, ids, completes, settled }: FoundIds): void {
  if (settled !== undefined) settleOrphans(database, collection, settled);
  for (const one of ids) prepared(database, ADD_ID).run(collection, ...one);
  passOn(
    database,
    collection,
    ids.map(([id]) => id),
  );
  if (completes) prepared(database, "INSERT OR IGNORE INTO identified_files VALUES (?, ?)").run(collection, completes);
}

const isRecordId = (one: unknown): one is RecordId =>
  Array.isArray(one) && one.map((member) => typeof member).join() === "string,string,number";

/** Call it in the transaction that stores an edit of the kind `ERASED_IDS`. */
export function storeErasedIds(database: DatabaseSync, collection: string, value: unknown): void {
  if (Array.isArray(value)) storeRecordIds(database, { collection, ids: value.filter(isRecordId) });
}

export interface UnidentifiedFile {
  readonly hash: string;
  /** Absent if no collection, trash or quarantine has the file any more. */
  readonly size?: number;
}

export interface RecordIdReads {
  readonly hasOrphans: (collection: string) => boolean;
  readonly hasDoubted: (collection: string) => boolean;
  readonly isSettled: (collection: string) => boolean;
  /** Those of the collection's present and former files whose ids are not stored, except if a longer version has their records. */
  readonly unidentified: (files: {
    readonly collection: string;
    readonly hashes: readonly string[];
  }) => readonly UnidentifiedFile[];
  /** The collection's first present file after this sequence whose ids are not stored. */
  readonly nextUnidentified: (input: {
    readonly collection: string;
    readonly after: number;
  }) => (Required<UnidentifiedFile> & { readonly sequence: number }) | undefined;
  /** The former files of a collection whose captures are unknown, as they are after a restore or a rebuild. */
  readonly forgottenFiles: (collection: string) => readonly string[];
  readonly orphansIn: (file: FileName) => readonly Pick<AttachedRecord, "offset" | "skip">[];
  /** The files of a collection that have an orphan without a known page. */
  readonly filesWithOrphans: (collection: string) => readonly { readonly hash: string; readonly filename?: string }[];
}

const UNIDENTIFIED = `SELECT value AS hash, (SELECT size FROM blobs WHERE hash = value) AS size FROM json_each(:hashes)
  WHERE NOT EXISTS (SELECT 1 FROM identified_files WHERE collection = :collection AND hash = value)
    AND (size IS NOT NULL OR NOT EXISTS (SELECT 1 FROM former_files WHERE hash = value AND successor IS NOT NULL))`;
const NEXT_UNIDENTIFIED = `SELECT hash, size, sequence FROM blobs b
  WHERE collection = (SELECT id FROM collections WHERE name = :collection) AND sequence > :after
    AND NOT EXISTS (SELECT 1 FROM identified_files WHERE collection = :collection AND hash = b.hash) ORDER BY sequence LIMIT 1`;
const ANY_DOUBTED = `SELECT 1 FROM blobs b CROSS JOIN orphans o ON o.blob = b.sequence
  WHERE b.collection = (SELECT id FROM collections WHERE name = ?) AND NOT ${IS_TEXT_FILE} AND ${IN_DOUBT} LIMIT 1`;
const FORGOTTEN = `SELECT hash FROM withdrawn WHERE collection = (SELECT id FROM collections WHERE name = ?)
  GROUP BY hash HAVING max(blob) = 0`;
const WITH_ORPHANS = `SELECT hash, filename FROM blobs WHERE sequence IN (SELECT blob FROM orphans o WHERE collection = ?
  AND ${WITHOUT_PAGE})`;

export function recordIdReads(database: DatabaseSync): RecordIdReads {
  return {
    hasOrphans: (collection) => hasOrphans(database, collection),
    hasDoubted: (collection) => prepared(database, ANY_DOUBTED).get(collection) !== undefined,
    isSettled: (collection) => isSettled(database, collection),
    unidentified: ({ collection, hashes }) =>
      prepared(database, UNIDENTIFIED)
        .all({ collection, hashes: JSON.stringify(hashes) })
        .map(({ hash, size }) => ({ hash: String(hash), ...(size !== null && { size: Number(size) }) })),
    nextUnidentified: (input) =>
      prepared(database, NEXT_UNIDENTIFIED)
        .all(input)
        .map(({ hash, size, sequence }) => ({ hash: String(hash), size: Number(size), sequence: Number(sequence) }))[0],
    forgottenFiles: (collection) =>
      prepared(database, FORGOTTEN)
        .all(collection)
        .map(({ hash }) => String(hash)),
    orphansIn: ({ collection, hash }) =>
      prepared(database, "SELECT DISTINCT offset, skip FROM orphans WHERE collection = ? AND hash = ?")
        .all(collection, hash)
        .map(({ offset, skip }) => ({ offset: Number(offset), skip: Number(skip) })),
    filesWithOrphans: (collection) =>
      prepared(database, WITH_ORPHANS)
        .all(collection)
        .map(({ hash, filename }) => ({
          hash: String(hash),
          ...(filename !== null && { filename: String(filename) }),
        })),
  };
}
