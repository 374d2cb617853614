/** An index from an earlier version, which extracted less text, and documents that are read again. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { federatedRequest } from "../../../../test/testkit/search/federation-in-process.ts";
import { openFullTextArchive } from "../../../../test/testkit/search/full-text-archive.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import type { FederatedRequest } from "../../archive/archive.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { bulkLines, exportedContent } from "../opensearch/documents.ts";
import { parseQuery } from "../query-parser.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractText } from "../text/text-extractor.ts";
import { makeDocument } from "./document.ts";
import { followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { Ledger } from "./ledger.ts";
import { renewDocuments, retryOmissions } from "./renew-documents.ts";
import { openWriter } from "./schema.ts";
import type { IndexSource } from "./source.ts";

const DEADLINE_MS = 180_000;
const REPORT = {
  url: "https://www.example.org/report.pdf",
  timestamp: "20240101000000",
  digest: "a",
  mime: "application/pdf",
};
const LATER = { ...REPORT, timestamp: "20250101000000", revisit: true };

test("after an upgrade, documents get their text, with all their captures, and nothing is found twice", {
  tags: "system",
  timeout: DEADLINE_MS,
}, async () => {
  await using dir = await tempDir("renewal");
  const file = join(dir.path, "report.pdf");
  {
    // Without its bytes, the document is as the earlier version saw it.
    await writeFile(file, "");
    await using former = await openFullTextArchive({ dir: dir.path });
    await former.add([
      { ...REPORT, file },
      { url: "https://www.example.org/", timestamp: "20240101000000", digest: "b" },
    ]);
    await former.add([LATER]);
    expect((await former.ask("report")).hits).toHaveLength(1);
  }
  using database = new DatabaseSync(join(dir.path, "fulltext.db"));
  database.exec("DELETE FROM meta WHERE key = 'documents'");
  await writeFile(file, pdfFile({ pages: [["The lugworms of the harbour"]], title: "Lugworm report" }));
  await using archive = await openFullTextArchive({ dir: dir.path });
  const renewing = () => archive.events.flatMap((event) => (event.kind === "renewing" ? [event.files] : []));
  await waitUntil("documents to be renewed", () => renewing().includes(0), { deadlineMs: DEADLINE_MS });
  expect(renewing()).toEqual([2, 0]);
  for (const q of ["lugworms", "report"]) {
    const { hits, total } = await archive.ask(q);
    expect([total, hits.length]).toEqual([1, 1]);
    expect(hits[0]).toMatchObject({ title: "Lugworm report", captures: { count: 2 } });
  }
  expect(database.prepare("SELECT count(*) AS n FROM removed_docs WHERE in_postings = 1").get()).toEqual({ n: 0 });
  // Withdrawing the files removes the text.
  await archive.withdraw(1);
  expect((await archive.ask("lugworms")).hits).toEqual([]);
});

test("after an upgrade, revisits of other URLs get their text", { tags: "system" }, async () => {
  await using dir = await tempDir("renewal");
  const original = { url: "https://old.example/", timestamp: "20190101000000", digest: "a" };
  const revisit = { ...original, url: "https://new.example/", revisit: true };
  const list = join(dir.path, "captures.jsonl");
  {
    // The earlier version did not read which URL a revisit refers to.
    await using former = await openFullTextArchive({ dir: dir.path });
    await former.append([{ ...original, text: "<p>lugworms" }]);
    await former.add([revisit]);
  }
  using database = new DatabaseSync(join(dir.path, "fulltext.db"));
  database.exec(
    "UPDATE meta SET value = '2 0 0' WHERE key = 'documents'; DROP TABLE borrowed; DROP TABLE revisit_targets",
  );
  database.exec("UPDATE meta SET value = '7' || substr(value, 2) WHERE key = 'version'");
  await writeFile(list, (await readFile(list, "utf8")).replace('"revisit":true', `$&,"refersTo":"${original.url}"`));
  await using archive = await openFullTextArchive({ dir: dir.path });
  const isDone = () => archive.events.some((event) => event.kind === "renewing" && event.files === 0);
  await waitUntil("the files to be read again", isDone, { deadlineMs: DEADLINE_MS });
  expect((await archive.ask("lugworms")).hits.map(({ url }) => url).toSorted()).toEqual([revisit.url, original.url]);
  // The earlier version must not use this index, because it would not hide a revisit with its original.
  expect(database.prepare("SELECT value FROM meta WHERE key = 'version'").get()?.["value"]).toMatch(/^9:/);
});

test("after an upgrade, a ledger exports the documents with revisits again", { tags: "system" }, async () => {
  await using dir = await tempDir("renewal");
  const file = join(dir.path, "ledger.db");
  const open = () => new Ledger(file, "source", { encode: () => Buffer.from("{}"), onFlush: () => {} });
  const blob = { sequence: 1, hash: "a".repeat(64), collection: "web" };
  const entries = ["a", "b", "c"].map((digest) => {
    const capture = { url: `https://${digest}.example/`, urlkey: `example,${digest})/`, timestamp: "20190101000000" };
    const text = extractText(
      { ...capture, mime: "text/plain", contentType: undefined, body: Buffer.from(digest) },
      DEFAULT_CAPS,
      () => 0,
    );
    const source = {
      ...capture,
      mime: "text/plain",
      digest,
      revisit: false,
      payload: () => Promise.reject(new Error("not read")),
    };
    return { ...capture, digest, bringsText: true, document: makeDocument(source, text) };
  });
  const revisit = { timestamp: "20200101000000", bringsText: false, document: undefined };
  {
    using former = open();
    former.writer.add(blob, [...entries, ...entries.slice(1).map((entry) => ({ ...entry, ...revisit }))]);
    former.writer.flush();
    former.acknowledge([...former.changes(10)]);
  }
  using database = new DatabaseSync(file);
  database.exec("UPDATE meta SET value = '7' || substr(value, 2) WHERE key = 'version'");
  using ledger = open();
  const changes = [...ledger.changes(10)];
  expect(changes.map(({ document }) => document?.sightings.at(-1)?.digest)).toEqual(["b", "c"]);
  expect(new Set(changes.map(({ rev }) => rev)).size).toBe(2);
});

test("after an upgrade, pages and the revisits of other URLs get their new text", { tags: "system" }, async () => {
  await using dir = await tempDir("renewal");
  const original = { url: "https://old.example/", timestamp: "20190101000000", digest: "a" };
  const list = join(dir.path, "captures.jsonl");
  {
    await using former = await openFullTextArchive({ dir: dir.path });
    await former.append([{ ...original, text: "<p>harbour1" }]);
    await former.add([{ ...original, url: "https://new.example/", revisit: true, refersTo: original.url }]);
    await former.add([{ ...original, url: "https://last.example/", digest: "b", text: "<p>harbour" }]);
  }
  using database = new DatabaseSync(join(dir.path, "fulltext.db"));
  database.exec(`UPDATE meta SET value = '4 0 0' WHERE key = 'documents';
    ALTER TABLE docs DROP COLUMN reader; ALTER TABLE docs DROP COLUMN text_hash;
    DROP TRIGGER omissions_of_removed; DROP TABLE omissions; ALTER TABLE docs DROP COLUMN main_words;
    DROP TRIGGER arrivals_of_removed; DROP TABLE arrivals`);
  await writeFile(list, (await readFile(list, "utf8")).replace("harbour1", "harbour<sup>1</sup>"));
  await using archive = await openFullTextArchive({ dir: dir.path });
  const isDone = () => archive.events.some((event) => event.kind === "renewing" && event.files === 0);
  await waitUntil("the files to be read again", isDone, { deadlineMs: DEADLINE_MS });
  expect(await archive.ask("harbour")).toMatchObject({ total: 3, documents: 3 });
  // Feeds list the pages that arrived last.
  const query = parseQuery("harbour", {}, [{ name: "web", cutoff: undefined }]);
  const { matches } = await archive.index.list(query, undefined, AbortSignal.timeout(DEADLINE_MS));
  expect(matches.map(({ url }) => url)).toEqual(["https://last.example/", "https://new.example/", original.url]);
});

function entryOf(name: string, body: string) {
  const text = { title: "", headings: "", body, declaredLanguage: undefined, omission: "too-slow" } as const;
  const document = makeDocument({ url: `https://${name}.example/`, mime: "text/html" }, text);
  return { urlkey: `example,${name})/`, timestamp: "20190101000000", digest: name, bringsText: true, document };
}

test("a snapshot keeps the documents that were replaced since, and says that hits may have moved", async () => {
  await using dir = await tempDir("renewal");
  let isRenewing = true;
  using index = openIndexInProcess(join(dir.path, "fulltext.db"), undefined, () => isRenewing);
  const ask = (request: Partial<FederatedRequest>) => index.search.search(federatedRequest("fern", request), NEVER);
  index.add([entryOf("a", "fern"), entryOf("b", "fern")]);
  const { snapshot } = await ask({});
  index.add([entryOf("new", "fern"), entryOf("a", "fern and moss")]);
  index.add([entryOf("a", "fern and moss and ivy")]);
  isRenewing = false;
  expect(await ask({ snapshot, offset: 1 })).toMatchObject({ total: 2, hits: [{}], mayHaveShifted: true });
  expect(await ask({ snapshot: (await ask({})).snapshot, offset: 1 })).not.toHaveProperty("mayHaveShifted");
});

test("a document that was replaced keeps its number in OpenSearch", async () => {
  await using dir = await tempDir("renewal");
  using ledger = new Ledger(join(dir.path, "ledger.db"), "source", { encode: exportedContent, onFlush: () => {} });
  const { writer } = ledger;
  const blob = { sequence: 1, hash: "a".repeat(64), collection: "web" };
  for (const body of ["fern", "fern and moss"]) writer.commit(blob, [entryOf("a", body)]);
  const lines = [...ledger.changes(10)].flatMap((change) => bulkLines(change).toString().trim().split("\n"));
  expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { delete: { _id: "1" } },
    { index: { _id: "2" } },
    { doc: 1 },
  ]);
});

test("a text that got too little time is read again a few times, and replaced if more of it is found", () => {
  using database = openWriter(":memory:");
  const writer = new IndexWriter(database);
  const blob = { sequence: 1, hash: "a".repeat(64), collection: "web" };
  const key = { urlkey: "example,a)/", timestamp: "20190101000000", digest: "a", bringsText: true };
  const add = (body: string, omission?: "too-slow") => {
    const text = { title: "", headings: "", body, declaredLanguage: undefined, omission };
    const document = makeDocument({ url: "https://a.example/", mime: "text/html" }, text);
    writer.commit(blob, [{ ...key, document }]);
    return database.prepare("SELECT length, reason FROM docs LEFT JOIN omissions ON doc = id").all();
  };
  const claimAfter = (days: number) => writer.omissions.claim(Date.now() + days * DAY_MS);
  add("one two", "too-slow");
  expect([0, 1, 1].map(claimAfter)).toEqual([undefined, 1, undefined]);
  expect(writer.texts.holds("web", key.urlkey, key.digest, true)).toBe(false);
  expect(add("one", "too-slow")).toEqual([{ length: 2, reason: "too-slow" }]);
  expect(add("one two three", "too-slow")).toEqual([{ length: 3, reason: "too-slow" }]);
  expect([2, 3, 4].map(claimAfter)).toEqual([1, 1, undefined]);
  expect(add("one two three four")).toEqual([{ length: 4, reason: null }]);
});

const NEVER = new AbortController().signal;

/** Three files that an earlier version has indexed. `hooks.read` is called when one is opened. */
async function beforeRenewal(database: DatabaseSync) {
  const blobs = [1, 2, 3].map((sequence) => ({ sequence, hash: String(sequence).repeat(64), collection: "web" }));
  const hooks = { read: (_sequence: number): void => {} };
  const source: IndexSource = {
    blobsAfter: async (after, limit) => blobs.filter(({ sequence }) => sequence > after).slice(0, limit),
    captures: async function* ({ sequence }) {
      hooks.read(sequence);
      yield* [];
    },
    withdrawnAfter: async () => [],
    close: async () => {},
  };
  const deps = { ...IDLE_THREAD, source, post: () => {}, nowMs: () => 0 };
  await followBlobs({ ...deps, writer: new IndexWriter(database) }, NEVER);
  database.exec("DELETE FROM meta WHERE key = 'documents'");
  return { hooks, deps: { ...deps, writer: new IndexWriter(database) } };
}

test.each([
  ["at its end", 100, 3],
  ["early after many changes", 1_000_000, 1],
])("a renewal purges %s, and looks for withdrawals after each segment", async (_when, rev, files) => {
  using database = openWriter(":memory:");
  const { deps, hooks } = await beforeRenewal(database);
  const blob = { sequence: 1, hash: "1".repeat(64), collection: "web" };
  for (const body of ["a", "a b", "a b c"]) deps.writer.commit(blob, [entryOf("a", body)]);
  database.exec(`UPDATE docs SET rev = ${rev}`);
  let read = 0;
  hooks.read = (sequence) => {
    read = sequence;
  };
  const looks: unknown[] = [];
  const withdrawnAfter = async () => {
    looks.push({ read, ...database.prepare("SELECT sum(in_postings) AS unpurged FROM removed_docs").get() });
    return [];
  };
  await renewDocuments(
    { ...deps, writer: new IndexWriter(database), source: { ...deps.source, withdrawnAfter } },
    NEVER,
  );
  expect(looks).toContainEqual({ read: files, unpurged: 1 });
});

test("further attempts purge after the last file, not after each", async () => {
  using database = openWriter(":memory:");
  const { deps, hooks } = await beforeRenewal(database);
  const { writer } = deps;
  writer.renewal.end();
  for (const blob of await deps.source.blobsAfter(0, 2))
    for (const body of ["a", "a b"]) writer.commit(blob, [entryOf(`s${blob.sequence}`, body)]);
  database.exec("UPDATE omissions SET due_ms = 0");
  const unpurged = () => database.prepare("SELECT sum(in_postings) AS n FROM removed_docs").get()?.["n"];
  const before: unknown[] = [];
  hooks.read = () => void before.push(unpurged());
  await retryOmissions(deps, NEVER);
  expect([before, unpurged()]).toEqual([[2, 2], 0]);
});

test("a full volume sets no file aside during a renewal", async () => {
  using database = openWriter(":memory:");
  const { deps, hooks } = await beforeRenewal(database);
  const restarted = { ...deps, lastEnd: "database or disk is full" };
  database.exec("PRAGMA max_page_count = 200");
  hooks.read = () => database.exec("INSERT INTO places(chunk) VALUES (zeroblob(20000000))");
  for (let restart = 0; restart < 4; restart += 1) {
    await expect(renewDocuments(restarted, NEVER)).rejects.toMatchObject({ errcode: 13 });
    deps.writer.discountAttempt();
  }
  hooks.read = () => {};
  await renewDocuments(restarted, NEVER);
  expect([deps.writer.renewal.isDone, deps.writer.setAside(1)]).toEqual([true, []]);
});

test("a renewal pauses for an unavailable bucket, and does not hold up retries", async () => {
  using database = openWriter(":memory:");
  const { deps, hooks } = await beforeRenewal(database);
  const reads: number[] = [];
  hooks.read = (sequence) => {
    if (reads.push(sequence) === 1) throw new StorageError("BUCKET_FAILED", { hash: "1".repeat(64), reason: "away" });
  };
  let passedMs = 0;
  const pause = async () => {
    passedMs += DAY_MS;
  };
  await renewDocuments({ ...deps, pause, nowMs: () => passedMs }, NEVER);
  expect([reads, deps.writer.setAside(1)]).toEqual([[1, 1, 2, 3], []]);
});
