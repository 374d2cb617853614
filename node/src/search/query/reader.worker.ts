/**
 * A thread that runs queries, one at a time, from its own connection. It opens the database again when the file was
 * replaced, which the indexer does with a damaged one.
 */
import type { DatabaseSync } from "node:sqlite";
import { setTimeout as delay } from "node:timers/promises";
import { prepared } from "../../archive/storage/database.ts";
import { tuneEngineForSearch } from "../../platform/lifecycle/engine-flags.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { FullTextError } from "../index/errors.ts";
import { hasBorrowedTexts, hasClasses, inodeOf, isDamage, openReader } from "../index/schema.ts";
import { Matcher } from "./matcher.ts";
import type { ReaderCalls } from "./reader-pool.ts";

const TITLED = `FROM json_each(:urlkeys) requested
  CROSS JOIN pages p ON p.collection = :collection AND p.urlkey = requested.value
  JOIN docs d ON d.page = p.id WHERE shown <> ''`;
/** The original of a borrowed text may be hidden, which the caller does not check. */
const IS_OWN = "AND d.id NOT IN (SELECT doc FROM borrowed)";

/** The titles of pages at their first capture, by key. Pages that are not indexed are omitted. */
function pageTitles(
  database: DatabaseSync,
  collection: string,
  urlkeys: readonly string[],
): ReadonlyMap<string, string> {
  const title = hasClasses(database) ? "coalesce(d.shown_title, d.title)" : "d.title";
  const sql = `SELECT p.urlkey, ${title} AS shown, min(d.first) ${TITLED}
    ${hasBorrowedTexts(database) ? IS_OWN : ""} GROUP BY p.id`;
  const rows = prepared(database, sql).all({ collection, urlkeys: JSON.stringify(urlkeys) });
  return new Map(rows.map((row) => [String(row["urlkey"]), String(row["shown"])]));
}
/** Pause between attempts to open a database that the indexer is about to create. */
const RETRY_MS = 250;

interface OpenIndex {
  readonly inode: string | undefined;
  readonly database: DatabaseSync;
  readonly matcher: Matcher;
}

export const main = await threadMain(async ({ file }: { readonly file: string }) => {
  function open(): OpenIndex {
    const inode = inodeOf(file);
    const database = openReader(file);
    try {
      const matcher = new Matcher(database, () => performance.now());
      matcher.refresh();
      return { inode, database, matcher };
    } catch (error) {
      database.close();
      throw error;
    }
  }

  /** Waits while there is no database yet; `undefined` for a damaged one, which the first query then reports. */
  async function openFirst(): Promise<OpenIndex | undefined> {
    for (;;) {
      try {
        return open();
      } catch (error) {
        if (isDamage(error)) return undefined;
      }
      await delay(RETRY_MS);
    }
  }

  // The thread reports that it is ready only afterwards, because opening a large index takes longer than a query may.
  let index = await openFirst();

  /** The open database, or its replacement. Until the replacement exists, the old one is still used. */
  function current(): OpenIndex {
    index ??= open();
    const inode = inodeOf(file);
    if (inode === undefined || inode === index.inode) return index;
    const replaced = open();
    index.database.close();
    index = replaced;
    return index;
  }

  const calls = {
    match: ({ query, range, softMs }) => {
      const { matcher } = current();
      return matcher.match(query, range, performance.now() + softMs);
    },
    candidates: ({ query, range, softMs }) => {
      const { matcher } = current();
      return matcher.candidates(query, range, performance.now() + softMs);
    },
    list: ({ query, after, softMs }) => {
      const { matcher, inode } = current();
      return matcher.list(query, { index: `file ${inode}`, after }, performance.now() + softMs);
    },
    profile: ({ scopes, known, softMs }) => {
      const { matcher } = current();
      return matcher.profile(scopes, known, performance.now() + softMs);
    },
    inventory: ({ scope, known, softMs }) => current().matcher.inventory(scope, known, performance.now() + softMs),
    titles: ({ collection, urlkeys }) => pageTitles(current().database, collection, urlkeys),
  } satisfies { [Name in keyof ReaderCalls]: (...input: Parameters<ReaderCalls[Name]>) => unknown };

  tuneEngineForSearch();
  handleCalls(() => calls, {
    name: "full-text reader",
    errorOf: (error) =>
      isDamage(error) ? new FullTextError("INDEX_DAMAGED", { file, inode: index?.inode ?? inodeOf(file) }) : undefined,
  });
});
