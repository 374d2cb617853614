/** Lists the files of several collections filtered by name and time, paginated, oldest first, with the total count. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { type CatalogBlob, LISTED_COLUMNS, toBlob } from "./blob-row.ts";
import { crawlOf } from "./wasapi-ids.ts";

export interface FilesInput {
  readonly collections: readonly string[];
  /** Any of these names, as shown in lists; `*` and `?` are wildcards. */
  readonly filenames?: readonly string[] | undefined;
  readonly formats?: readonly string[] | undefined;
  /** Crawl ids, as returned by `crawlOf`. */
  readonly crawls?: readonly number[] | undefined;
  /**
   * Seconds since 1970, compared with the date of the file's first record or else its arrival; `before` is exclusive.
   */
  readonly from?: number | undefined;
  readonly before?: number | undefined;
  readonly skip: number;
  readonly limit: number;
}

export interface FilesByTime {
  readonly count: number;
  readonly files: readonly CatalogBlob[];
}

/** Excludes files that are not archives. A file without a name is found by its hash. */
const WANTED = `FROM blobs b JOIN collections c ON c.id = b.collection
  WHERE c.name IN (SELECT value FROM json_each(:collections)) AND b.format <> 'unknown'
  AND (:formats IS NULL OR b.format IN (SELECT value FROM json_each(:formats)))
  AND (:crawls IS NULL OR crawl_of(b.filename) IN (SELECT value FROM json_each(:crawls)))
  AND (:filenames IS NULL OR EXISTS (SELECT 1 FROM json_each(:filenames) asked
    WHERE coalesce(b.filename, b.hash) GLOB asked.value ->> (b.filename IS NULL)))
  AND coalesce(b.created_seconds, unixepoch(b.received_at)) >= :from
  AND coalesce(b.created_seconds, unixepoch(b.received_at)) < :before`;

/**
 * Call once per connection, before `filesByTime`: defining a function makes SQLite recompile all prepared statements.
 */
export function defineCrawlOf(database: DatabaseSync): void {
  database.function("crawl_of", { deterministic: true }, (name) => crawlOf(String(name)) ?? null);
}

export function filesByTime(database: DatabaseSync, input: FilesInput): FilesByTime {
  const { collections, filenames, formats, crawls, from, before, skip, limit } = input;
  const listOf = (values: readonly unknown[] | undefined) => (values === undefined ? null : JSON.stringify(values));
  const globs = filenames?.map((name) => name.replaceAll("[", "[[]"));
  const wanted = {
    collections: JSON.stringify(collections),
    formats: listOf(formats),
    crawls: listOf(crawls),
    // A file without a name is listed by its hash, with an extension.
    filenames: listOf(globs?.map((glob) => [glob, glob.replace(/\..*$/, "")])),
    from: from ?? Number.MIN_SAFE_INTEGER,
    before: before ?? Number.MAX_SAFE_INTEGER,
  };
  const count = prepared(database, `SELECT count(*) AS count ${WANTED}`).get(wanted);
  // Only the sequences are sorted, because the listed columns cost much more.
  const page = `SELECT ${LISTED_COLUMNS} FROM blobs b CROSS JOIN collections c ON c.id = b.collection
    WHERE b.sequence IN (SELECT b.sequence ${WANTED} ORDER BY b.sequence LIMIT :limit OFFSET :skip) ORDER BY b.sequence`;
  const files = prepared(database, page).all({ ...wanted, limit, skip });
  return { count: Number(count?.["count"]), files: files.map(toBlob) };
}
