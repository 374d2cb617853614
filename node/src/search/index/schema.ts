/**
 * The tables, settings and version of the full-text database. The two former versions are migrated. A database with any
 * other version or analyser is deleted and rebuilt from the blobs, because it holds nothing that they do not.
 */
import { existsSync, renameSync, rmSync, statSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { limitPageCache } from "../../archive/storage/page-caches.ts";
import { ANALYZER } from "../text/analyzer.ts";
import { FullTextError } from "./errors.ts";
import { noteAllSpellings, SPELLINGS } from "./spellings.ts";

/** Changes with the tables and with the rules of the analyser. */
const VERSION = `9:${ANALYZER}`;
const VERSION_8 = `8:${ANALYZER}`;
const VERSION_7 = `7:${ANALYZER}`;
/** SQLite result codes that mean the file itself is bad: SQLITE_CORRUPT, SQLITE_NOTADB. */
const DAMAGE_CODES = new Set([11, 26]);

const TABLES = `
CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
-- 'sequence': the files up to here are indexed, set aside, or in the backlog. Only earlier versions use the next two columns.
-- 'withdrawn': the last withdrawal whose text has been removed.
CREATE TABLE cursor(id INTEGER PRIMARY KEY CHECK (id = 1), sequence INTEGER NOT NULL, ordinal INTEGER NOT NULL,
  attempts INTEGER NOT NULL, withdrawn INTEGER NOT NULL);
INSERT INTO cursor VALUES (1, 0, 0, 0, 0);
-- Ids of pages and documents are never reused: readers cache attributes by them.
CREATE TABLE pages(id INTEGER PRIMARY KEY AUTOINCREMENT, collection TEXT NOT NULL, urlkey TEXT NOT NULL, UNIQUE(collection, urlkey));
-- One text of a page. 'digest' is a blob in a shared document: the hash of all that is indexed, which several payloads can
-- have. In an unshared document it is the digest of its one payload. 'rev' orders changes for readers' caches, 'tie' decides
-- between equal scores.
CREATE TABLE docs(
  id INTEGER PRIMARY KEY AUTOINCREMENT, page INTEGER NOT NULL, digest TEXT NOT NULL, url TEXT NOT NULL, host TEXT NOT NULL,
  mime TEXT NOT NULL, language TEXT, title TEXT NOT NULL, title_words INTEGER NOT NULL, length INTEGER NOT NULL,
  depth INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL, simhash_a INTEGER NOT NULL,
  simhash_b INTEGER NOT NULL, tie INTEGER NOT NULL, blob INTEGER NOT NULL, rev INTEGER NOT NULL, UNIQUE(page, digest));
CREATE INDEX docs_rev ON docs(rev);
-- Removed documents, in the same order of changes. 'in_postings': their postings have not been purged yet.
CREATE TABLE removed_docs(rev INTEGER PRIMARY KEY, doc INTEGER NOT NULL, in_postings INTEGER NOT NULL DEFAULT 1);
CREATE INDEX removed_docs_in_postings ON removed_docs(doc) WHERE in_postings = 1;
-- Captures of a document. 'text' = 1: the blob holds the payload itself, so the text stays when other blobs are withdrawn.
-- 'text' = 2: browser-rendered text, which is not a capture.
CREATE TABLE sightings(page INTEGER NOT NULL, timestamp INTEGER NOT NULL, doc INTEGER NOT NULL, blob INTEGER NOT NULL,
  text INTEGER NOT NULL, PRIMARY KEY(page, timestamp, doc, blob)) WITHOUT ROWID;
CREATE INDEX sightings_by_blob ON sightings(blob);
-- Revisits whose text has not been indexed yet, because files arrive in any order. They become sightings when it is.
CREATE TABLE waiting(collection TEXT NOT NULL, urlkey TEXT NOT NULL, digest TEXT NOT NULL, timestamp INTEGER NOT NULL,
  blob INTEGER NOT NULL, PRIMARY KEY(collection, urlkey, digest, timestamp, blob)) WITHOUT ROWID;
CREATE INDEX waiting_by_blob ON waiting(blob);
-- Texts in passages (passages.ts). 'id' is made of the document and the number of the passage, 'word' is the number of its
-- first word in the document, 'bytes' its length before it was compressed.
CREATE TABLE passages(id INTEGER PRIMARY KEY, word INTEGER NOT NULL, bytes INTEGER NOT NULL, text BLOB NOT NULL);
-- Segments of postings (postings.ts): the documents of each term, with impacts and positions. Small ones are merged.
CREATE TABLE segments(id INTEGER PRIMARY KEY, bytes INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL);
-- Blocks of terms in their order (term-blocks.ts), found by their first term.
CREATE TABLE postings(id INTEGER PRIMARY KEY, block BLOB NOT NULL);
CREATE TABLE term_blocks(segment INTEGER NOT NULL, first TEXT NOT NULL, id INTEGER NOT NULL, PRIMARY KEY(segment, first))
  WITHOUT ROWID;
-- Positions of common words, in chunks to which their postings refer (position-chunks.ts).
CREATE TABLE places(id INTEGER PRIMARY KEY, chunk BLOB NOT NULL);
CREATE TABLE blob_stats(blob INTEGER PRIMARY KEY, hash TEXT NOT NULL, docs INTEGER NOT NULL, total_len INTEGER NOT NULL);
-- Blobs that were set aside; another version of the program retries each once.
CREATE TABLE failures(sequence INTEGER PRIMARY KEY, hash TEXT NOT NULL, reason TEXT NOT NULL, program TEXT NOT NULL);
`;

/** What version 7 lacks. Its programs would keep showing a borrowed text whose original is hidden. */
const ADDED_TABLES = `
-- Revisits that name another URL, whose key is 'target', as their original. 'due_ms': when to look for that original.
CREATE TABLE IF NOT EXISTS revisit_targets(collection TEXT NOT NULL, urlkey TEXT NOT NULL, digest TEXT NOT NULL,
  blob INTEGER NOT NULL, target TEXT NOT NULL, url TEXT NOT NULL, due_ms INTEGER,
  UNIQUE(collection, urlkey, digest, blob, target));
CREATE INDEX IF NOT EXISTS revisit_targets_by_target ON revisit_targets(collection, target, digest);
CREATE INDEX IF NOT EXISTS revisit_targets_by_blob ON revisit_targets(blob);
CREATE INDEX IF NOT EXISTS revisit_targets_due ON revisit_targets(due_ms) WHERE due_ms IS NOT NULL;
-- Documents of such revisits, each with the capture whose text it has.
CREATE TABLE IF NOT EXISTS borrowed(doc INTEGER PRIMARY KEY, collection TEXT NOT NULL, urlkey TEXT NOT NULL,
  timestamp INTEGER NOT NULL, blob INTEGER NOT NULL);
CREATE INDEX IF NOT EXISTS borrowed_by_key ON borrowed(collection, urlkey);
CREATE INDEX IF NOT EXISTS borrowed_by_blob ON borrowed(blob);
`;

/** Earlier programs can use a database that has these, so they need no other version. */
const OMISSIONS = `
-- The words before the menus of a page. NULL: it has no menus.
ALTER TABLE docs ADD COLUMN main_words INTEGER;
-- Documents that lack some or all of their text. 'due_ms': when to read one again.
CREATE TABLE omissions(doc INTEGER PRIMARY KEY, collection TEXT NOT NULL, reason TEXT NOT NULL, retries INTEGER NOT NULL,
  due_ms INTEGER);
CREATE INDEX omissions_by_collection ON omissions(collection);
CREATE INDEX omissions_due ON omissions(due_ms) WHERE due_ms IS NOT NULL;
CREATE TRIGGER omissions_of_removed AFTER DELETE ON docs BEGIN DELETE FROM omissions WHERE doc = old.id; END;
`;

/** Earlier programs can use a database that has these, too. */
const ARRIVALS = `
-- Documents that were read again, each with the id that it had first.
CREATE TABLE arrivals(doc INTEGER PRIMARY KEY, arrival INTEGER NOT NULL);
CREATE TRIGGER arrivals_of_removed AFTER DELETE ON docs BEGIN DELETE FROM arrivals WHERE doc = old.id; END;
`;

/** Earlier programs can use a database that has these, too. Their documents get no status. */
const CLASSES = `
-- The lowest HTTP status with which a text was captured. NULL: it has to be looked up (document-classes.ts).
ALTER TABLE docs ADD COLUMN status INTEGER;
ALTER TABLE docs ADD COLUMN class TEXT DEFAULT 'page';
-- NULL: readers see the indexed title.
ALTER TABLE docs ADD COLUMN shown_title TEXT;
CREATE INDEX docs_unclassified ON docs(id) WHERE status IS NULL;
`;

/** Earlier programs can use a database that has these, too. Their documents have NULL in both. */
const READERS = `
-- The version that extracted a text (reader-versions.ts), and the checksum of the result.
ALTER TABLE docs ADD COLUMN reader INTEGER;
ALTER TABLE docs ADD COLUMN text_hash INTEGER;
-- Those programs read PDFs more slowly.
UPDATE omissions SET retries = 0, due_ms = 0
  WHERE reason = 'too-slow' AND (SELECT mime FROM docs WHERE id = doc) LIKE '%pdf';
`;

const SIGHTING_DIGESTS = `
-- The digest of the capture's payload (packed-digest.ts). NULL: the document is unshared, and has that digest.
ALTER TABLE sightings ADD COLUMN digest BLOB;
`;

const DIGEST_HINTS = `
-- The CRC-32 of the digest in each sighting of a page, for pages with many captures (sightings.ts).
CREATE TABLE IF NOT EXISTS digest_times(page INTEGER NOT NULL, hint INTEGER NOT NULL, timestamp INTEGER NOT NULL,
  PRIMARY KEY(page, hint, timestamp)) WITHOUT ROWID;
`;

const BACKLOG = `
-- Files that wait (backlog.ts). 'created': the date of the first record. 'ordinal': captures that are committed. 'attempts':
-- threads that started at that position; more than a few mean that the capture there crashes them.
CREATE TABLE backlog(blob INTEGER PRIMARY KEY, collection TEXT NOT NULL, size INTEGER NOT NULL DEFAULT 0,
  captures INTEGER NOT NULL DEFAULT 0, created INTEGER NOT NULL DEFAULT 0, from_source INTEGER NOT NULL DEFAULT 0,
  ordinal INTEGER NOT NULL DEFAULT 0, attempts INTEGER NOT NULL DEFAULT 0, renews INTEGER NOT NULL DEFAULT 0);
CREATE INDEX backlog_by_collection ON backlog(collection);
CREATE INDEX backlog_begun ON backlog(blob) WHERE (ordinal > 0 OR attempts > 0);
-- Earlier versions kept the files whose full text was switched off in this table. A file in whose middle they stopped is
-- beyond the cursor, and is read again from its start.
CREATE TABLE IF NOT EXISTS skipped(blob INTEGER PRIMARY KEY, collection TEXT NOT NULL);
INSERT INTO backlog(blob, collection, captures, renews)
  SELECT blob, collection, -1, blob IN (SELECT blob FROM blob_stats) FROM skipped;
DROP TABLE skipped;
UPDATE cursor SET ordinal = 0, attempts = 0;
`;

const RENDERED_TEXTS = `
-- The captures of rendered texts (rendered-texts.ts). 'adds': whether one adds to the page's capture of 'own_time', whose digest
-- and type have the checksum 'own_hash'. NULL: an earlier one does. 'due_ms': when to compare again. Earlier versions recorded none.
CREATE TABLE IF NOT EXISTS rendered_texts(collection TEXT NOT NULL, urlkey TEXT NOT NULL, digest TEXT NOT NULL,
  timestamp INTEGER NOT NULL, blob INTEGER NOT NULL, url TEXT NOT NULL, adds INTEGER, own_time INTEGER NOT NULL,
  own_hash INTEGER NOT NULL, due_ms INTEGER, UNIQUE(collection, urlkey, digest, timestamp, blob));
CREATE INDEX IF NOT EXISTS rendered_texts_by_blob ON rendered_texts(blob);
CREATE INDEX IF NOT EXISTS rendered_texts_due ON rendered_texts(due_ms) WHERE due_ms IS NOT NULL;
`;

/** Ids in one block of attributes. It is part of the stored format. */
export const BLOCK_DOCS = 4_096;
/** A block with more changed documents is packed again. */
const MAX_CHANGED_DOCS = BLOCK_DOCS / 16;
const docsOfBlock = (block: string): string =>
  `doc >= ${block} * ${BLOCK_DOCS} AND doc < (${block} + 1) * ${BLOCK_DOCS}`;

/** Earlier programs can use a database that has these, too: the triggers also follow their changes. */
const ATTRIBUTE_BLOCKS = `
-- See attribute-blocks.ts. 'rev': the last revision of the index when it was packed.
CREATE TABLE attribute_blocks(block INTEGER PRIMARY KEY, rev INTEGER NOT NULL, checksum INTEGER NOT NULL,
  names TEXT NOT NULL, numbers BLOB NOT NULL, spans BLOB NOT NULL);
-- Documents that have changed since their block was packed.
CREATE TABLE changed_docs(doc INTEGER PRIMARY KEY);
CREATE TRIGGER block_of_changed AFTER UPDATE OF rev ON docs
WHEN old.id / ${BLOCK_DOCS} IN (SELECT block FROM attribute_blocks) AND old.id NOT IN (SELECT doc FROM changed_docs) BEGIN
  INSERT INTO changed_docs VALUES (old.id);
  DELETE FROM attribute_blocks WHERE block = old.id / ${BLOCK_DOCS}
    AND (SELECT count(*) FROM changed_docs WHERE ${docsOfBlock("block")}) > ${MAX_CHANGED_DOCS};
END;
-- Nothing of a withdrawn document may stay.
CREATE TRIGGER block_of_removed AFTER DELETE ON docs BEGIN DELETE FROM attribute_blocks WHERE block = old.id / ${BLOCK_DOCS}; END;
CREATE TRIGGER changes_of_block AFTER DELETE ON attribute_blocks BEGIN DELETE FROM changed_docs WHERE ${docsOfBlock("old.block")}; END;
`;

/** Has a ledger export its documents with revisits again, because OpenSearch must know which captures hold their texts. */
const EXPORT_REVISITS = `
UPDATE docs SET rev = changed.rev FROM (
  SELECT doc, row_number() OVER () + max((SELECT max(rev) FROM docs), (SELECT coalesce(max(rev), 0) FROM removed_docs)) AS rev
  FROM (SELECT DISTINCT doc FROM sightings WHERE text = 0)) AS changed WHERE id = changed.doc`;

const NOTE_STEM_ONLY_DOCS = "INSERT OR REPLACE INTO meta SELECT 'stem_only', coalesce(max(id), 0) FROM docs";

/**
 * Documents up to this id were indexed before version 9: they have the stems of their words, but not the written forms.
 * The number stays the same after they have been replaced.
 *
 * @returns 0 for an index that began with version 9; infinity for a database that has not been migrated
 */
export function lastStemOnlyDoc(database: DatabaseSync): number {
  if (versionOf(database) !== VERSION) return Number.POSITIVE_INFINITY;
  return Number(prepared(database, "SELECT value FROM meta WHERE key = 'stem_only'").get()?.["value"] ?? 0);
}

/** False for a snapshot that an earlier program wrote. */
export function hasBorrowedTexts(database: DatabaseSync): boolean {
  return hasTable(database, "borrowed");
}

/** False for a snapshot that an earlier program wrote. It also lacks the column `main_words`. */
export function hasOmissions(database: DatabaseSync): boolean {
  return hasTable(database, "omissions");
}

/** False for a snapshot that an earlier program wrote. */
export function hasArrivals(database: DatabaseSync): boolean {
  return hasTable(database, "arrivals");
}

/** False for a snapshot that an earlier program wrote. */
export function hasClasses(database: DatabaseSync): boolean {
  return hasTable(database, "docs_unclassified");
}

function hasReaders(database: DatabaseSync): boolean {
  return database.prepare("SELECT 1 FROM pragma_table_info('docs') WHERE name = 'reader'").get() !== undefined;
}

/** False for a snapshot that an earlier program wrote. */
export function hasSightingDigests(database: DatabaseSync): boolean {
  return prepared(database, "SELECT 1 FROM pragma_table_info('sightings') WHERE name = 'digest'").get() !== undefined;
}

/** False for a snapshot that an earlier program wrote. */
export function hasAttributeBlocks(database: DatabaseSync): boolean {
  return hasTable(database, "attribute_blocks");
}

/** False for a snapshot that an earlier program wrote. */
export function hasSpellings(database: DatabaseSync): boolean {
  return prepared(database, "SELECT 1 FROM sqlite_master WHERE name = 'spellings'").get() !== undefined;
}

/** The number of the last change of any document. */
export function lastRevOf(database: DatabaseSync): number {
  const sql =
    "SELECT max((SELECT coalesce(max(rev), 0) FROM docs), (SELECT coalesce(max(rev), 0) FROM removed_docs)) AS rev";
  return Number(prepared(database, sql).get()?.["rev"]);
}

function hasTable(database: DatabaseSync, name: string): boolean {
  return database.prepare("SELECT 1 FROM sqlite_master WHERE name = ?").get(name) !== undefined;
}

/** Value of the column `text` in `sightings`. */
export const RENDERED_TEXT = 2;

const FILE_SUFFIXES = ["", "-wal", "-shm"] as const;
const DAMAGED = ".damaged";

function configure(database: DatabaseSync, write: boolean): void {
  database.exec("PRAGMA busy_timeout = 5000; PRAGMA temp_store = MEMORY");
  if (!write) {
    // Readers map the file into memory: the system then holds one copy for all of them, and can free it when memory is
    // short. SQLite maps 2 GiB at most; the rest goes through the cache.
    database.exec("PRAGMA query_only = ON; PRAGMA mmap_size = 2147418112");
    limitPageCache(database, "reader");
    return;
  }
  // NORMAL: a power cut may undo the last transactions together with their cursor; their captures are indexed again.
  database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
  // Always on, because a merge frees copies of words that may be withdrawn later (scrubber.ts).
  database.exec("PRAGMA secure_delete = ON");
  limitPageCache(database, "bulkWriter");
  // Batches change many of the same pages. With few checkpoints, a page is copied into the file once for several
  // batches. A log that grew beyond 32 MiB is cut back afterwards.
  database.exec("PRAGMA wal_autocheckpoint = 8192; PRAGMA journal_size_limit = 33554432");
}

function versionOf(database: DatabaseSync): string | undefined {
  if (!hasTable(database, "meta")) return undefined;
  const row = database.prepare("SELECT value FROM meta WHERE key = 'version'").get();
  return row === undefined ? undefined : String(row["value"]);
}

/** Whether an error thrown by SQLite says that the file is damaged. */
export function isDamage(error: unknown): boolean {
  return error instanceof Error && "errcode" in error && DAMAGE_CODES.has(Number(error.errcode) & 0xff);
}

/**
 * Whether an error was thrown by SQLite: a full disk, a locked or damaged file. Such errors are unrelated to the
 * indexed content.
 */
export function isDatabaseError(error: unknown): boolean {
  return error instanceof Error && "errcode" in error;
}

/** Inode of the database file, by which a replaced file is noticed; `undefined` while there is none. */
export function inodeOf(file: string): string | undefined {
  return statSync(file, { bigint: true, throwIfNoEntry: false })?.ino.toString();
}

/**
 * Moves a damaged database out of the way, so that the next open starts an empty one. The last damaged file is kept for
 * diagnosis, until a withdrawal is applied. Readers notice the new file by its inode.
 */
export function setAside(file: string): void {
  for (const suffix of FILE_SUFFIXES) {
    rmSync(`${file}${DAMAGED}${suffix}`, { force: true });
    if (existsSync(`${file}${suffix}`)) renameSync(`${file}${suffix}`, `${file}${DAMAGED}${suffix}`);
  }
}

/** Deletes the last damaged file, from which no text can be withdrawn. */
export function removeSetAside(file: string): void {
  removeDatabase(`${file}${DAMAGED}`);
}

/** Deletes a database that no thread has open. */
export function removeDatabase(file: string): void {
  for (const suffix of FILE_SUFFIXES) rmSync(`${file}${suffix}`, { force: true });
}

type Opened = DatabaseSync | "damaged" | "outdated";

/** @param version - `undefined` for an empty database */
function migrate(database: DatabaseSync, version: string | undefined): void {
  const steps = [
    version === undefined ? TABLES : "",
    ADDED_TABLES,
    hasOmissions(database) ? "" : OMISSIONS,
    hasArrivals(database) ? "" : ARRIVALS,
    hasClasses(database) ? "" : CLASSES,
    hasReaders(database) ? "" : READERS,
    hasAttributeBlocks(database) ? "" : ATTRIBUTE_BLOCKS,
    hasSightingDigests(database) ? "" : SIGHTING_DIGESTS,
    DIGEST_HINTS,
    RENDERED_TEXTS,
    SPELLINGS,
    hasTable(database, "backlog") ? "" : BACKLOG,
    version === VERSION_7 && hasTable(database, "export") ? EXPORT_REVISITS : "",
    version === VERSION ? "" : NOTE_STEM_ONLY_DOCS,
  ];
  const lacksSpellings = !hasSpellings(database);
  database.exec(`BEGIN; ${steps.join(";")}`);
  if (lacksSpellings) noteAllSpellings(database, lastRevOf(database));
  database.exec(`INSERT OR REPLACE INTO meta VALUES ('version', '${VERSION}'); COMMIT`);
}

const ADDED_IN_9 = ["digest_times", "backlog", "rendered_texts", "spellings"];

function openCurrent(file: string): Opened {
  const database = new DatabaseSync(file);
  try {
    configure(database, true);
    const version = versionOf(database);
    const additions = [hasOmissions, hasArrivals, hasClasses, hasReaders, hasAttributeBlocks, hasSightingDigests];
    const isComplete = additions.every((has) => has(database)) && ADDED_IN_9.every((name) => hasTable(database, name));
    if (version === VERSION && isComplete) return database;
    if (version === VERSION || version === VERSION_8 || version === VERSION_7 || version === undefined) {
      migrate(database, version);
      return database;
    }
  } catch (error) {
    database.close();
    if (isDamage(error)) return "damaged";
    throw error;
  }
  database.close();
  return "outdated";
}

/**
 * Opens the database for the one writer. A damaged file is set aside, an outdated one deleted; the indexer fills the
 * empty one that takes its place.
 *
 * @throws {FullTextError} `INDEX_DAMAGED` when even a new file cannot be used
 */
export function openWriter(file: string): DatabaseSync {
  const opened = openCurrent(file);
  if (opened instanceof DatabaseSync) return opened;
  if (opened === "damaged") setAside(file);
  else removeDatabase(file);
  const fresh = openCurrent(file);
  if (fresh instanceof DatabaseSync) return fresh;
  throw new FullTextError("INDEX_DAMAGED", { file });
}

/** Opens the database for a reader. The file must exist. */
export function openReader(file: string): DatabaseSync {
  const database = new DatabaseSync(file, { readOnly: true });
  configure(database, false);
  return database;
}
