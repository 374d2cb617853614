/** Documents without written forms are replaced from their stored texts or from their files. */

import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { asReleasedIndex } from "../../../../test/testkit/search/released-index.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { type DocumentText, unreadText } from "../documents/document-text.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractText, pageOfDocument } from "../text/text-extractor.ts";
import { makeDocument } from "./document.ts";
import { type FollowDeps, followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { packPassage } from "./passages.ts";
import { releasedChecksum } from "./released-checksum.ts";
import { renewDocuments } from "./renew-documents.ts";
import { lastStemOnlyDoc, openWriter } from "./schema.ts";
import type { IndexSource } from "./source.ts";

const NEVER = new AbortController().signal;
const PLAIN: DocumentText = { title: "", headings: "", body: "fern and moss", language: undefined };
/** What the reader makes of each PDF. Other names are pages. */
const TEXTS: Readonly<Record<string, DocumentText>> = {
  "plain.pdf": PLAIN,
  "numbered.pdf": { ...PLAIN, body: "the quay1 is long", variants: "quay" },
  "scan.pdf": unreadText("no-text"),
  "chapters.pdf": { ...PLAIN, headings: "fern\nreed" },
  "hidden.pdf": { ...PLAIN, concealed: "reed" },
  "thai.pdf": { ...PLAIN, body: "ห้องสมุด" },
};
const PAGE = "<p>fern and moss";
const mimeOf = (name: string): string => (name in TEXTS ? "application/pdf" : "text/html");
const urlOf = (name: string): string => `https://a.example/${name}`;

function checksumOf(name: string): number {
  const input = { url: urlOf(name), mime: mimeOf(name), contentType: undefined, body: Buffer.from(PAGE) };
  const text = name in TEXTS ? pageOfDocument(input.url, TEXTS[name]) : extractText(input, DEFAULT_CAPS, () => 0);
  const document = makeDocument(input, text);
  return releasedChecksum(
    document,
    document.passages.map((passage) => packPassage(passage.text)),
  );
}

/** A released index of files with these captures. `copy:NAME` is a revisit of another URL. */
async function releasedArchive(files: string[][]) {
  const cleanUp = new AsyncDisposableStack();
  const file = join(cleanUp.use(await tempDir("upgrade")).path, "fulltext.db");
  const reads: (string | number)[] = [];
  const hooks = { open: (_sequence: number): void => {}, text: (name: string) => TEXTS[name] ?? PLAIN };
  const source: IndexSource = {
    blobsAfter: async (after, limit) =>
      files
        .map((_names, at) => ({ sequence: at + 1, hash: String(at).repeat(64), collection: "web" }))
        .slice(after, after + limit),
    captures: async function* ({ sequence }) {
      reads.push(sequence);
      hooks.open(sequence);
      for (const name of files[sequence - 1] ?? []) {
        const digest = name.replace("copy:", "");
        const payload = async () => {
          reads.push(name);
          return { contentType: mimeOf(digest), body: Buffer.from(digest in TEXTS ? `%PDF-${digest}` : PAGE) };
        };
        const key = { url: urlOf(name), urlkey: `example,a)/${name}`, timestamp: "20200101000000" };
        yield {
          ...key,
          mime: mimeOf(digest),
          digest,
          revisit: digest !== name,
          refersTo: `example,a)/${digest}`,
          payload,
        };
      }
    },
    withdrawnAfter: async () => [],
    close: async () => {},
  };
  const documents = { read: async (bytes: Uint8Array | string) => hooks.text(String(bytes).slice("%PDF-".length)) };
  const start = (): FollowDeps & { readonly database: DatabaseSync } => {
    const database = cleanUp.use(openWriter(file));
    return {
      ...IDLE_THREAD,
      source,
      documents,
      database,
      writer: new IndexWriter(database),
      post: () => {},
      nowMs: () => 0,
    };
  };
  const released = start();
  await followBlobs(released, NEVER);
  const indexed = contentsOf(released.database);
  asReleasedIndex(released.database);
  released.database.function("checksum", (url) => checksumOf(String(url).slice(urlOf("").length)));
  released.database.exec(`UPDATE docs SET reader = 7, text_hash = checksum(url);
    UPDATE meta SET value = '7 0 0 0 0 0' WHERE key = 'documents'`);
  reads.length = 0;
  return { start, reads, hooks, indexed, [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}

/** The digest of a document is the hash of all that is indexed. */
const contentsOf = (database: DatabaseSync) =>
  database
    .prepare(
      "SELECT url, digest, tie, coalesce(arrival, id) AS arrival FROM docs LEFT JOIN arrivals ON doc = id ORDER BY 4",
    )
    .all();

const stemOnlyIn = (database: DatabaseSync) =>
  database.prepare("SELECT url FROM docs WHERE id <= ?").all(lastStemOnlyDoc(database));

test("the checksum is the one that release f827afeb has stored", () => {
  const text = { title: "Ferns", headings: "Walls", body: `Walls ${"grow ferns ".repeat(70)}`, concealed: "ivy" };
  const document = makeDocument({ url: urlOf("a"), mime: "text/html" }, { ...text, declaredLanguage: "en" });
  expect(
    releasedChecksum(document, [
      { bytes: 776, packed: Buffer.from("0a4fccc92956482fca2f57484b2dca1b658e86c3884c040000", "hex") },
    ]),
  ).toBe(53_180_580);
});

test.each([
  [["plain.pdf", "numbered.pdf", "scan.pdf"], []],
  [
    ["plain.pdf", "chapters.pdf"],
    [1, "chapters.pdf"],
  ],
  [["hidden.pdf"], [1, "hidden.pdf"]],
  [["thai.pdf"], [1, "thai.pdf"]],
  [
    ["page", "plain.pdf"],
    [1, "page"],
  ],
  [
    ["page", "copy:page"],
    [1, "page", 1, "page"],
  ],
])("the upgrade of a file with %j reads %j, and gives the documents of a new index", async (names, reads) => {
  await using archive = await releasedArchive([names]);
  const deps = archive.start();
  await renewDocuments(deps, NEVER);
  expect(archive.reads).toEqual(reads);
  expect([stemOnlyIn(deps.database), contentsOf(deps.database)]).toEqual([[], archive.indexed]);
});

test("the upgrade lets new files pass, continues after a restart, and reports its progress", async () => {
  const files = [["a"], ["b"], ["c"]];
  await using archive = await releasedArchive(files);
  const stop = new AbortController();
  archive.hooks.open = (sequence) => {
    if (sequence === 1) files.push(["new"]);
    if (sequence === 2) stop.abort();
  };
  const left: number[] = [];
  const post: FollowDeps["post"] = (event) => void (event.kind === "renewing" && left.push(event.files));
  await renewDocuments({ ...archive.start(), post }, stop.signal);
  const deps = { ...archive.start(), post };
  await renewDocuments(deps, NEVER);
  expect(archive.reads).toEqual([1, "a", 4, "new", 2, 2, "b", 3, "c"]);
  expect([left, stemOnlyIn(deps.database)]).toEqual([[3, 2, 0], []]);
});

const termsOf = (database: DatabaseSync, writer: IndexWriter) => {
  const docs = database.prepare("SELECT id FROM docs ORDER BY id").all();
  return [...writer.stemOnly.wordsOf(docs.map(({ id }) => Number(id))).values()].map(({ stems }) => stems);
};

test("a document that its reader now fails to read keeps all its words", async () => {
  await using archive = await releasedArchive([["chapters.pdf", "hidden.pdf", "copy:hidden.pdf"]]);
  archive.hooks.text = () => unreadText("damaged");
  const deps = archive.start();
  await renewDocuments(deps, NEVER);
  expect(stemOnlyIn(deps.database)).toEqual([]);
  const words = expect.arrayContaining(["fern", "moss", "reed"]) as unknown;
  expect(termsOf(deps.database, deps.writer)).toEqual([words, words, words]);
});

test.each([
  ["is read again", PLAIN],
  ["keeps its words if it cannot be read again", unreadText("damaged")],
])("a document whose stored text is damaged %s", async (_name, text) => {
  await using archive = await releasedArchive([["plain.pdf"]]);
  archive.hooks.text = () => text;
  const deps = archive.start();
  deps.database.exec("UPDATE passages SET text = x'ffff'");
  await renewDocuments(deps, NEVER);
  expect([deps.writer.renewal.isDone, stemOnlyIn(deps.database)]).toEqual([true, []]);
  expect(termsOf(deps.database, deps.writer)).toEqual([expect.arrayContaining(["fern", "moss"])]);
});

test("an unreadable file does not hold up the upgrade, and is read when it is back", async () => {
  await using archive = await releasedArchive([["chapters.pdf"]]);
  archive.hooks.open = () => {
    throw new StorageError("BUCKET_FAILED", { hash: "0".repeat(64), reason: "away" });
  };
  const deps = archive.start();
  await renewDocuments(deps, NEVER);
  expect([deps.writer.renewal.isDone, stemOnlyIn(deps.database)]).toEqual([true, []]);
  expect(contentsOf(deps.database)).not.toEqual(archive.indexed);
  archive.hooks.open = () => {};
  await followBlobs({ ...deps, nowMs: () => DAY_MS }, NEVER);
  expect(contentsOf(deps.database)).toEqual(archive.indexed);
});

test("a revisit keeps its text if the node stops after its unreadable original was replaced", async () => {
  await using archive = await releasedArchive([["hidden.pdf"], ["copy:hidden.pdf"]]);
  archive.hooks.open = (sequence) => {
    if (sequence === 1) throw new Error("lost");
  };
  const stop = new AbortController();
  const first = archive.start();
  const replace = first.writer.replace.bind(first.writer);
  first.writer.replace = (...replaced) => {
    replace(...replaced);
    stop.abort();
  };
  await renewDocuments(first, stop.signal);
  const deps = archive.start();
  expect(stemOnlyIn(deps.database)).toHaveLength(1);
  await renewDocuments(deps, NEVER);
  expect([stemOnlyIn(deps.database), contentsOf(deps.database).length]).toEqual([[], 2]);
});
