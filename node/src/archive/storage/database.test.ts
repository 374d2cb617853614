import { once } from "node:events";
import { statSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { type Migration, openForReading, openForWriting } from "./database.ts";

const FIRST: Migration = "CREATE TABLE a (x INTEGER NOT NULL); INSERT INTO a VALUES (1)";
const SECOND: Migration = "ALTER TABLE a ADD COLUMN y TEXT NOT NULL DEFAULT 'new'";

test("a database with an earlier schema is migrated, each step once, and keeps its rows", async () => {
  await using dir = await tempDir("schema");
  const file = join(dir.path, "x.db");
  openForWriting(file, [FIRST]).close();
  for (let start = 0; start < 2; start += 1) openForWriting(file, [FIRST, SECOND]).close();
  const database = openForReading(file);
  expect(database.prepare("SELECT x, y FROM a").all()).toEqual([{ x: 1, y: "new" }]);
  database.close();
});

test("a step that another thread is applying at the same time is not repeated", async () => {
  await using dir = await tempDir("schema");
  const file = join(dir.path, "x.db");
  const other = new Worker(
    `const { parentPort, workerData } = require("node:worker_threads");
     const database = new (require("node:sqlite").DatabaseSync)(workerData);
     database.exec("PRAGMA journal_mode = WAL; BEGIN IMMEDIATE; ${FIRST}; PRAGMA user_version = 1");
     parentPort.postMessage("locked");
     setTimeout(() => database.exec("COMMIT"), 300);`,
    { eval: true, workerData: file },
  );
  await once(other, "message");
  using database = openForWriting(file, [FIRST, SECOND]);
  expect(database.prepare("SELECT x, y FROM a").all()).toEqual([{ x: 1, y: "new" }]);
  await other.terminate();
});

test("a failed migration changes nothing, and the previous version can still use the file", async () => {
  await using dir = await tempDir("schema");
  const file = join(dir.path, "x.db");
  openForWriting(file, [FIRST]).close();
  expect(() => openForWriting(file, [FIRST, `${SECOND}; INSERT INTO nowhere VALUES (1)`])).toThrow("nowhere");
  const database = openForWriting(file, [FIRST]);
  expect(database.prepare("SELECT * FROM a").all()).toEqual([{ x: 1 }]);
  database.close();
});

test("a file of a later schema is refused with advice, and not modified", async () => {
  await using dir = await tempDir("schema");
  const file = join(dir.path, "x.db");
  openForWriting(file, [FIRST, SECOND]).close();
  expect(() => openForWriting(file, [FIRST])).toThrow(
    /later version of archive-node \(schema 2, .* up to 1\).*rebuild/,
  );
  const database = openForWriting(file, [FIRST, SECOND]);
  expect(database.prepare("SELECT y FROM a").get()).toEqual({ y: "new" });
  database.close();
});

test("the write-ahead log shrinks again after a large transaction", async () => {
  await using folder = await tempDir("wal");
  const file = join(folder.path, "test.db");
  using database = openForWriting(file, ["CREATE TABLE blobs(bytes BLOB)"]);
  const walMibAfter = (bytes: number) => {
    database.prepare("INSERT INTO blobs VALUES (zeroblob(?))").run(bytes);
    return statSync(`${file}-wal`).size / 2 ** 20;
  };
  expect(walMibAfter(24 * 2 ** 20)).toBeGreaterThan(24);
  expect(walMibAfter(1)).toBeLessThanOrEqual(16);
});
