/** After a withdrawal, a scan of all bytes no longer finds the text in the files of the index. */
import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { GrowingArchive } from "../../../../test/testkit/search/growing-archive.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { filesWithWord } from "../../../../test/testkit/volumes/word-scan.ts";
import { followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { Ledger } from "./ledger.ts";
import { purgeWithdrawn, removeWithdrawn } from "./remove-withdrawn.ts";
import { openReader, openWriter } from "./schema.ts";
import { Scrubber } from "./scrubber.ts";

const NEVER = new AbortController().signal;
const [GONE, KEPT] = ["zqxjkvw", "wvkjxqz"];

async function indexFolder() {
  const dir = await tempDir("scrub");
  const found = (word = GONE) => filesWithWord([dir.path], word).map((path) => basename(path));
  return { ...dir, file: join(dir.path, "index.db"), found };
}

/** Indexes enough files for a merge. The withdrawal of the one with the word is not applied yet. */
async function withWithdrawal(writer: IndexWriter) {
  const archive = new GrowingArchive();
  const clock = { ms: 0 };
  const deps = { ...IDLE_THREAD, source: archive.source, writer, post: () => {}, nowMs: () => clock.ms };
  for (const hash of "abcdefghi") {
    const text = `pears and ${hash === "c" ? GONE : KEPT}`;
    const page = { url: `https://example.org/${hash}`, timestamp: "20200101000000", digest: hash, text };
    archive.add({ hash, collection: "web", captures: [page] });
    await followBlobs(deps, NEVER);
  }
  archive.withdraw(3);
  return { deps, clock };
}

/** Scrubs as if the database were too large to be rewritten. @returns the number of steps */
function scrubInPlace(database: DatabaseSync): number {
  const scrubber = new Scrubber(database, 0);
  let steps = 0;
  for (; !scrubber.isDone(1) && steps < 10; steps += 1) scrubber.step(1, () => 0);
  return steps;
}

test("the text leaves the database, its log and a damaged copy, once no reader needs them", async () => {
  await using dir = await indexFolder();
  using database = openWriter(dir.file);
  const { deps, clock } = await withWithdrawal(new IndexWriter(database));
  using reader = openReader(dir.file);
  reader.exec("BEGIN; SELECT * FROM docs");
  database.exec("PRAGMA wal_checkpoint");
  copyFileSync(dir.file, `${dir.file}.damaged`);
  await removeWithdrawn(deps, NEVER);
  expect(dir.found()).toEqual(["index.db", "index.db-wal", "index.db.damaged"]);
  expect(new Scrubber(database).isDone(deps.writer.withdrawn)).toBe(false);

  reader.exec("COMMIT");
  clock.ms += 10_000;
  await removeWithdrawn(deps, NEVER);
  expect([dir.found(), dir.found(KEPT)]).toEqual([[], ["index.db"]]);
  expect(new Scrubber(database).isDone(deps.writer.withdrawn)).toBe(true);
  expect(reader.prepare("SELECT id FROM docs").all()).toHaveLength(8);
});

test("a rewrite removes fragments at any size", async () => {
  await using dir = await indexFolder();
  using database = openWriter(dir.file);
  database.exec("PRAGMA secure_delete = OFF; CREATE TABLE titles (title)");
  database.exec(`INSERT INTO titles VALUES ('A page about ${GONE}'), ('${KEPT}'); DELETE FROM titles WHERE rowid = 1`);
  scrubInPlace(database);
  expect(dir.found()).toEqual(["index.db"]);
  expect(new Scrubber(database, 0).rewrite(1)).toBe(true);
  expect([dir.found(), dir.found(KEPT)]).toEqual([[], ["index.db"]]);
});

test("the text leaves a large index too", async () => {
  await using dir = await indexFolder();
  using database = openWriter(dir.file);
  await purgeWithdrawn((await withWithdrawal(new IndexWriter(database))).deps, NEVER);
  expect(dir.found()).toEqual(["index.db-wal"]);
  expect(scrubInPlace(database)).toBe(1);
  expect([dir.found(), dir.found(KEPT)]).toEqual([[], ["index.db"]]);
});

test("the pages that an earlier program has freed are overwritten in steps", { tags: "system" }, async () => {
  await using dir = await indexFolder();
  using database = openWriter(dir.file);
  database.exec("PRAGMA secure_delete = OFF");
  // The start of the value is on a page that stays in use.
  database.prepare("INSERT INTO postings(block) VALUES (?)").run(Buffer.alloc(40e6, GONE).fill(0, 0, 4_096));
  database.exec("DELETE FROM postings; PRAGMA wal_checkpoint(TRUNCATE); PRAGMA secure_delete = ON");
  expect(dir.found()).toEqual(["index.db"]);
  expect(scrubInPlace(database)).toBe(3);
  expect(dir.found()).toEqual([]);
});

test("a small index also loses what an earlier program has left inside pages that are in use", async () => {
  await using dir = await indexFolder();
  using database = openWriter(dir.file);
  database.exec(`PRAGMA secure_delete = OFF; INSERT INTO postings VALUES (1, 'a ${GONE}'), (2, 'pears')`);
  database.exec("DELETE FROM postings WHERE id = 1; PRAGMA wal_checkpoint(TRUNCATE)");
  expect(dir.found()).toEqual(["index.db"]);
  new Scrubber(database).step(1, () => 0);
  expect(dir.found()).toEqual([]);
});

test("the text leaves the ledger of OpenSearch", async () => {
  await using dir = await indexFolder();
  const encode = (document: object) => Buffer.from(JSON.stringify(document));
  using ledger = new Ledger(dir.file, "source", { encode, onFlush: () => {} });
  const { deps } = await withWithdrawal(ledger.writer);
  ledger.acknowledge([...ledger.changes(100)]);
  expect(dir.found()).toEqual(["index.db-wal"]);
  await removeWithdrawn(deps, NEVER);
  expect(dir.found()).toEqual([]);
});
