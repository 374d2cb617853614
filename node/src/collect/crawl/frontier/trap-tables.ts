/** The tables in which a run remembers its identical pages and its junk. They are no migration, so that an earlier version can open the database. */
import type { DatabaseSync } from "node:sqlite";

/**
 * `identities`: the first URL of each page in each folder. `copy_links`: the URLs that only copies of a page link to,
 * with the `place` of the trap if they were skipped. `copy_steps`: how often such a link has led to a nested copy.
 * `token_pages`: URLs without one of their random parts, and whether it made a difference. `junk_urls`: those
 * that have counted as junk. `named_pages`: the pages with content that the lists of a form link to.
 * `passages`: what each page has added to the seen ones. `trap_run`: the run of all these.
 */
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS identities (
    identity TEXT NOT NULL, folder TEXT NOT NULL, url TEXT NOT NULL, PRIMARY KEY (identity, folder)
  ) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS copy_links (
    id INTEGER PRIMARY KEY, identity TEXT NOT NULL, step TEXT NOT NULL, tries INTEGER NOT NULL, place TEXT
  );
  CREATE INDEX IF NOT EXISTS skipped_copies ON copy_links (identity) WHERE place IS NOT NULL;
  CREATE TABLE IF NOT EXISTS copy_steps (
    identity TEXT NOT NULL, step TEXT NOT NULL, copies INTEGER NOT NULL, PRIMARY KEY (identity, step)
  ) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS token_pages (
    address TEXT PRIMARY KEY, slot TEXT NOT NULL, url TEXT NOT NULL, identity TEXT NOT NULL, verdict TEXT
  );
  CREATE INDEX IF NOT EXISTS token_slots ON token_pages (slot) WHERE verdict IS NOT NULL;
  CREATE TABLE IF NOT EXISTS junk_urls (id INTEGER PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS named_pages (form TEXT NOT NULL, id INTEGER NOT NULL, PRIMARY KEY (form, id)) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS passages (id INTEGER PRIMARY KEY, checksums BLOB NOT NULL);
  CREATE TABLE IF NOT EXISTS trap_run (begun_ms INTEGER NOT NULL)`;

/**
 * `url_groups`: for each form of addresses, how many were junk (`run`: in a row) or had content, whether one has led to
 * content, and how many URLs it has `met` as a trap. `skipped_urls`: with the form whose recovery returns them to the queue.
 * `marking_hosts`: whether `noindex` means anything there. The trigger also works when an earlier version begins a run.
 * Any page that such a version has queued may be the entry of a sitemap.
 */
const GROUPS_SCHEMA = `
  ALTER TABLE urls ADD COLUMN hint INTEGER NOT NULL DEFAULT 0;
  ALTER TABLE urls ADD COLUMN via INTEGER;
  UPDATE urls SET listed = 1 WHERE state IN ('waiting', 'running', 'held') AND level = 0 AND origin IS NULL;
  CREATE TABLE url_groups (
    form TEXT PRIMARY KEY, run INTEGER NOT NULL DEFAULT 0, junk INTEGER NOT NULL DEFAULT 0,
    content INTEGER NOT NULL DEFAULT 0, has_led INTEGER NOT NULL DEFAULT 0, met INTEGER NOT NULL DEFAULT 0,
    is_released INTEGER NOT NULL DEFAULT 0
  ) WITHOUT ROWID;
  CREATE TABLE skipped_urls (id INTEGER PRIMARY KEY, form TEXT NOT NULL, place TEXT NOT NULL);
  CREATE INDEX skipped_forms ON skipped_urls (form);
  CREATE TABLE marking_hosts (host TEXT PRIMARY KEY, is_heeded INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TRIGGER outdated_groups AFTER INSERT ON run
  BEGIN DELETE FROM url_groups; DELETE FROM skipped_urls; DELETE FROM marking_hosts; END`;

/** An earlier version leaves the rows when it begins the next run. */
export function openTrapTables(database: DatabaseSync): void {
  database.exec(SCHEMA);
  const hasGroups = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'url_groups'").get() !== undefined;
  if (!hasGroups) database.exec(GROUPS_SCHEMA);
  const isOutdated = "SELECT 1 FROM run WHERE begun_ms IS NOT (SELECT begun_ms FROM trap_run)";
  if (database.prepare(isOutdated).get() !== undefined) clearTrapTables(database);
}

/** Call it after the new run is stored. */
export function clearTrapTables(database: DatabaseSync): void {
  database.exec(
    `DELETE FROM identities; DELETE FROM copy_links; DELETE FROM copy_steps; DELETE FROM token_pages;
     DELETE FROM junk_urls; DELETE FROM named_pages; DELETE FROM passages;
     DELETE FROM trap_run; INSERT INTO trap_run SELECT begun_ms FROM run`,
  );
}
