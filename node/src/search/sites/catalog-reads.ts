/** What the list of sites reads from the catalog. */
import type { DatabaseSync, SQLInputValue } from "node:sqlite";
import { type ClassifiedFields, isContent } from "../../archive/captures/record-class.ts";
import { HELD_SINCE, isUnrepeated } from "../../archive/catalog/file-copies.ts";
import type { KeyRange } from "../../archive/catalog/key-ranges.ts";
import { sitePageFormat } from "../../archive/catalog/sites/site-keys.ts";
import type { Days, StoredAmount } from "../../archive/services/site-list.ts";
import { prepared } from "../../archive/storage/database.ts";
import type { StoredPage } from "./page-starts.ts";
import { DIGEST_CHARS, type KeptCapture } from "./page-tally.ts";

export interface CatalogCapture extends KeptCapture {
  /** Its stored size. 0 if that is unknown, because it was compressed together with other records. */
  readonly bytes: number;
}

/** What the index by key knows about a capture. Reading more takes a page of the catalog for each capture. */
export type IndexEntry = Pick<KeptCapture, "id" | "urlkey" | "time">;

interface CatalogFile {
  readonly file: number;
  /** The ids of its captures, inclusive. */
  readonly firstId: number;
  readonly lastId: number;
}

/** Entries of the index that are read at once. */
const STEP = 250;
const KIND = `CASE WHEN method IS NOT NULL OR timestamp = 0 OR url NOT LIKE 'http%' OR length(url) > 2048 THEN NULL
  ELSE tallied_kind(type, url, mime, coalesce(status, 200)) END`;
const IS_REDIRECT = "status <> 304 AND method IS NULL AND length(redirect) <= 2048 AND length(url) <= 2048";
const CAPTURES = `SELECT id, urlkey, url, timestamp AS time, substr(digest, -${DIGEST_CHARS}) AS digest, ${KIND} AS kind,
  blob AS file, iif(skip = 0, length, 0) AS bytes, iif(${IS_REDIRECT}, redirect, NULL) AS redirect FROM captures`;
const IN_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const ENTRIES = `SELECT id, urlkey, timestamp AS time FROM captures INDEXED BY captures_by_key WHERE ${IN_COLLECTION}`;
const ENTRIES_AFTER = `${ENTRIES} AND (urlkey, timestamp, id) > (:urlkey, :time, :id) AND urlkey < :keyTo
  ORDER BY urlkey, timestamp, id LIMIT ${STEP}`;
const NEXT_FILE = `SELECT sequence AS file, first_id AS firstId, last_id AS lastId FROM blobs
  INDEXED BY blobs_by_collection WHERE ${IN_COLLECTION} AND sequence >= :file ORDER BY sequence LIMIT 1`;
const FILES = "blobs b JOIN collections c ON c.id = b.collection";
const DAY = `replace(substr(${HELD_SINCE}, 1, 10), '-', '')`;
const NEW_COPIES = `SELECT f.id, b.sequence AS file FROM file_copies f LEFT JOIN collections c ON c.name = f.collection
  LEFT JOIN blobs b ON b.collection = c.id AND b.hash = f.copy WHERE f.id > :id ORDER BY f.id`;

function kindOf(record: ClassifiedFields): KeptCapture["kind"] {
  if (record.type === "revisit") return isContent(record) ? "revisit" : null;
  return sitePageFormat(record) ?? null;
}

export class CatalogReads {
  readonly #catalog: DatabaseSync;

  constructor(catalog: DatabaseSync) {
    this.#catalog = catalog;
    catalog.function("tallied_kind", { deterministic: true }, (type, url, mime, status) =>
      kindOf({ type: String(type), url: String(url), mime: String(mime), status: Number(status) }),
    );
  }

  get epoch(): string {
    return this.#all<{ value: string }>("SELECT value FROM meta WHERE name = 'epoch'")[0]?.value ?? "";
  }

  /** The sequence of the last file. */
  get lastFile(): number {
    return this.#all<{ last: number | null }>("SELECT max(sequence) AS last FROM blobs")[0]?.last ?? 0;
  }

  /** Whether this catalog has, or once had, the file and the withdrawal. 0 stands for none. */
  hasPosition(position: { readonly file: number; readonly hash: string; readonly withdrawal: number }): boolean {
    const sql = `SELECT 1 WHERE (:withdrawal = 0 OR EXISTS (SELECT 1 FROM withdrawn WHERE sequence = :withdrawal))
      AND (:file = 0 OR EXISTS (SELECT 1 FROM blobs WHERE sequence = :file AND hash = :hash)
      OR EXISTS (SELECT 1 FROM withdrawn WHERE blob = :file AND hash = :hash))`;
    return this.#all(sql, position).length > 0;
  }

  /** @returns `undefined` if the file has been withdrawn */
  hashOf(file: number): string | undefined {
    return this.#all<{ hash: string }>("SELECT hash FROM blobs WHERE sequence = :file", { file })[0]?.hash;
  }

  /** The collection's first file with at least this sequence. */
  fileFrom(collection: string, file: number): CatalogFile | undefined {
    return this.#all<CatalogFile>(NEXT_FILE, { collection, file })[0];
  }

  withdrawalAfter(sequence: number): { readonly sequence: number; readonly file: number } | undefined {
    const sql = "SELECT sequence, blob AS file FROM withdrawn WHERE sequence > :sequence ORDER BY sequence LIMIT 1";
    return this.#all<{ sequence: number; file: number }>(sql, { sequence })[0];
  }

  /** The files that only repeat their originals, and so do not count. */
  repeatedFiles(): ReadonlySet<number> {
    return new Set(this.#all<{ copy: number }>("SELECT copy FROM repeated_files").map(({ copy }) => copy));
  }

  /** The files that were found to be copies after this row of `file_copies`. */
  copiesAfter(id: number): readonly { readonly id: number; readonly file: number | null }[] {
    return this.#all(NEW_COPIES, { id });
  }

  /** Those of a file in a range of ids, inclusive. */
  capturesIn(file: number, first: number, last: number): readonly CatalogCapture[] {
    return this.#all(`${CAPTURES} WHERE id BETWEEN :first AND :last AND blob = :file`, { file, first, last });
  }

  /** @returns `undefined` if its file has been withdrawn since the entry was read */
  captureOf({ id, urlkey, time }: IndexEntry): CatalogCapture | undefined {
    const sql = `${CAPTURES} NOT INDEXED WHERE id = :id AND urlkey = :urlkey AND timestamp = :time`;
    return this.#all<CatalogCapture>(sql, { id, urlkey, time })[0];
  }

  /** By key and time. */
  *entriesIn(collection: string, { keyFrom, keyTo }: KeyRange): Generator<IndexEntry, void> {
    for (let after: IndexEntry | undefined = { urlkey: keyFrom, time: -1, id: 0 }; after !== undefined;) {
      const entries: readonly IndexEntry[] = this.#all(ENTRIES_AFTER, { collection, keyTo, ...after });
      yield* entries;
      after = entries[STEP - 1];
    }
  }

  /** The newest of one key up to a time, newest first. */
  latestEntries(collection: string, urlkey: string, time: number, limit: number): readonly IndexEntry[] {
    const sql = `${ENTRIES} AND urlkey = :urlkey AND timestamp <= :time ORDER BY timestamp DESC, id DESC LIMIT :limit`;
    return this.#all(sql, { collection, urlkey, time, limit });
  }

  /** `day` is that of its arrival in the archive, as YYYYMMDD. */
  factsOf(file: number): { readonly day: string; readonly bytesPerCapture: number } {
    const sql = `SELECT ${DAY} AS day, size / max(captures, 1) AS bytesPerCapture FROM ${FILES} WHERE sequence = :file`;
    return this.#all<{ day: string; bytesPerCapture: number }>(sql, { file })[0] ?? { day: "", bytesPerCapture: 0 };
  }

  /** Sums up the files of a collection that arrived on these days. */
  arrivedIn(collection: string, days: Days): StoredAmount {
    const sql = `SELECT total(captures) AS captures, total(size) AS bytes FROM ${FILES}
      WHERE c.name = :collection AND ${isUnrepeated("sequence")} AND ${DAY} BETWEEN :from AND :to`;
    return { captures: 0, bytes: 0, ...this.#all<StoredAmount>(sql, { collection, ...days })[0] };
  }

  /** @returns `undefined` if the file has been withdrawn */
  placeOf({ id, file }: Pick<KeptCapture, "id" | "file">): StoredPage | undefined {
    const sql = `SELECT hash, offset, length, skip FROM captures t JOIN blobs b ON b.sequence = t.blob
      WHERE id = :id AND :file IN (0, t.blob)`;
    const [row] = this.#all<StoredPage["place"] & { hash: string }>(sql, { id, file });
    return row && { hash: row.hash, place: { offset: row.offset, length: row.length, skip: row.skip } };
  }

  #all<Row>(sql: string, values: Readonly<Record<string, SQLInputValue>> = {}): readonly Row[] {
    return prepared(this.#catalog, sql).all(values) as Row[];
  }
}
