/** The tables of the database of a crawl. */
import type { Migration } from "../../../archive/storage/database.ts";
import { FINDINGS_SCHEMA } from "./findings.ts";

export const MIGRATIONS: readonly Migration[] = [
  `CREATE TABLE run (
     id INTEGER PRIMARY KEY CHECK (id = 1), definition TEXT NOT NULL, begun_ms INTEGER NOT NULL, state TEXT NOT NULL,
     pages INTEGER NOT NULL DEFAULT 0, bytes INTEGER NOT NULL DEFAULT 0, file TEXT, file_bytes INTEGER
   );
   CREATE TABLE seeds (url TEXT PRIMARY KEY) WITHOUT ROWID;
   CREATE TABLE urls (
     id INTEGER PRIMARY KEY, url TEXT NOT NULL UNIQUE, host TEXT NOT NULL, depth INTEGER NOT NULL,
     level INTEGER NOT NULL, attempts INTEGER NOT NULL DEFAULT 0, state TEXT NOT NULL DEFAULT 'waiting'
   );
   CREATE INDEX waiting ON urls (host, level DESC, depth, id) WHERE state = 'waiting';
   CREATE INDEX states ON urls (state);
   CREATE TABLE payloads (url TEXT PRIMARY KEY, digest TEXT NOT NULL, date TEXT NOT NULL) WITHOUT ROWID`,
  // `key`: the URL without session ids; `url`: with the one that the site requires. `sent`: digest of the cookies that
  // led to a redirect.
  `ALTER TABLE urls RENAME COLUMN url TO key;
   ALTER TABLE urls ADD COLUMN url TEXT;
   ALTER TABLE urls ADD COLUMN hops INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE urls ADD COLUMN sent TEXT;
   ALTER TABLE urls ADD COLUMN repeats INTEGER NOT NULL DEFAULT 0`,
  // `entries`: pages of feeds that earlier runs have captured.
  `ALTER TABLE urls ADD COLUMN origin TEXT;
   CREATE TABLE entries (key TEXT PRIMARY KEY) WITHOUT ROWID`,
  // `visited`: pages that count towards the limit; `repeated`: those that repeatedly duplicated earlier ones. `chain`:
  // how many such pages in a row led to a URL. `originals`: where the archive has each payload.
  `ALTER TABLE run ADD COLUMN visited INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE run ADD COLUMN repeated INTEGER NOT NULL DEFAULT 0;
   UPDATE run SET visited = pages;
   ALTER TABLE urls ADD COLUMN chain INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE urls ADD COLUMN problem TEXT;
   ALTER TABLE urls ADD COLUMN detail TEXT;
   CREATE INDEX problem_urls ON urls (problem, id) WHERE problem IS NOT NULL;
   CREATE TABLE originals (digest TEXT PRIMARY KEY, url TEXT NOT NULL, date TEXT NOT NULL) WITHOUT ROWID;
   INSERT OR IGNORE INTO originals SELECT digest, url, date FROM payloads;
   DROP INDEX waiting;
   CREATE INDEX waiting ON urls (host, level DESC, chain > 0, depth, id) WHERE state = 'waiting';
   ${FINDINGS_SCHEMA}`,
  `CREATE TABLE hosts (host TEXT PRIMARY KEY, pages INTEGER NOT NULL, bytes INTEGER NOT NULL) WITHOUT ROWID`,
  // Characters of all URLs of the run.
  `ALTER TABLE run ADD COLUMN url_chars INTEGER NOT NULL DEFAULT 0`,
  // `halted_ms`: when the run was paused or ended. `paused_ms`: duration of its past pauses. The others describe a URL's response.
  `ALTER TABLE run ADD COLUMN halted_ms INTEGER;
   ALTER TABLE run ADD COLUMN paused_ms INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE urls ADD COLUMN status INTEGER;
   ALTER TABLE urls ADD COLUMN bytes INTEGER;
   ALTER TABLE urls ADD COLUMN date TEXT;
   CREATE INDEX error_urls ON urls (id) WHERE status >= 400`,
  // `site`: the site of a shared crawl for which a URL is needed. `file`: the file with its records. `listed`: a sitemap
  // that was named, not guessed.
  `ALTER TABLE urls ADD COLUMN site TEXT;
   ALTER TABLE urls ADD COLUMN file TEXT;
   ALTER TABLE urls ADD COLUMN listed INTEGER;
   ALTER TABLE run ADD COLUMN seeds INTEGER;
   CREATE INDEX sites ON urls (site, state) WHERE site IS NOT NULL;
   CREATE TABLE omissions (
     kind TEXT PRIMARY KEY, example TEXT NOT NULL, documents INTEGER NOT NULL, links INTEGER NOT NULL
   ) WITHOUT ROWID`,
  // `seed`: id of the seed that led to a URL. `browser`: it is opened in a browser. The state `held`: it waits, but is not
  // fetched now; `unwanted`: its seed was removed.
  // `seeds.id`: NULL for the target of a redirect. `ended_as` and `earlier_bytes`: from before the last retry.
  // `orders`: the last order for each site. `files.hash`: NULL until it is finished.
  `ALTER TABLE urls ADD COLUMN seed INTEGER;
   ALTER TABLE urls ADD COLUMN browser INTEGER;
   CREATE INDEX seed_urls ON urls (seed) WHERE seed IS NOT NULL;
   ALTER TABLE seeds ADD COLUMN site TEXT;
   ALTER TABLE seeds ADD COLUMN id INTEGER;
   ALTER TABLE seeds ADD COLUMN has_scheme INTEGER;
   CREATE INDEX site_seeds ON seeds (site) WHERE site IS NOT NULL;
   ALTER TABLE run ADD COLUMN retries INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE run ADD COLUMN ended_as TEXT;
   ALTER TABLE run ADD COLUMN earlier_bytes INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE originals ADD COLUMN file TEXT;
   CREATE TABLE orders (site TEXT PRIMARY KEY, key TEXT, attempt TEXT NOT NULL) WITHOUT ROWID;
   CREATE TABLE files (name TEXT PRIMARY KEY, hash TEXT, size INTEGER) WITHOUT ROWID;
   CREATE TABLE site_files (site TEXT NOT NULL, file TEXT NOT NULL, PRIMARY KEY (site, file)) WITHOUT ROWID;
   CREATE TABLE past_seeds (
     begun_ms INTEGER NOT NULL, id INTEGER NOT NULL, result TEXT NOT NULL, PRIMARY KEY (begun_ms, id)
   ) WITHOUT ROWID`,
  // `sources`: the documents that named URLs, as JSON. Many have the same import map.
  `ALTER TABLE urls ADD COLUMN source INTEGER;
   CREATE TABLE sources (id INTEGER PRIMARY KEY, json TEXT NOT NULL, import_map TEXT);
   CREATE TABLE import_maps (digest TEXT PRIMARY KEY, json TEXT NOT NULL)`,
  // What the browser has learnt about the controls of pages, in the order of learning.
  "CREATE TABLE controls (key TEXT PRIMARY KEY, count INTEGER NOT NULL)",
  // The targets of redirects come first at their depth. For sitemaps, `hops` also counts their nesting.
  `DROP INDEX waiting;
   CREATE INDEX waiting ON urls (host, level DESC, chain > 0, depth, hops = 0 OR origin IS 'sitemap', id)
   WHERE state = 'waiting'`,
];

/** `user_version` from which on a database has the columns of URL lists. Those of ended crawls are not migrated. */
export const LISTABLE_VERSION = 7;
/** The same for the results of seeds. */
export const SEED_RESULTS_VERSION = 9;
/** In the folder of a crawl. */
export const FRONTIER_FILE = "frontier.db";
