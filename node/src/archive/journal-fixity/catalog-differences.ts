/**
 * Compares the restrictions in the catalog with those in the journal. Restrictions are withdrawals of files, and edits that can
 * limit access, such as rules and revoked tokens. The catalog stored each one when it was made, so a difference can reveal
 * damage even in a journal line that has no digest (hash). Call these functions in a transaction, or on the thread that writes
 * the catalog, so that the catalog does not change meanwhile.
 */
import type { DatabaseSync } from "node:sqlite";
import { BLOB_COLUMNS, toBlob } from "../catalog/blob-row.ts";
import { editOf } from "../catalog/edits.ts";
import { type Edit, type JournalEntry, type JournalLine, journalChunks, type Withdrawal } from "../catalog/journal.ts";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { editKey } from "../catalog/journal-state.ts";
import { type Kinds, lineSelector, ONLY_FILES } from "../catalog/selected-lines.ts";
import { keyOf } from "../catalog/superseded-lines.ts";
import type { FileMemory } from "../history/decode.ts";
import { withdrawalLine } from "../history/encode.ts";
import { prepared } from "../storage/database.ts";

export type Line = JournalEntry | Withdrawal | Edit;

export interface Difference {
  /** The catalog's version, as a journal line. Appending it would make the journal agree with the catalog. */
  readonly inCatalog: Line;
  /** The journal's last line about the same file or setting. `undefined` if none was found. */
  readonly inJournal: JournalLine | undefined;
}

const FILES = `SELECT ${BLOB_COLUMNS} FROM blobs b JOIN collections c ON c.id = b.collection`;
/**
 * Selects the latest withdrawal of each file that has not been added to its collection again. With `max`, SQLite takes the
 * other columns from the row that has the maximum.
 */
const WITHDRAWN = `SELECT c.name, w.hash, w.withdrawn_at, max(w.sequence) FROM withdrawn w
  JOIN collections c ON c.id = w.collection
  WHERE NOT EXISTS (SELECT 1 FROM blobs b WHERE b.hash = w.hash AND b.collection = w.collection)
  GROUP BY w.collection, w.hash`;

/**
 * Lists the withdrawals of files, and the edits that can limit access, on which the catalog and the journal differ. A file or
 * setting is skipped if the catalog has not yet applied the journal's last line about it.
 *
 * @param journal - a file descriptor
 * @param kinds - the kinds of edit to compare: those that can limit access, such as rules and tokens
 */
export function catalogDifferences(database: DatabaseSync, journal: number, kinds: ReadonlySet<string>): Difference[] {
  const applied = journalBytes(database);
  // Starts with all files that are withdrawn according to the catalog. The loop removes each one whose withdrawal it finds in
  // the journal.
  const unmatched = standingWithdrawals(database);
  const values = new Map<string, JournalLine>();
  const files = new Map<string, JournalLine>();
  for (const line of linesOf(journal, kinds)) {
    const { edit, entry, withdrawal } = line;
    // An edit's key may contain invalid Unicode (a lone surrogate), which SQLite cannot store. Replace such characters as they
    // are replaced in the catalog, so that the keys from both still match.
    if (edit !== undefined) values.set(editKey(edit).toWellFormed(), line);
    const file = entry ?? withdrawal;
    if (file === undefined) continue;
    const key = keyOf(file);
    if (unmatched.get(key)?.withdrawnAt === withdrawal?.withdrawnAt) unmatched.delete(key);
    if (withdrawal !== undefined || unmatched.has(key)) files.set(key, line);
    else files.delete(key);
  }
  return [...valueDifferences(database, values, kinds), ...fileDifferences(database, files, unmatched)].filter(
    ({ inJournal }) => (inJournal?.end ?? 0) <= applied,
  );
}

function standingWithdrawals(database: DatabaseSync): Map<string, Withdrawal> {
  const withdrawals = new Map<string, Withdrawal>();
  for (const row of prepared(database, WITHDRAWN).iterate()) {
    const file = { collection: String(row["name"]), hash: String(row["hash"]) };
    withdrawals.set(keyOf(file), { ...file, withdrawnAt: String(row["withdrawn_at"]) });
  }
  return withdrawals;
}

function* valueDifferences(
  database: DatabaseSync,
  values: ReadonlyMap<string, JournalLine>,
  kinds: ReadonlySet<string>,
): Generator<Difference, void> {
  for (const inJournal of values.values()) {
    const edit = inJournal.edit as Edit;
    const inCatalog = editOf(database, edit) ?? { ...edit, value: null };
    if (JSON.stringify(inCatalog.value) !== JSON.stringify(edit.value)) yield { inCatalog, inJournal };
  }
  const names = prepared(database, "SELECT kind, key FROM edits WHERE kind IN (SELECT value FROM json_each(?))");
  for (const row of names.iterate(JSON.stringify([...kinds]))) {
    const name = { kind: String(row["kind"]), key: String(row["key"]) };
    const inCatalog = values.has(editKey(name)) ? undefined : editOf(database, name);
    if (inCatalog !== undefined) yield { inCatalog, inJournal: undefined };
  }
}

function* fileDifferences(
  database: DatabaseSync,
  files: ReadonlyMap<string, JournalLine>,
  unmatched: ReadonlyMap<string, Withdrawal>,
): Generator<Difference, void> {
  for (const [key, withdrawal] of unmatched) {
    const inJournal = files.get(key);
    if (inJournal?.withdrawal === undefined) yield { inCatalog: withCause(database, withdrawal), inJournal };
  }
  for (const inJournal of files.values()) {
    if (inJournal.withdrawal === undefined) continue;
    const { collection, hash } = inJournal.withdrawal;
    const row = prepared(database, `${FILES} WHERE c.name = :collection AND b.hash = :hash`).get({ collection, hash });
    if (row !== undefined) yield { inCatalog: entryOf(toBlob(row)), inJournal };
  }
}

/**
 * Completes a withdrawal line with the reason for the withdrawal, if the catalog's history of the file has one. A line without
 * a reason counts as a takedown, even if the file was only freed or moved into the trash.
 */
function withCause(database: DatabaseSync, line: Withdrawal): Withdrawal {
  const { collection, hash } = line;
  if (prepared(database, "SELECT 1 FROM meta WHERE name = 'history_bytes'").get() === undefined) return line;
  const row = prepared(database, "SELECT memory FROM file_history WHERE hash = :hash AND collection = :collection").get(
    { collection, hash },
  );
  const withdrawal = row && (JSON.parse(String(row["memory"])) as FileMemory).withdrawal;
  return withdrawal === undefined ? line : withdrawalLine({ ...withdrawal, collection, hash });
}

/** The files that the catalog has but no journal line names. Backups follow the journal, and would leave them out. */
export function unlistedFiles(database: DatabaseSync, journal: number): JournalEntry[] {
  const listed = new Set<string>();
  for (const { entry, withdrawal } of linesOf(journal, ONLY_FILES))
    listed.add(keyOf(entry ?? (withdrawal as Withdrawal)));
  const unlisted: JournalEntry[] = [];
  for (const row of prepared(database, FILES).iterate()) {
    const file = toBlob(row);
    if (!listed.has(keyOf(file))) unlisted.push(entryOf(file));
  }
  return unlisted;
}

function entryOf({ collection, hash, filename, size, origin, receivedAt }: JournalEntry): JournalEntry {
  return { collection, hash, filename, size, ...(origin && { origin }), receivedAt };
}

function* linesOf(journal: number, kinds: Kinds): Generator<JournalLine, void> {
  const select = lineSelector(kinds);
  for (const { lines, offset } of journalChunks(journal, 0, Number.POSITIVE_INFINITY)) yield* select(lines, offset);
}
