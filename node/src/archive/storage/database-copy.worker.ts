/** A thread that copies SQLite databases while others write them, and works on copies of the catalog. */

import { DatabaseSync } from "node:sqlite";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { Journal } from "../catalog/journal.ts";
import { journalBytes } from "../catalog/journal-bytes.ts";
import { rewindCatalog } from "../catalog/rewind.ts";
import { MIGRATIONS } from "../catalog/schema.ts";
import { inTransaction, openForWriting } from "./database.ts";
import type { DatabaseCopyCalls } from "./database-copy.ts";
import { storageErrorOf } from "./errors.ts";

const open = (file: string) => new DatabaseSync(file, { readOnly: true, timeout: 5_000 });

const calls: DatabaseCopyCalls = {
  // One read transaction, so the copy is consistent. It has no free pages, which could hold withdrawn text.
  copy: ({ from, to }) => {
    using database = open(from);
    database.prepare("VACUUM INTO ?").run(to);
  },
  catalogEnd: (file) => {
    using database = open(file);
    const last = database.prepare("SELECT max(sequence) AS last FROM blobs").get();
    return { journalBytes: journalBytes(database), lastSequence: Number(last?.["last"] ?? 0) };
  },
  rewindCatalog: ({ file, journal, missing }) => {
    using opened = new DisposableStack();
    const database = opened.use(openForWriting(file, MIGRATIONS));
    // The caller moves only this file, so no change may stay in a write-ahead log.
    database.exec("PRAGMA journal_mode = DELETE");
    const lines = opened.adopt(new Journal(journal), (one) => one.close()).linesFrom(0);
    return inTransaction(database, () => rewindCatalog(database, lines, new Set(missing)));
  },
  catalogFiles: ({ file, afterHash, limit }) => {
    using database = open(file);
    return database
      .prepare("SELECT hash, size FROM blobs WHERE hash > :afterHash GROUP BY hash ORDER BY hash LIMIT :limit")
      .all({ afterHash, limit })
      .map((row) => ({ hash: String(row["hash"]), size: Number(row["size"]) }));
  },
};

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "database copier", errorOf: (error) => storageErrorOf(error, "") });
});
