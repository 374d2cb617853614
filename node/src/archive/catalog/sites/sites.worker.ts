/** The thread of `site-reader.ts`. It opens the catalog on its first call. */
import type { DatabaseSync } from "node:sqlite";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { openForReading } from "../../storage/database.ts";
import { storageErrorOf } from "../../storage/errors.ts";
import { hidingOf } from "../../withdrawals/hidden-captures.ts";
import { scopeOf } from "../access.ts";
import { restrictedSites } from "./restricted-sites.ts";
import { siteSummaries } from "./site-pages.ts";
import type { SiteCalls } from "./site-reader.ts";

export const main = await threadMain((file: string) => {
  let database: DatabaseSync | undefined;
  let calls: SiteCalls | undefined;

  function open(): SiteCalls {
    const opened = database ?? openForReading(file);
    database = opened;
    calls ??= {
      restricted: restrictedSites(opened),
      summaries: ({ collections, ...request }) => {
        const now = new Date();
        const scopes = collections.map(({ config, withdrawn }) =>
          scopeOf(config, now, withdrawn && hidingOf(withdrawn)),
        );
        // One snapshot, in which no file is withdrawn between two statements. It also saves locking for each of them.
        opened.exec("BEGIN");
        try {
          return siteSummaries(opened, { ...request, scopes });
        } finally {
          if (opened.isTransaction) opened.exec("ROLLBACK");
        }
      },
    };
    return calls;
  }

  handleCalls(open, {
    name: "site summaries",
    errorOf: (error) => storageErrorOf(error, file),
    close: () => database?.close(),
  });
});
