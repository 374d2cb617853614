/** The thread that stores the copy map. */
import type { DatabaseSync } from "node:sqlite";
import { openForWriting } from "../../../archive/storage/database.ts";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { CopyMapCalls } from "./calls.ts";
import { copyMapQueries } from "./queries.ts";
import { MIGRATIONS } from "./tables.ts";

export const main = await threadMain((file: string) => {
  let opened: { readonly database: DatabaseSync; readonly calls: CopyMapCalls } | undefined;

  function open(): CopyMapCalls {
    if (opened === undefined) {
      const database = openForWriting(file, MIGRATIONS);
      // Losing the last commits in a power failure is a rollback, which cursors detect.
      database.exec("PRAGMA synchronous = NORMAL");
      opened = { database, calls: copyMapQueries(database) };
    }
    return opened.calls;
  }

  handleCalls(open, {
    name: "copy map",
    errorOf: (error) => storageErrorOf(error, file),
    close: () => opened?.database.close(),
  });
});
