import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openForWriting } from "../storage/database.ts";
import { catalogFiles } from "./calls.ts";
import { CaptureIndex } from "./capture-index.ts";
import { PreviousCatalog } from "./previous-catalog.ts";
import { MIGRATIONS } from "./schema.ts";

const HASH = "a".repeat(64);
const RANGES = Array.from({ length: 150 }, (_none, n) => ({ offset: n * 10, length: n, reason: "gzip data damaged" }));
const TIME = "2026-01-02T03:04:05Z";
const signal = new AbortController().signal;

/** A catalog as the first schema version wrote it. */
function firstVersion(file: string): void {
  using database = openForWriting(file, MIGRATIONS.slice(0, 1));
  database.exec("INSERT INTO collections (name) VALUES ('web')");
  const insert = database.prepare(
    `INSERT INTO blobs (collection, hash, filename, size, format, compression, records, captures, damaged, reason,
     received_at, first_id, last_id) VALUES (1, ?, 'a.warc.gz', 2000, 'warc', 'gzip', 1, 0, ?, NULL, '${TIME}', 1, 0)`,
  );
  insert.run(HASH, JSON.stringify(RANGES));
  insert.run("b".repeat(64), "[]");
}

test("a version 1 catalog is migrated: damage totals are filled in, digests are unknown", async () => {
  await using dir = await tempDir("first");
  const files = catalogFiles(dir.path);
  firstVersion(files.database);
  const index = new CaptureIndex({ files, readers: 1, onDamage: () => {} });
  await index.open(signal);
  const sums = {
    format: "warc",
    damagedRanges: 150,
    damagedBytes: (149 * 150) / 2,
    digests: undefined,
    createdSeconds: undefined,
  };
  const one = await index.read("blob", { collection: "web", hash: HASH }, signal);
  expect(one).toMatchObject({ ...sums, damaged: RANGES });
  const listed = await index.read("blobs", { collection: "web", before: undefined, limit: 10 }, signal);
  expect(listed).toMatchObject([
    { damaged: [], damagedRanges: 0, damagedBytes: 0 },
    { ...sums, damaged: RANGES.slice(0, 100) },
  ]);
  await index.close();
});

test("files of an earlier catalog get the times of their captures, without those that have no date", async () => {
  await using dir = await tempDir("times");
  const files = catalogFiles(dir.path);
  {
    firstVersion(files.database);
    using database = openForWriting(files.database, MIGRATIONS.slice(0, 6));
    database.exec("UPDATE blobs SET first_id = 1, last_id = 3 WHERE sequence = 1");
    const insert = database.prepare(
      `INSERT INTO captures (blob, collection, urlkey, timestamp, url, mime, digest, offset, length, skip, type)
       VALUES (1, 1, 'org,example)/', ?, 'http://example.org/', 'text/html', '-', 0, 1, 0, 'response')`,
    );
    for (const timestamp of [20110503100000, 0, 20050503100000]) insert.run(timestamp);
  }
  const index = new CaptureIndex({ files, readers: 1, onDamage: () => {} });
  await index.open(signal);
  const times = { firstTime: "20050503100000", lastTime: "20110503100000" };
  expect(await index.read("totals", undefined as never, signal)).toMatchObject([
    { collection: "web", files: 2, ...times },
  ]);
  expect(await index.read("bytes", "web", signal)).toBe(4000);
  await index.close();
});

test("notes in an earlier catalog are not counted, and its version still allows a rollback", async () => {
  await using dir = await tempDir("notes");
  const files = catalogFiles(dir.path);
  firstVersion(files.database);
  {
    using database = openForWriting(files.database, MIGRATIONS);
    database.exec(`UPDATE blobs SET first_id = 1, last_id = 3, captures = 3 WHERE sequence = 1;
      INSERT INTO captures (blob, collection, urlkey, timestamp, url, mime, digest, offset, length, skip, type)
      SELECT 1, 1, 'org,example)/', column1, 'http://example.org/', '-', '-', 0, 1, 0, column2
      FROM (VALUES (1, 'response'), (1, 'metadata'), (2, 'metadata'))`);
  }
  const index = new CaptureIndex({ files, readers: 1, onDamage: () => {} });
  await index.open(signal);
  const asked = { collection: "web", limit: 10 };
  const urlkey = "org,example)/";
  expect(await index.read("totals", undefined as never, signal)).toMatchObject([{ captures: 1 }]);
  expect([...(await index.read("allTimes", { ...asked, urlkey, after: -1 }, signal))]).toEqual([1]);
  expect(await index.read("captureTimes", { ...asked, keys: [[urlkey, -1]] }, signal)).toEqual([[1]]);
  await index.close();
  openForWriting(files.database, MIGRATIONS).close();
});

test("a rebuild can read a version 1 catalog", async () => {
  await using dir = await tempDir("former");
  const { database } = catalogFiles(dir.path);
  firstVersion(database);
  using former = new PreviousCatalog([database]);
  expect(former.entriesOf(HASH)).toEqual([
    { collection: "web", hash: HASH, filename: "a.warc.gz", size: 2000, receivedAt: TIME },
  ]);
});

test("files of a version 1 catalog can be withdrawn; sequence numbers continue after the last one", async () => {
  await using dir = await tempDir("first");
  const files = catalogFiles(dir.path);
  firstVersion(files.database);
  const index = new CaptureIndex({ files, readers: 1, onDamage: () => {} });
  await index.open(signal);
  const withdrawal = { collection: "web", hash: "b".repeat(64), withdrawnAt: TIME };
  expect(await index.withdraw({ withdrawal, journalEnd: undefined })).toBe(3);
  expect(await index.withdraw({ withdrawal, journalEnd: undefined })).toBeUndefined();
  const { epoch, ...changes } = await index.read("changes", { collection: "web", after: 0, limit: 10 }, signal);
  expect(epoch).toMatch(/^[0-9a-f]{32}$/);
  expect(changes).toMatchObject({
    lastSequence: 3,
    items: [{ sequence: 1, hash: HASH }],
    withdrawn: [{ sequence: 3, collection: "web", hash: "b".repeat(64), withdrawnAt: TIME }],
  });
  expect(await index.read("withdrawnAfter", { sequence: 0, limit: 10 }, signal)).toEqual([
    expect.objectContaining({ sequence: 3, blob: 2 }),
  ]);
  await index.close();
});
