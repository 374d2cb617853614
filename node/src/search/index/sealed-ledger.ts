/**
 * Prepares the ledger of OpenSearch for its move to a promoted primary, and adopts it there. Each member numbers its files
 * itself, so the former primary seals the ledger with the list of its files, and the new one translates the numbers.
 * Nothing else may have the ledger open. These functions take minutes for a large ledger, so call them in a thread.
 */
import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import { catalogQueries } from "../../archive/catalog/queries.ts";
import { inTransaction, openForReading } from "../../archive/storage/database.ts";
import type { LedgerIdentity, OfferedLedger } from "../../contract/member-api.ts";
import { FullTextError } from "./errors.ts";
import { keepFilePlaces } from "./file-places.ts";
import { IndexWriter } from "./index-writer.ts";
import { CHECKSUM_MODULUS, identityOf, type Totals } from "./ledger.ts";
import { renewalStateIn, storeRenewalState } from "./renewal-state.ts";
import { openWriter } from "./schema.ts";

interface LedgerPlace {
  readonly file: string;
  /** The catalog of this member. */
  readonly catalog: string;
}

/** What the index in OpenSearch must hold if this ledger really describes it. */
interface ExpectedDocuments {
  /** The totals of all documents except the pending ones. */
  readonly totals: Totals;
  /** Ids of the documents whose last change may or may not have reached the index. */
  readonly pending: readonly number[];
}

const FILES_PER_STEP = 1_000;

/**
 * Pairs the files of the two members. The number of captures must match too, because a file can give other captures when it
 * is read again.
 */
const MATCH_FILES = `
CREATE TABLE numbers(former INTEGER PRIMARY KEY, own INTEGER NOT NULL UNIQUE);
INSERT INTO numbers SELECT f.sequence, o.sequence FROM sealed_files f JOIN own_files o USING (collection, hash, captures)`;

const NUMBERED_TABLES = `SELECT t.name AS "table", c.name AS "column" FROM sqlite_master t, pragma_table_info(t.name) c
  WHERE t.type = 'table' AND (c.name = 'blob' OR (t.name = 'failures' AND c.name = 'sequence'))`;

const GONE_FILES = `SELECT blob FROM blob_stats UNION SELECT sequence FROM failures UNION SELECT blob FROM backlog
  EXCEPT SELECT former FROM numbers`;

export function readIdentity(file: string): LedgerIdentity {
  using database = new DatabaseSync(file);
  return identityOf(database);
}

/**
 * Adds the list of this member's files to the ledger. Safe to repeat. The seal lasts until the ledger is opened for
 * indexing, even if the catalog is rebuilt meanwhile.
 */
export function sealLedger({ file, catalog }: LedgerPlace): OfferedLedger {
  using database = openKnown(file);
  const stored = () => database.prepare("SELECT value FROM meta WHERE key = 'seal'").get()?.["value"];
  if (stored() === undefined) {
    inTransaction(database, () => {
      const { epoch } = copyFileList(catalog, database, "sealed_files");
      const waiting = database.prepare("SELECT 1 FROM sealed_files WHERE sequence > (SELECT sequence FROM export)");
      const seal = { id: randomUUID(), epoch, hasBacklog: waiting.get() !== undefined };
      database.prepare("INSERT INTO meta VALUES ('seal', ?)").run(JSON.stringify(seal));
    });
  }
  checkpoint(database, file);
  const seal = JSON.parse(String(stored())) as Pick<OfferedLedger, "id" | "epoch" | "hasBacklog">;
  return { ...identityOf(database), ...seal, sizeBytes: statSync(file).size };
}

/** Reads all of a received ledger. @throws if it is damaged, or of a version that this program cannot use */
export function checkLedger(file: string): Pick<OfferedLedger, "epoch"> & LedgerIdentity & ExpectedDocuments {
  {
    using unchanged = new DatabaseSync(file);
    const result = unchanged.prepare("PRAGMA quick_check(1)").get()?.["quick_check"];
    if (result !== "ok") throw new FullTextError("LEDGER_UNUSABLE", { reason: "it is damaged" });
  }
  using database = openKnown(file);
  const exported = "(SELECT rev FROM export)";
  const totals = database
    .prepare(
      `SELECT count(*) AS documents, total(rev % ${CHECKSUM_MODULUS}) AS checksum FROM docs WHERE rev <= ${exported}`,
    )
    .get();
  const pending = database
    .prepare(`SELECT id FROM docs WHERE rev > ${exported} UNION SELECT doc FROM removed_docs WHERE rev > ${exported}`)
    .iterate();
  return {
    ...identityOf(database),
    epoch: String(database.prepare("SELECT value ->> 'epoch' AS epoch FROM meta WHERE key = 'seal'").get()?.["epoch"]),
    totals: { documents: Number(totals?.["documents"]), checksum: Number(totals?.["checksum"]) },
    pending: Array.from(pending, (row) => Number(row["id"])),
  };
}

/**
 * Translates a sealed ledger to this member's catalog. Files that the catalog lacks are removed like withdrawn ones, and
 * files that the ledger lacks wait to be indexed. An interruption leaves the ledger unusable.
 */
export function adoptLedger(input: LedgerPlace & Pick<LedgerIdentity, "source" | "writer">): void {
  const { file, catalog, source } = input;
  using database = openKnown(file);
  const { lastSequence } = inTransaction(database, () => copyFileList(catalog, database, "own_files"));
  database.exec(MATCH_FILES);
  const writer = new IndexWriter(database);
  for (const row of database.prepare(GONE_FILES).all()) {
    while (!writer.remove({ sequence: 0, blob: Number(row["blob"]) }));
  }
  keepFilePlaces(database, "SELECT former AS blob FROM numbers");
  renumber(database);
  // The log must be flushed before the file is renamed.
  database.exec("PRAGMA synchronous = FULL");
  inTransaction(database, () => {
    carryProgress(database, lastSequence);
    database.exec("DROP TABLE numbers; DROP TABLE own_files");
    database.prepare("UPDATE export SET source = ?").run(source);
    database.prepare("INSERT OR REPLACE INTO meta VALUES ('writer', ?)").run(input.writer);
  });
  checkpoint(database, file);
}

/**
 * Opens a ledger, and refuses an empty one: `openWriter` replaces a damaged database, or one of an unknown version, with an
 * empty one.
 */
function openKnown(file: string): DatabaseSync {
  const database = openWriter(file);
  if (database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'export'").get() !== undefined) return database;
  database.close();
  throw new FullTextError("LEDGER_UNUSABLE", { reason: "it is damaged, or another version has written it" });
}

/** Empties the write-ahead log, because only the database file is sent to the new primary. */
function checkpoint(database: DatabaseSync, file: string): void {
  if (database.prepare("PRAGMA wal_checkpoint(TRUNCATE)").get()?.["busy"] !== 0)
    throw new FullTextError("LEDGER_UNUSABLE", { reason: `${file} is in use` });
}

/** Copies one consistent state of the catalog's files into a new table. */
function copyFileList(
  catalog: string,
  ledger: DatabaseSync,
  table: "sealed_files" | "own_files",
): { readonly epoch: string; readonly lastSequence: number } {
  ledger.exec(`CREATE TABLE ${table}(sequence INTEGER PRIMARY KEY, collection TEXT NOT NULL, hash TEXT NOT NULL,
    captures INTEGER NOT NULL, UNIQUE(collection, hash))`);
  const add = ledger.prepare(`INSERT INTO ${table} VALUES (:sequence, :collection, :hash, :captures)`);
  using database = openForReading(catalog);
  const queries = catalogQueries(database);
  database.exec("BEGIN");
  const { epoch, lastSequence } = queries.changes({ collection: "", after: 0, limit: 1 });
  for (let after: number | undefined = 0; after !== undefined; ) {
    const files: readonly CatalogBlob[] = queries.blobsAfter({ sequence: after, limit: FILES_PER_STEP });
    for (const { sequence, collection, hash, captures } of files) add.run({ sequence, collection, hash, captures });
    after = files.at(-1)?.sequence;
  }
  return { epoch, lastSequence };
}

/**
 * Gives the files their new numbers, in the rows where these differ. The numbers are negative in between, because two files
 * may swap theirs.
 */
function renumber(database: DatabaseSync): void {
  // A document that has only revisits left may still have the number of a withdrawn file, which has no new number.
  database.exec("UPDATE docs SET blob = 0 WHERE blob NOT IN (SELECT former FROM numbers)");
  const last = Number(
    database.prepare("SELECT coalesce(max(max(former, own)), 0) AS last FROM numbers").get()?.["last"],
  );
  for (const row of database.prepare(NUMBERED_TABLES).all()) {
    const [table, column] = [String(row["table"]), String(row["column"])];
    if (
      database
        .prepare(`SELECT 1 FROM ${table} WHERE ${column} NOT IN (SELECT former FROM numbers UNION SELECT 0)`)
        .get()
    )
      throw new FullTextError("LEDGER_UNUSABLE", { reason: `its table ${table} refers to an unknown file` });
    const mark = database.prepare(`UPDATE ${table} SET ${column} = -(SELECT own FROM numbers WHERE former = ${column})
      WHERE ${column} IN (SELECT former FROM numbers WHERE former <> own AND former > :after AND former <= :upTo)`);
    const settle = database.prepare(
      `UPDATE ${table} SET ${column} = -${column} WHERE ${column} < -:after AND ${column} >= -:upTo`,
    );
    // `sightings` is updated in parts, because it has a row for each capture, and SQLite keeps the keys of all updated rows
    // in memory.
    const step = table === "sightings" ? Math.ceil(last / FILES_PER_STEP) : last;
    for (const update of [mark, settle])
      for (let after = 0; after < last; after += step) update.run({ after, upTo: after + step });
  }
}

/** Translates the positions in the order of files, which may differ between the two catalogs. */
function carryProgress(database: DatabaseSync, lastSequence: number): void {
  const notUpTo = (position: string): string =>
    `FROM own_files WHERE sequence NOT IN (SELECT own FROM numbers WHERE former <= (SELECT sequence FROM ${position}))`;
  // The files are added without their sizes, which the indexer fills in: see `Backlog.unmeasured`.
  database.exec(`INSERT OR IGNORE INTO backlog(blob, collection, captures, renews)
    SELECT sequence, collection, -1, sequence IN (SELECT blob FROM blob_stats) ${notUpTo("cursor")}`);
  database.prepare("UPDATE cursor SET sequence = :lastSequence, withdrawn = :lastSequence").run({ lastSequence });
  // The former primary's number could equal the new one, although files were just removed.
  database.exec("DELETE FROM meta WHERE key = 'scrubbed'");
  database
    .prepare(`UPDATE export SET withdrawn = 0, sequence = (SELECT coalesce(min(sequence) - 1, ?) ${notUpTo("export")})`)
    .run(lastSequence);
  const renewal = renewalStateIn(database);
  if (renewal === undefined) return;
  const unread = database
    .prepare(`SELECT coalesce(min(own) - 1, 0) AS done, coalesce(max(own), 0) AS last FROM numbers
      WHERE former > :done AND former <= :last`)
    .get({ done: renewal.done, last: renewal.last });
  // If no file is left, `last` must still not be 0, because that would skip the renewal's final steps, which concern no
  // file.
  const [done, last] = unread?.["last"] === 0 && renewal.last > 0 ? [1, 1] : [unread?.["done"], unread?.["last"]];
  storeRenewalState(database, { ...renewal, done: Number(done), last: Number(last), attempts: 0 });
}
