import { expect, test } from "vitest";
import { IDLE_THREAD } from "../../../../test/testkit/idle-thread.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { openWriter } from "./schema.ts";
import type { IndexSource } from "./source.ts";

const WORDS = 1_000;
const PAGE = {
  url: "https://www.example.org/",
  urlkey: "org,example,www)/",
  timestamp: "20200101000000",
  mime: "text/html",
  digest: "a",
  revisit: false,
  payload: async () => ({ contentType: "text/html", body: Buffer.from("<p>word</p>".repeat(WORDS)) }),
};
const SOURCE: IndexSource = {
  blobsAfter: async (sequence) => (sequence < 1 ? [{ sequence: 1, hash: "a".repeat(64), collection: "web" }] : []),
  captures: async function* () {
    yield PAGE;
  },
  withdrawnAfter: async () => [],
  close: async () => {},
};

test("load on the machine does not truncate the text of a page", async () => {
  await using dir = await tempDir("busy");
  const database = openWriter(`${dir.path}/fulltext.db`);
  let hours = 0;
  const nowMs = (): number => {
    hours += 1;
    return hours * 3_600_000;
  };
  const writer = new IndexWriter(database);
  const deps = { source: SOURCE, writer, post: () => {}, ...IDLE_THREAD, nowMs };
  await followBlobs(deps, new AbortController().signal);
  expect(database.prepare("SELECT length - title_words AS words FROM docs").all()).toEqual([{ words: WORDS }]);
  database.close();
});
