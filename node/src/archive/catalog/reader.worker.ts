/**
 * The thread that serves catalog lookups. It opens the database on its first call, by which time the writer has created
 * it.
 */
import type { DatabaseSync } from "node:sqlite";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { openForReading } from "../storage/database.ts";
import { storageErrorOf } from "../storage/errors.ts";
import type { CatalogFiles, CatalogReads } from "./calls.ts";
import { journalBytes } from "./journal-bytes.ts";
import { journalPage, journalPosition } from "./journal-page.ts";
import { catalogQueries } from "./queries.ts";

export const main = await threadMain((files: CatalogFiles) => {
  let database: DatabaseSync | undefined;
  let queries: CatalogReads | undefined;

  function open(): CatalogReads {
    const opened = database ?? openForReading(files.database);
    database = opened;
    queries ??= {
      ...catalogQueries(opened),
      journalPlace: () => journalPosition(files.journal, journalBytes(opened)),
      journalPage: ({ after, maxBytes }) => journalPage(files.journal, after, { end: journalBytes(opened), maxBytes }),
    };
    return queries;
  }

  handleCalls(open, {
    name: "catalog reader",
    errorOf: (error) => storageErrorOf(error, files.database),
    close: () => database?.close(),
  });
});
