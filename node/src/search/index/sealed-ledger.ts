/**
 * Moves the ledger, the primary's SQLite database of what OpenSearch must hold, to a replica that was promoted to primary.
 * The ledger refers to archive files by sequence numbers, which differ between replicas. So the former primary seals the
 * ledger, which means that it adds the list of its files, and the new primary uses that list to translate the numbers.
 *
 * Nothing else may have the ledger open. These functions take minutes for a large ledger, so call them in a thread.
 */
import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import { catalogQueries } from "../../archive/catalog/queries.ts";
import { inTransaction, openForReading } from "../../archive/storage/database.ts";
import type { LedgerIdentity, OfferedLedger } from "../../model/replicas/member-api.ts";
import { FullTextError } from "./errors.ts";
import { keepFilePlaces } from "./file-places.ts";
import { IndexWriter } from "./index-writer.ts";
import { CHECKSUM_MODULUS, identityOf, type Totals } from "./ledger.ts";
import { renewalStateIn, storeRenewalState } from "./renewal-state.ts";
import { openWriter } from "./schema.ts";

interface LedgerPlace {
  readonly file: string;
  /** The path of the catalog database of the replica or primary on which this code runs. */
  readonly catalog: string;
}

/**
 * What OpenSearch must hold according to a ledger, the former primary's database of the documents that it has sent there.
 * The new primary checks this before it continues that index.
 */
interface ExpectedDocuments {
  /** The number of documents and a checksum of their revision numbers, both without the documents in `pending`. */
  readonly totals: Totals;
  /** Ids of the documents whose last change OpenSearch has not acknowledged, so that it may or may not have that change. */
  readonly pending: readonly number[];
}

const FILES_PER_STEP = 1_000;

/**
 * Fills the table `numbers`, which maps each file's sequence number on the former primary to its number on this one. Besides
 * collection and hash, the number of captures must match, because a file can give other captures when it is read again.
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
 * Prepares the ledger (the database of what OpenSearch holds) for the new primary, by adding the list of this replica's
 * files with their sequence numbers. Safe to repeat: the first list is kept, even if the catalog is rebuilt meanwhile, until
 * the ledger is opened for indexing.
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

/**
 * Checks the whole of a ledger (the database of what OpenSearch holds) that came from the former primary, and returns which
 * documents OpenSearch must have according to it.
 *
 * @throws if the ledger is damaged, or of a version that this program cannot use
 */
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
 * Makes the former primary's ledger (the database of what OpenSearch holds) usable on the new primary, by translating its
 * file numbers to those of the local catalog. Files that the catalog lacks are removed like withdrawn ones, and files that
 * the ledger lacks are queued for indexing. An interruption leaves the ledger unusable.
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
  // The caller renames the database file afterwards, so the last changes must really be on disk by then.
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
 * Opens a ledger (the database of what OpenSearch holds), and throws if it is unusable. `openWriter` silently replaces a
 * damaged database, or one of an unknown version, with an empty one, which is recognised here by the missing table `export`.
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

/**
 * Copies the list of all files from the catalog into a new table of `ledger`. One read transaction keeps the list
 * consistent.
 */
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
  for (let after: number | undefined = 0; after !== undefined;) {
    const files: readonly CatalogBlob[] = queries.blobsAfter({ sequence: after, limit: FILES_PER_STEP });
    for (const { sequence, collection, hash, captures } of files) add.run({ sequence, collection, hash, captures });
    after = files.at(-1)?.sequence;
  }
  return { epoch, lastSequence };
}

/**
 * Replaces the former primary's sequence numbers of files with the local ones, in all tables. Each new number is first
 * written as a negative one, and made positive in a second pass, because two files may swap their numbers.
 */
function renumber(database: DatabaseSync): void {
  // `docs.blob` is the file that a text came from. If that file was withdrawn and only revisits of the text are left, the
  // column may still have its number. That number cannot be translated, so it becomes 0.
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

/**
 * Translates the progress of indexing, of sending to OpenSearch, and of renewing outdated texts to the local catalog. Each
 * is stored as "done up to this sequence number", but the two catalogs may have the files in different orders.
 */
function carryProgress(database: DatabaseSync, lastSequence: number): void {
  const notUpTo = (position: string): string =>
    `FROM own_files WHERE sequence NOT IN (SELECT own FROM numbers WHERE former <= (SELECT sequence FROM ${position}))`;
  // The files are added without their sizes, which the indexer fills in: see `Backlog.unmeasured`.
  database.exec(`INSERT OR IGNORE INTO backlog(blob, collection, captures, renews)
    SELECT sequence, collection, -1, sequence IN (SELECT blob FROM blob_stats) ${notUpTo("cursor")}`);
  database.prepare("UPDATE cursor SET sequence = :lastSequence, withdrawn = :lastSequence").run({ lastSequence });
  // Forget after which withdrawal deleted text was last overwritten on disk (`scrubber.ts`). The former primary's number
  // could by chance equal the local one, and the text of the files that were just removed would then not be overwritten.
  database.exec("DELETE FROM meta WHERE key IN ('scrubbed', 'rewritten')");
  database
    .prepare(`UPDATE export SET withdrawn = 0, sequence = (SELECT coalesce(min(sequence) - 1, ?) ${notUpTo("export")})`)
    .run(lastSequence);
  const renewal = renewalStateIn(database);
  if (renewal === undefined) return;
  const unread = database
    .prepare(`SELECT coalesce(min(own) - 1, 0) AS done, coalesce(max(own), 0) AS last FROM numbers
      WHERE former > :done AND former <= :last`)
    .get({ done: renewal.done, last: renewal.last });
  // `last` = 0 would mean that the renewal of outdated texts has ended. So if it has no file left to read, both numbers
  // become 1, and it still runs its final steps, which belong to no particular file.
  const [done, last] = unread?.["last"] === 0 && renewal.last > 0 ? [1, 1] : [unread?.["done"], unread?.["last"]];
  storeRenewalState(database, { ...renewal, done: Number(done), last: Number(last), attempts: 0 });
}
