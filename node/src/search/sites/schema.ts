/** The tables of `sites.db`. Everything in it is derived from the catalog, so a file that cannot be used is replaced. */
import type { DatabaseSync } from "node:sqlite";
import { openForWriting } from "../../archive/storage/database.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { limitPageCache } from "../../archive/storage/page-caches.ts";
import { isDatabaseError, removeDatabase } from "../index/schema.ts";

/** Values of the column `due`. The card of a `trimmed` site has lost captures that are no longer visible. */
export const DUE = { no: 0, outdated: 1, trimmed: 2 } as const;

const PAGE_BYTES = 1_024;
/** Changing the size of pages holds a copy of the database in memory. */
const MAX_CONVERTED_BYTES = 64 * 1024 ** 2;

/** The columns that filters read are in each index, so that a list never reads the table. */
const listIndex = (name: string, order: string): string =>
  `CREATE INDEX sites_by_${name} ON sites (collection, ${order}, site, years, words, listed) WHERE listed = 1`;

const addToTotal = (row: "old" | "new", amount: string): string =>
  `BEGIN INSERT INTO totals VALUES (${row}.collection, ${amount}) ON CONFLICT DO UPDATE SET listed = listed + excluded.listed; END`;

/**
 * `site` is a key of `site-layout.ts`, such as `org,example)`. Times are 14 digits as numbers.
 */
export const MIGRATIONS = [
  `CREATE TABLE position (epoch TEXT NOT NULL, file INTEGER NOT NULL, hash TEXT NOT NULL, withdrawal INTEGER NOT NULL);
   INSERT INTO position VALUES ('', 0, '', 0);
   CREATE TABLE applied (collection TEXT PRIMARY KEY, ranges TEXT NOT NULL, notes TEXT NOT NULL);
   CREATE TABLE file_sites (
     file INTEGER NOT NULL, collection TEXT NOT NULL, site TEXT NOT NULL, PRIMARY KEY (file, site)) WITHOUT ROWID;
   CREATE TABLE sites (
     collection TEXT NOT NULL, site TEXT NOT NULL, due INTEGER NOT NULL, is_unread INTEGER NOT NULL DEFAULT 0,
     listed INTEGER NOT NULL DEFAULT 0, featured INTEGER, name TEXT, words TEXT, years TEXT, captures INTEGER,
     first INTEGER, last INTEGER, hidden_first INTEGER, hidden_last INTEGER, embargoed INTEGER,
     PRIMARY KEY (collection, site)) WITHOUT ROWID;
   CREATE TABLE summaries (collection TEXT NOT NULL, site TEXT NOT NULL, json TEXT NOT NULL, UNIQUE (collection, site));
   CREATE TRIGGER clear_summary AFTER UPDATE OF due ON sites WHEN new.due = ${DUE.trimmed}
     BEGIN DELETE FROM summaries WHERE collection = new.collection AND site = new.site; END;
   CREATE INDEX sites_due ON sites (collection, due DESC, featured DESC, captures DESC) WHERE due > 0;
   CREATE INDEX sites_unread ON sites (is_unread) WHERE is_unread = 1;
   CREATE INDEX sites_embargoed ON sites (collection, embargoed) WHERE embargoed IS NOT NULL;
   ${listIndex("featured", "featured DESC, captures DESC")};
   ${listIndex("title", "name")};
   ${listIndex("captures", "captures DESC")};
   ${listIndex("newest", "last DESC")};
   ${listIndex("oldest", "first")}`,
  // `days` is JSON: captures and bytes by day.
  `ALTER TABLE applied ADD COLUMN layout TEXT NOT NULL DEFAULT '[]';
   CREATE TABLE usage (
     collection TEXT NOT NULL, site TEXT NOT NULL, address TEXT NOT NULL, captures INTEGER NOT NULL,
     bytes INTEGER NOT NULL, days TEXT NOT NULL, UNIQUE (collection, site));
   CREATE INDEX usage_totals ON usage (collection, address, captures, bytes)`,
  "CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID",
  // Restrictions now cover tracking parameters. Applying them anew counts the affected sites again.
  `UPDATE sites SET due = ${DUE.outdated} WHERE due = ${DUE.no} AND collection IN (SELECT collection FROM applied WHERE ranges <> '[]');
   UPDATE applied SET ranges = '[]'`,
  // `has_redirect`: redirects, hidden or not, lie on the way from the root to the home page. Stored cards did not follow them.
  // `redirect_last`: the time of the latest visible one.
  `ALTER TABLE sites ADD COLUMN has_redirect INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE sites ADD COLUMN redirect_last INTEGER;
   CREATE INDEX sites_redirected ON sites (collection, redirect_last) WHERE redirect_last IS NOT NULL;
   UPDATE sites SET due = ${DUE.outdated} WHERE due = ${DUE.no} AND captures > 0`,
  // `page-store.ts` describes `pages`, `page_order` and `counts`; `catalog-follower.ts` the tables of files. The stored cards
  // stay until all files have been read again.
  `DROP TRIGGER clear_summary; DROP INDEX sites_embargoed; DROP INDEX sites_redirected;
   ${["hidden_first", "hidden_last", "embargoed", "has_redirect", "redirect_last"].map((name) => `ALTER TABLE sites DROP COLUMN ${name};`).join("")}
   ALTER TABLE sites ADD COLUMN counts TEXT;
   UPDATE sites SET due = ${DUE.outdated} WHERE due = ${DUE.no};
   ALTER TABLE applied ADD COLUMN embargo INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE position ADD COLUMN copy INTEGER NOT NULL DEFAULT 0;
   CREATE TABLE followed (collection TEXT PRIMARY KEY, file INTEGER NOT NULL, capture INTEGER NOT NULL) WITHOUT ROWID;
   CREATE TABLE file_keys (
     file INTEGER NOT NULL, capture INTEGER NOT NULL, collection TEXT NOT NULL, keys BLOB NOT NULL, UNIQUE (file, capture));
   CREATE TABLE repeats (file INTEGER PRIMARY KEY, is_applied INTEGER NOT NULL);
   CREATE TABLE file_usage (
     file INTEGER NOT NULL, site TEXT NOT NULL, collection TEXT NOT NULL, day TEXT NOT NULL, captures INTEGER NOT NULL,
     bytes REAL NOT NULL, PRIMARY KEY (file, site)) WITHOUT ROWID;
   CREATE INDEX file_usage_by_site ON file_usage (collection, site, file, day, captures, bytes);
   CREATE TABLE pages (
     collection TEXT NOT NULL, urlkey TEXT NOT NULL, hidden INTEGER, embargoed INTEGER, share TEXT NOT NULL,
     captures BLOB NOT NULL, UNIQUE (collection, urlkey));
   CREATE INDEX pages_hidden ON pages (collection, hidden, urlkey) WHERE hidden IS NOT NULL;
   CREATE INDEX pages_embargoed ON pages (collection, embargoed) WHERE embargoed IS NOT NULL;
   CREATE TABLE page_order (
     collection TEXT NOT NULL, site TEXT NOT NULL, axis INTEGER NOT NULL, value INTEGER NOT NULL, path TEXT NOT NULL,
     file INTEGER NOT NULL, capture INTEGER NOT NULL, captures INTEGER NOT NULL,
     PRIMARY KEY (collection, site, axis, value, path)) WITHOUT ROWID;
   CREATE TABLE tasks (
     id INTEGER PRIMARY KEY AUTOINCREMENT, collection TEXT NOT NULL, kind TEXT NOT NULL, key_from TEXT NOT NULL,
     key_to TEXT NOT NULL, time_from INTEGER NOT NULL, time_to INTEGER NOT NULL);
   CREATE INDEX tasks_by_kind ON tasks (kind, collection)`,
  // `site-usage.ts` describes `host_usage`. All files are read again to fill it, and to rank the PDF files of all hosts.
  `CREATE TABLE host_usage (
     run INTEGER NOT NULL, site TEXT NOT NULL, file INTEGER NOT NULL, collection TEXT NOT NULL, captures INTEGER NOT NULL,
     bytes INTEGER NOT NULL, PRIMARY KEY (run, site, file)) WITHOUT ROWID;
   DELETE FROM followed; DELETE FROM file_usage`,
  // The number of listed sites, which each page of a list shows.
  `CREATE TABLE totals (collection TEXT PRIMARY KEY, listed INTEGER NOT NULL) WITHOUT ROWID;
   INSERT INTO totals SELECT collection, count(*) FROM sites WHERE listed = 1 GROUP BY collection;
   CREATE TRIGGER site_added AFTER INSERT ON sites WHEN new.listed = 1 ${addToTotal("new", "1")};
   CREATE TRIGGER site_changed AFTER UPDATE OF listed ON sites ${addToTotal("new", "new.listed - old.listed")};
   CREATE TRIGGER site_removed AFTER DELETE ON sites WHEN old.listed = 1 ${addToTotal("old", "-1")}`,
];

/** Replaces a file that is damaged or of a later version. @throws {StorageError} */
export function openSiteDatabase(file: string): DatabaseSync {
  try {
    return opened(file);
  } catch (error) {
    if (!(error instanceof StorageError && ["INDEX_DAMAGED", "INDEX_NEWER"].includes(error.code))) throw error;
  }
  removeDatabase(file);
  return opened(file);
}

function opened(file: string): DatabaseSync {
  const database = openForWriting(file, MIGRATIONS);
  useSmallPages(database);
  // Counting and making the cards pass over the same rows, which for a thousand scattered hosts take about 15 MB.
  limitPageCache(database, "bulkWriter");
  // A power cut may undo the last transactions, each together with its position.
  database.exec("PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 32768; PRAGMA journal_size_limit = 33554432");
  // Summaries have the titles of pages.
  database.exec("PRAGMA secure_delete = ON");
  return database;
}

/** A new capture changes a short row in a dozen tables and indexes, and each costs a whole page of the database. */
function useSmallPages(database: DatabaseSync): void {
  const sql = `SELECT 1 FROM pragma_page_size, pragma_page_count WHERE page_size <> ${PAGE_BYTES}
    AND page_size * page_count <= ${MAX_CONVERTED_BYTES}`;
  if (database.prepare(sql).get() === undefined) return;
  try {
    database.exec(`PRAGMA journal_mode = DELETE; PRAGMA page_size = ${PAGE_BYTES}; VACUUM`);
  } catch (error) {
    // On a full volume, the file works with the pages that it has.
    if (!isDatabaseError(error)) throw error;
  }
  database.exec("PRAGMA journal_mode = WAL");
}
