/** The thread that stores wanted files and list cursors, so that a restarted node resumes where it stopped. */
import type { DatabaseSync } from "node:sqlite";
import { openForWriting } from "../../../archive/storage/database.ts";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { WantedCalls } from "./calls.ts";
import { MIGRATIONS, wantedQueries } from "./queries.ts";

export const main = await threadMain((file: string) => {
  let opened: { readonly database: DatabaseSync; readonly calls: WantedCalls } | undefined;

  function open(): WantedCalls {
    if (opened === undefined) {
      const database = openForWriting(file, MIGRATIONS);
      opened = { database, calls: wantedQueries(database) };
    }
    return opened.calls;
  }

  handleCalls(open, {
    name: "sync",
    errorOf: (error) => storageErrorOf(error, file),
    close: () => opened?.database.close(),
  });
});
