/**
 * Keeps the decoder's memory in the catalog, so that the state of a file costs a lookup. A file that was only ever added has
 * no row. The tables have a journal offset of their own: earlier programs can use the catalog, and leave them behind.
 */
import type { DatabaseSync } from "node:sqlite";
import { textOf } from "../catalog/blob-row.ts";
import type { Journal } from "../catalog/journal.ts";
import { lineSelector } from "../catalog/selected-lines.ts";
import { keyOf } from "../catalog/superseded-lines.ts";
import { consistently, prepared } from "../storage/database.ts";
import { type CollectionMemory, type DecoderMemory, eventDecoder, type FileMemory, HISTORY_KINDS } from "./decode.ts";
import { type Cause, type FileEvent, type FileName, type FileState, fileState, NO_FACTS } from "./file-state.ts";
import { readStoredName, storedName } from "./stored-names.ts";

const TABLES = `
  CREATE TABLE file_history (hash TEXT NOT NULL, collection TEXT NOT NULL, memory TEXT NOT NULL,
    PRIMARY KEY (hash, collection)) WITHOUT ROWID;
  CREATE TABLE collection_history (name TEXT PRIMARY KEY, memory TEXT NOT NULL) WITHOUT ROWID;
  CREATE TABLE former_files (position INTEGER PRIMARY KEY, collection TEXT NOT NULL, hash TEXT NOT NULL, size INTEGER,
    filename TEXT, cause TEXT, successor TEXT);
  INSERT INTO meta VALUES ('history_bytes', '0')`;

/** The withdrawal of a file, or the size and name of one that the catalog does not list, or both. */
export interface FormerFile extends FileName {
  /** The offset after its line. */
  readonly position: number;
  readonly size: number | undefined;
  readonly filename: string | undefined;
  readonly isWithdrawal: boolean;
  readonly successor: string | undefined;
}

/** For a replaced file, `mayCopyElsewhere` is that of its latest version. */
export interface KnownFile extends FileName, FileState {
  /** Why its captures are hidden: its own cause, or that of its latest version. Never `freed` or `replaced`. */
  readonly hiddenBy: Cause | undefined;
  /** Nothing in the journal says why it was withdrawn. */
  readonly isCauseUnknown: boolean;
}

export type HistoryReads = {
  readonly fileStates: (files: readonly FileName[]) => readonly KnownFile[];
  /** In each collection that has, keeps or has withdrawn one of them. */
  readonly statesOfHashes: (hashes: readonly string[]) => readonly KnownFile[];
  readonly formerFiles: (page: { readonly after: number; readonly limit: number }) => readonly FormerFile[];
};

/** Applies the lines up to this offset. Call it in a transaction: before files leave the catalog, and after they enter it. */
export function followJournal(database: DatabaseSync, journal: Journal, end: number): void {
  const stored = prepared(database, "SELECT value FROM meta WHERE name = 'history_bytes'").get();
  if (stored === undefined) database.exec(TABLES);
  const start = Number(stored?.["value"] ?? 0);
  if (start >= end) return;
  const memory = memoryIn(database);
  const decode = eventDecoder(memory);
  const select = lineSelector(HISTORY_KINDS);
  for (const { lines, offset } of journal.chunks(start, end)) {
    for (const line of select(lines, offset)) {
      const event = decode(line);
      if (event !== undefined) noteFormer(database, memory, event, line.end);
    }
  }
  prepared(database, "UPDATE meta SET value = ? WHERE name = 'history_bytes'").run(String(end));
}

/** `followJournal` then begins again. */
export function dropHistory(database: DatabaseSync): void {
  database.exec(`DROP TABLE file_history; DROP TABLE collection_history; DROP TABLE former_files;
    DELETE FROM meta WHERE name = 'history_bytes'`);
}

function memoryIn(database: DatabaseSync): DecoderMemory {
  const read = (sql: string, ...key: string[]): unknown => {
    const row = prepared(database, sql).get(...key);
    return row && JSON.parse(String(row["memory"]));
  };
  const write = (sql: string, value: unknown, ...key: string[]) =>
    prepared(database, sql).run(...key, JSON.stringify(value));
  return {
    files: {
      get: ({ hash, collection }) =>
        read("SELECT memory FROM file_history WHERE hash = ? AND collection = ?", hash, collection) as
          | FileMemory
          | undefined,
      set: ({ hash, collection }, value) =>
        write("REPLACE INTO file_history VALUES (?, ?, ?)", value, hash, collection),
    },
    collections: {
      get: (name) => read("SELECT memory FROM collection_history WHERE name = ?", name) as CollectionMemory | undefined,
      set: (name, value) => write("REPLACE INTO collection_history VALUES (?, ?)", value, name),
    },
  };
}

const OF_FILE = "hash = :hash AND collection = (SELECT id FROM collections WHERE name = :collection)";

const listed = (database: DatabaseSync, { collection, hash }: FileName) =>
  prepared(database, `SELECT size, filename FROM blobs WHERE ${OF_FILE}`).get({ collection, hash });

/** A replica or a rebuild never lists a file that a later line withdraws, so its entry is noted instead. */
function noteFormer(database: DatabaseSync, { files }: DecoderMemory, event: FileEvent, position: number): void {
  if (event.type === "discarded") return;
  const { collection, hash } = event;
  const row = listed(database, event);
  const isEntry = "size" in event;
  if (isEntry && row !== undefined) return;
  const { size, filename } = isEntry ? event : (row ?? {});
  const { cause = null, successor = null } = (isEntry ? undefined : files.get(event)?.withdrawal) ?? {};
  prepared(
    database,
    "REPLACE INTO former_files VALUES (:position, :collection, :hash, :size, :filename, :cause, :successor)",
  ).run({ position, collection, hash, size: size ?? null, filename: filename ?? null, cause, successor });
}

const LAST_WITHDRAWAL = `SELECT withdrawn_at FROM withdrawn INDEXED BY withdrawn_by_hash WHERE ${OF_FILE}
  ORDER BY sequence DESC LIMIT 1`;

/** The catalog decides where the bytes are: it leaves out the entries of files that were missing at a rebuild. */
function ownState(database: DatabaseSync, { collection, hash }: FileName): Omit<KnownFile, "hiddenBy"> {
  const file = { collection, hash };
  const memory: FileMemory = memoryIn(database).files.get(file) ?? NO_FACTS;
  const isHeld = listed(database, file) !== undefined;
  const kept = Object.entries(memory.kept).filter(([, { shelf }]) =>
    listed(database, { collection: storedName(collection, shelf), hash }),
  );
  const wasFreed = memory.note === true;
  const earlier = (): FileState["withdrawal"] => {
    const at = textOf(prepared(database, LAST_WITHDRAWAL).get(file)?.["withdrawn_at"]);
    const cause = wasFreed ? "freed" : "takedown";
    return at === undefined ? undefined : { type: "withdrawn", ...file, at, cause, by: "archive" };
  };
  const withdrawal = isHeld ? undefined : (memory.withdrawal ?? earlier());
  const state = fileState([], { isHeld, withdrawal, kept: Object.fromEntries(kept), wasFreed });
  return {
    ...file,
    ...state,
    isCauseUnknown: state.cause === "takedown" && memory.note === undefined && !memory.isCauseStated,
  };
}

function statesOf(database: DatabaseSync, files: readonly FileName[]): readonly KnownFile[] {
  const latestOf = new Map<string, FileState>();
  return files.map((file) => {
    const own = ownState(database, file);
    const chain = new Set<string>();
    let latest: FileState = own;
    while (latest.withdrawal?.successor !== undefined) {
      const next = { collection: file.collection, hash: latest.withdrawal.successor };
      // An owner can send a cycle.
      if (chain.has(keyOf(next))) return { ...own, hiddenBy: "takedown", mayCopyElsewhere: false };
      chain.add(keyOf(next));
      latest = latestOf.get(keyOf(next)) ?? ownState(database, next);
    }
    for (const key of chain) latestOf.set(key, latest);
    return { ...own, hiddenBy: latest.isShown ? undefined : latest.cause, mayCopyElsewhere: latest.mayCopyElsewhere };
  });
}

/** An SQL expression for the withdrawal `w` from the collection `c`. */
export const IS_DATE_UNKNOWN = `(SELECT memory ->> '$.withdrawal.isDateUnknown' FROM file_history h
  WHERE h.hash = w.hash AND h.collection = c.name)`;

const NAMES_OF_HASHES = `
  SELECT n.name, b.hash FROM json_each(?1) asked CROSS JOIN blobs b INDEXED BY blobs_by_hash ON b.hash = asked.value
    JOIN collections n ON n.id = b.collection
  UNION SELECT h.collection, h.hash FROM json_each(?1) asked CROSS JOIN file_history h ON h.hash = asked.value`;

export function historyQueries(database: DatabaseSync): HistoryReads {
  const namesOf = (hashes: readonly string[]): readonly FileName[] =>
    prepared(database, NAMES_OF_HASHES)
      .all(JSON.stringify(hashes))
      .map(({ name, hash }) => ({ collection: String(name), hash: String(hash) }))
      .filter(({ collection }) => readStoredName(collection).shelf === undefined);
  return {
    // Several statements read each state, and the writer must not commit between them.
    fileStates: (files) => consistently(database, () => statesOf(database, files)),
    statesOfHashes: (hashes) =>
      consistently(database, () => statesOf(database, namesOf(hashes))).filter(
        ({ hasBytes, cause }) => hasBytes || cause !== undefined,
      ),
    formerFiles: (page) =>
      prepared(database, "SELECT * FROM former_files WHERE position > :after ORDER BY position LIMIT :limit + 0")
        .all(page)
        .map(({ position, collection, hash, size, filename, cause, successor }) => ({
          position: Number(position),
          collection: String(collection),
          hash: String(hash),
          size: size === null ? undefined : Number(size),
          filename: textOf(filename),
          isWithdrawal: cause !== null,
          successor: textOf(successor),
        })),
  };
}
