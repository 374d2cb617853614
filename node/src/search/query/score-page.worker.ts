/**
 * A thread that puts one page into an in-memory index and queries it, so that another archive's page is scored by
 * exactly the same rules as local pages.
 */

import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { createDocumentReader } from "../documents/document-reader.ts";
import { unreadText } from "../documents/document-text.ts";
import { omissionOf } from "../documents/errors.ts";
import { toEntry } from "../index/index-batch.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { openWriter } from "../index/schema.ts";
import { Matcher } from "./matcher.ts";
import type { ScoredPage, ScorePageCalls } from "./score-page.ts";

const BLOB = { sequence: 1, hash: "", collection: "page" };
const RANGE = { limit: 1, shown: 0, isRankedAgain: false };
const NEVER = new AbortController().signal;
const SCOPES = [{ name: BLOB.collection, cutoff: undefined }];

export const main = await threadMain(() => {
  const documents = createDocumentReader();

  const calls: ScorePageCalls = {
    score: async ({ page, query }): Promise<ScoredPage | undefined> => {
      const { contentType, body, title: ownTitle, shownTitle: ownShownTitle, ...capture } = page;
      const entry = await toEntry(
        { ...capture, digest: "", revisit: false, payload: async () => ({ contentType, body }) },
        BLOB,
        // The whole page is read, because an archive with more time may have indexed all of it. The caller terminates
        // this thread if it takes too long.
        {
          holds: () => false,
          ownText: async () => ({ title: ownTitle, shownTitle: ownShownTitle, body: "", mainWords: 0 }),
          nowMs: () => 0,
          readDocument: async (document) =>
            document instanceof Uint8Array
              ? documents.read(document, NEVER).catch((error) => unreadText(omissionOf(error)))
              : undefined,
        },
      );
      if (entry?.document === undefined) return undefined;
      const database = openWriter(":memory:");
      new IndexWriter(database).commit(BLOB, [entry]);
      const matcher = new Matcher(database, () => 0);
      const [hit] = matcher.candidates({ ...query, scopes: SCOPES }, RANGE, Number.POSITIVE_INFINITY).candidates;
      database.close();
      const { title, shownTitle, passages, mime, omission, variants } = entry.document;
      return {
        title,
        shownTitle,
        text: passages.map((passage) => passage.text).join(""),
        hit,
        mime,
        omission,
        variants,
      };
    },
  };

  handleCalls(() => calls, { name: "page scorer" });
});
