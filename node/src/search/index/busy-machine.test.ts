import { expect, test } from "vitest";
import { pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { ThreadError } from "../../platform/threads/errors.ts";
import { createDocumentReader } from "../documents/document-reader.ts";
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

test("a document that stalls is reported, holds up no other page, and gets its text later", async () => {
  await using dir = await tempDir("stalled");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const payload = async () => ({ contentType: "application/pdf", body: pdfFile({ pages: [["three more words"]] }) });
  const source: IndexSource = {
    ...SOURCE,
    captures: async function* () {
      yield { ...PAGE, urlkey: "org,example)/a.pdf", mime: "application/pdf", digest: "b", payload };
      yield PAGE;
    },
  };
  const writer = new IndexWriter(database);
  const deps = { source, writer, post: () => {}, ...IDLE_THREAD };
  const { signal } = new AbortController();
  const lengths = database.prepare("SELECT length - title_words AS words FROM docs ORDER BY id");

  const stall = new ThreadError("STALLED", { worker: "document reader", afterMs: 1_000 });
  await followBlobs({ ...deps, documents: { read: () => Promise.reject(stall) }, nowMs: () => 0 }, signal);
  expect(lengths.all()).toEqual([{ words: WORDS }]);
  expect(writer.setAside(1)).toMatchObject([{ reason: stall.message }]);

  const documents = createDocumentReader();
  await using _ended = { [Symbol.asyncDispose]: documents.end };
  await followBlobs({ ...deps, documents, nowMs: () => 3_600_000 }, signal);
  expect(lengths.all()).toEqual([{ words: WORDS }, { words: 3 }]);
  expect(writer.setAside(1)).toEqual([]);
}, 120_000);
