/**
 * The only thread that writes the catalog and the journal. One call stores files in both: first their lines in the
 * journal, flushed to disk, then a transaction with the files' rows and all their captures, flushed too. When the call
 * returns, the archive holds the files. Withdrawing a file works in the same way.
 */

import type { DatabaseSync } from "node:sqlite";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { followJournal } from "../history/history-table.ts";
import { dropOutdatedDigests, noteDigested } from "../journal-fixity/outdated-digests.ts";
import { checkDatabase, inTransaction, openForWriting, prepared } from "../storage/database.ts";
import { lostEndError, storageErrorOf } from "../storage/errors.ts";
import { limitPageCache } from "../storage/page-caches.ts";
import type { CaptureRow } from "../warc/index.ts";
import { addLookups } from "./additions.ts";
import { storeAttachments, storeAttachmentsOfNew } from "./attachments.ts";
import { BLOB_COLUMNS, damagedColumn, toBlob } from "./blob-row.ts";
import { countInBackground, keepingBlocks, uncountFile } from "./blocks/block-writer.ts";
import type { CatalogFiles, CatalogWrites, Commit, Committed, NewReading, UnappliedLine, Withdraw } from "./calls.ts";
import { readSpool } from "./capture-spool.ts";
import { applySkippedEdits, storeEdit } from "./edits.ts";
import { type Edit, Journal, type JournalEntry, type Withdrawal } from "./journal.ts";
import { journalBytes } from "./journal-bytes.ts";
import { editKey } from "./journal-state.ts";
import { countNotes, indexNotes } from "./notes.ts";
import { markOutdatedFiles } from "./outdated-files.ts";
import { storeRecordIds } from "./record-ids.ts";
import { namedEntries, rename } from "./same-name.ts";
import { MIGRATIONS, UPDATE_TIMES } from "./schema.ts";
import { keyOf, type SupersededLines, supersededLines } from "./superseded-lines.ts";
import { extendTakedownIndex } from "./takedown-index.ts";
import { deleteBlob, recordWithdrawal } from "./withdrawal.ts";

/** Records the journal offset up to which lines are applied. */
function advance(database: DatabaseSync, journalEnd: number): void {
  prepared(database, "UPDATE meta SET value = ? WHERE name = 'journal_bytes'").run(String(journalEnd));
  noteDigested(database, journalEnd);
}

const KNOWN =
  "SELECT b.sequence FROM blobs b JOIN collections c ON c.id = b.collection WHERE c.name = :collection AND b.hash = :hash";

function known(database: DatabaseSync, { collection, hash }: JournalEntry | Withdrawal): number | undefined {
  const row = prepared(database, KNOWN).get({ collection, hash });
  return row === undefined ? undefined : Number(row["sequence"]);
}

/** Uses positional parameters, which bind faster: it runs once per capture, and a file may have millions. */
const INSERT_CAPTURE = `INSERT INTO captures (blob, collection, urlkey, timestamp, url, mime, status, digest, offset,
  length, skip, type, method, request_body, redirect) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`;

function insertCaptures(database: DatabaseSync, blob: number, collection: number, rows: Iterable<CaptureRow>): void {
  const insert = prepared(database, INSERT_CAPTURE);
  for (const row of rows) {
    const { offset, length, skip } = row.place;
    insert.run(
      blob,
      collection,
      row.urlkey,
      Number(row.timestamp),
      row.url,
      row.mime,
      row.status ?? null,
      row.digest,
      offset,
      length,
      skip,
      row.type,
      row.method ?? null,
      row.requestBody ?? null,
      row.redirect ?? null,
    );
  }
  prepared(database, `${UPDATE_TIMES} WHERE sequence = ?`).run(blob);
}

const INSERT_BLOB = `INSERT INTO blobs (collection, hash, filename, size, format, compression, records, captures, damaged,
  damaged_ranges, damaged_bytes, digests, reason, received_at, first_id, last_id, created_seconds, origin, outdated)
  VALUES (:collection, :hash, :filename, :size, :format, :compression, :records, :captures, :damaged,
  :damagedRanges, :damagedBytes, :digests, :reason, :receivedAt, :firstId, :lastId, :createdSeconds, :origin, 0)`;

function insertBlob(database: DatabaseSync, { entry, reading, spool, rows, captures }: Commit): number {
  const collection = collectionId(database, entry.collection);
  const last = Number(prepared(database, "SELECT max(id) AS last FROM captures").get()?.["last"] ?? 0);
  const { lastInsertRowid } = prepared(database, INSERT_BLOB).run({
    collection,
    hash: entry.hash,
    filename: entry.filename ?? null,
    size: entry.size,
    format: reading.format,
    compression: reading.compression,
    records: reading.records,
    captures,
    damaged: damagedColumn(reading.damaged, reading.isBeyondLimits),
    damagedRanges: reading.damaged.length,
    damagedBytes: reading.damaged.reduce((sum, range) => sum + range.length, 0),
    digests: reading.digests === undefined ? null : JSON.stringify(reading.digests),
    reason: reading.reason ?? null,
    receivedAt: entry.receivedAt,
    origin: entry.origin === undefined ? null : JSON.stringify(entry.origin),
    firstId: last + 1,
    lastId: last + captures,
    createdSeconds: reading.createdSeconds ?? null,
  });
  const sequence = Number(lastInsertRowid);
  if (rows !== undefined) insertCaptures(database, sequence, collection, rows);
  if (spool !== undefined) insertCaptures(database, sequence, collection, readSpool(spool));
  countNotes(database);
  if (reading.reason === undefined)
    storeAttachmentsOfNew(database, entry.collection, { sequence, records: reading.attached ?? [] });
  return sequence;
}

function collectionId(database: DatabaseSync, name: string): number {
  prepared(database, "INSERT OR IGNORE INTO collections (name) VALUES (?)").run(name);
  return Number(prepared(database, "SELECT id FROM collections WHERE name = ?").get(name)?.["id"]);
}

/** @param renamed - other files, whose names change because of this one */
function addFile(database: DatabaseSync, input: Commit, renamed: readonly JournalEntry[]): Committed {
  for (const other of renamed) rename(database, other);
  return { sequence: insertBlob(database, input), created: true };
}

function removeFile(database: DatabaseSync, withdrawal: Withdrawal, held: number | undefined): number {
  const sequence = recordWithdrawal(database, collectionId(database, withdrawal.collection), withdrawal, held);
  if (held === undefined) return sequence;
  uncountFile(database, held);
  deleteBlob(database, held, sequence);
  return sequence;
}

/** Makes consumers of the commit sequence drop the file and then index it again. */
function withdrawalOf({ collection, hash, receivedAt }: JournalEntry): Withdrawal {
  return { collection, hash, withdrawnAt: receivedAt };
}

function changingFiles<T>(database: DatabaseSync, work: () => T): T {
  return inTransaction(database, () => keepingBlocks(database, work));
}

const BY_SEQUENCE = `SELECT ${BLOB_COLUMNS} FROM blobs b JOIN collections c ON c.id = b.collection WHERE b.sequence = ?`;

/** A line may have 256 KiB. */
const UNREAD_BYTES = 1024 ** 2;

export const main = await threadMain((files: CatalogFiles) => {
  let opened: { readonly database: DatabaseSync; readonly journal: Journal } | undefined;

  /** @param isChecked - at the start of a node, but not each time that a write follows an idle period */
  function open(isChecked = false) {
    if (opened !== undefined) return opened;
    using opening = new DisposableStack();
    const database = opening.use(openForWriting(files.database, MIGRATIONS));
    if (isChecked) checkDatabase(database, files.database);
    limitPageCache(database, "bulkWriter");
    const isFromEarlierRelease = dropOutdatedDigests(database, files.journal);
    const journal = opening.adopt(new Journal(files.journal, { keepsDigests: true }), (one) => one.close());
    if (journal.bytes < journalBytes(database)) throw lostEndError(files.journal);
    inTransaction(database, () => {
      if (isFromEarlierRelease) noteDigested(database, journalBytes(database));
      indexNotes(database);
      applySkippedEdits(database, journal);
      followJournal(database, journal, journalBytes(database));
      addLookups(database);
      markOutdatedFiles(database);
    });
    opening.move();
    opened = { database, journal };
    return opened;
  }

  /**
   * Writes lines to the journal and commits a transaction. Either both happen or none.
   *
   * @param journalEnd - offset after the lines, when the journal already has them
   */
  function write<T>(
    lines: readonly (JournalEntry | Withdrawal | Edit)[],
    journalEnd: number | undefined,
    work: (database: DatabaseSync) => T,
  ): T {
    const { database, journal } = open();
    const start = journal.bytes;
    // New lines would conceal the loss.
    if (start < journalBytes(database)) throw lostEndError(files.journal);
    try {
      if (journalEnd === undefined) journal.append(...lines);
      const end = journalEnd ?? journal.bytes;
      return changingFiles(database, () => {
        advance(database, end);
        const result = work(database);
        followJournal(database, journal, end);
        return result;
      });
    } catch (error) {
      if (journalEnd === undefined) journal.truncate(start);
      throw error;
    }
  }

  function withdraw({ withdrawal, journalEnd, isUnknown = false }: Withdraw): number | undefined {
    const held = known(open().database, withdrawal);
    if (held === undefined && journalEnd === undefined && !isUnknown) return undefined;
    return write([withdrawal], journalEnd, (database) => {
      followJournal(database, open().journal, journalBytes(database));
      return removeFile(database, withdrawal, held);
    });
  }

  function commitAll(inputs: readonly Commit[]): readonly Committed[] {
    const { database } = open();
    const files = inputs.map((input) => {
      const held = known(database, input.entry);
      if (held !== undefined) {
        const former = input.isReadAgain === true ? withdrawalOf(input.entry) : undefined;
        // The withdrawal is not journaled: a power cut could persist only that line, and the next start would delete the
        // file.
        return { input, held, former, lines: former === undefined ? [] : [input.entry], renamed: [] };
      }
      const { entry, renamed } = namedEntries(database, input.entry, input.sameName);
      return { input: { ...input, entry }, held, former: undefined, lines: [...renamed, entry], renamed };
    });
    const lines = files.flatMap((file) => file.lines);
    if (lines.length === 0) return files.map(({ held = 0 }) => ({ sequence: held, created: false }));
    return write(lines, undefined, (to) =>
      files.map(({ input, held, former, renamed }) => {
        if (held !== undefined && former === undefined) return { sequence: held, created: false };
        if (former !== undefined) removeFile(to, former, held);
        return addFile(to, input, renamed);
      }),
    );
  }

  /** A file has a second line if it was renamed, or removed after a failure and uploaded again. */
  function restore(inputs: readonly Commit[]): readonly Committed[] {
    const journalEnd = inputs.at(-1)?.journalEnd;
    // Otherwise the whole journal would count as applied.
    if (journalEnd === undefined) throw new Error("files that are restored need the offset after their lines");
    return write([], journalEnd, (database) =>
      inputs.map((input) => {
        const held = known(database, input.entry);
        if (held === undefined) return { sequence: insertBlob(database, input), created: true };
        rename(database, input.entry);
        return { sequence: held, created: false };
      }),
    );
  }

  function replaceReading({ sequence, readAt, ...read }: NewReading): number | undefined {
    const { database } = open();
    const row = prepared(database, BY_SEQUENCE).get(sequence);
    if (row === undefined) return undefined;
    const entry = toBlob(row);
    return changingFiles(database, () => {
      removeFile(database, withdrawalOf({ ...entry, receivedAt: readAt }), sequence);
      return insertBlob(database, { ...read, entry, journalEnd: undefined });
    });
  }
  let superseded: SupersededLines | undefined;

  const writes: CatalogWrites = {
    open: () => {
      open(true);
    },
    commitAll,
    restore,
    replaceReading,
    attach: (found) => {
      const { database } = open();
      changingFiles(database, () => {
        for (const file of found) storeAttachments(database, file);
      });
    },
    identify: (found) => {
      const { database } = open();
      inTransaction(database, () => storeRecordIds(database, found));
    },
    extendTakedownIndex: () => extendTakedownIndex(open().database),
    countBlocks: () => {
      const { database } = open();
      return inTransaction(database, () => countInBackground(database));
    },
    withdraw,
    edit: ({ edits, journalEnd }) => {
      write(edits, journalEnd, (database) => {
        for (const edit of edits) storeEdit(database, edit);
      });
    },
    restate: ({ lines, since }) => {
      const subjectOf = (line: JournalEntry | Withdrawal | Edit | undefined) =>
        line && ("kind" in line ? editKey(line) : keyOf(line));
      const later = [...open().journal.linesFrom(since)];
      const changed = new Set(later.map(({ entry, withdrawal, edit }) => subjectOf(entry ?? withdrawal ?? edit)));
      const current = lines.filter((line) => !changed.has(subjectOf(line)));
      const edits = current.filter((line) => "kind" in line);
      write(current, undefined, (database) => {
        for (const edit of edits) storeEdit(database, edit);
      });
      return edits;
    },
    unread: (limit) => {
      const { database, journal } = open();
      const from = journalBytes(database);
      superseded ??= supersededLines(journal.linesFrom(from));
      const lines: UnappliedLine[] = [];
      for (const line of journal.linesFrom(from)) {
        lines.push({ ...line, isSuperseded: superseded.has(line) });
        if (lines.length >= limit || line.end - from >= UNREAD_BYTES) break;
      }
      return lines;
    },
    skip: (journalEnd) => {
      write([], journalEnd, () => undefined);
    },
    follow: ({ start, lines }) => {
      const { journal } = open();
      if (journal.bytes !== start)
        throw new Error(`the journal has ${journal.bytes} bytes, but the new lines start at ${start}`);
      superseded = undefined;
      try {
        journal.appendLines(lines);
      } catch (error) {
        journal.truncate(start);
        throw error;
      }
    },
  };

  handleCalls(() => writes, {
    name: "catalog writer",
    errorOf: (error) => storageErrorOf(error, files.database),
    close: () => {
      opened?.database.close();
      opened?.journal.close();
    },
  });
});
