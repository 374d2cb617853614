/** The table of values that users set. */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import { textOf } from "./blob-row.ts";
import type { EditsInput } from "./calls.ts";
import type { Edit, Journal } from "./journal.ts";
import { journalBytes } from "./journal-bytes.ts";
import { ERASED_IDS, storeErasedIds } from "./record-ids.ts";

const COLUMNS = "kind, key, value, collection, author, edited_at";

/** Runs inside the writer's transaction. */
export function storeEdit(database: DatabaseSync, edit: Edit): void {
  const { kind, key, value, collection, author, editedAt } = edit;
  if (value === null) {
    prepared(database, "DELETE FROM edits WHERE kind = :kind AND key = :key").run({ kind, key });
    return;
  }
  prepared(
    database,
    `INSERT OR REPLACE INTO edits (${COLUMNS}) VALUES (:kind, :key, :value, :collection, :author, :editedAt)`,
  ).run({ kind, key, value: JSON.stringify(value), collection: collection ?? null, author, editedAt });
  if (kind === ERASED_IDS && collection !== undefined) storeErasedIds(database, collection, value);
}

/**
 * Applies the journal lines that an older version without this table skipped. Runs inside a transaction, once per
 * catalog.
 */
export function applySkippedEdits(database: DatabaseSync, journal: Journal): void {
  const isDone = database.prepare("SELECT 1 FROM meta WHERE name = 'skipped_edits'").get() === undefined;
  if (isDone) return;
  const end = journalBytes(database);
  for (const line of journal.linesFrom(0)) {
    if (line.end > end) break;
    if (line.edit !== undefined) storeEdit(database, line.edit);
  }
  database.exec("DELETE FROM meta WHERE name = 'skipped_edits'");
}

export function editOf(database: DatabaseSync, { kind, key }: Pick<Edit, "kind" | "key">): Edit | undefined {
  const row = prepared(database, `SELECT ${COLUMNS} FROM edits WHERE kind = :kind AND key = :key`).get({ kind, key });
  return row === undefined ? undefined : toEdit(row);
}

/** Appended to a prefix, sorts after every key with that prefix. */
const LAST = "\u{10ffff}";

export function editsOf(
  database: DatabaseSync,
  { kind, prefix = "", after, limit, descending = false }: EditsInput,
): readonly Edit[] {
  const order = descending ? "DESC" : "ASC";
  const start = after ?? (descending ? `${prefix}${LAST}` : "");
  // One bound on each side: given two, SQLite may use the wider one, and each page would read all pages before it.
  const [from, to] = descending ? [":prefix", "min(:prefixEnd, :start)"] : ["max(:prefix, :start)", ":prefixEnd"];
  return prepared(
    database,
    `SELECT ${COLUMNS} FROM edits WHERE kind = :kind AND key >= ${from} AND key < ${to} AND key <> :start
     ORDER BY key ${order} LIMIT :limit + 0`,
  )
    .all({ kind, prefix, prefixEnd: `${prefix}${LAST}`, start, limit })
    .map(toEdit);
}

function toEdit(row: Record<string, SQLOutputValue>): Edit {
  return {
    kind: String(row["kind"]),
    key: String(row["key"]),
    value: JSON.parse(String(row["value"])) as unknown,
    collection: textOf(row["collection"]),
    author: String(row["author"]),
    editedAt: String(row["edited_at"]),
  };
}
