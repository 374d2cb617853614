/** A thread that copies SQLite databases while others write them, and reads what a copy of the catalog contains. */
import { DatabaseSync } from "node:sqlite";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { journalBytes } from "../catalog/journal-bytes.ts";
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
