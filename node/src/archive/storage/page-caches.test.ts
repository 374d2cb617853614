import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { inTransaction, openForReading, openForWriting } from "./database.ts";
import { emptyPageCaches } from "./page-caches.ts";

test("after emptying the caches, pages are read from the file again", async () => {
  await using folder = await tempDir("caches");
  const file = join(folder.path, "test.db");
  openForWriting(file, ["CREATE TABLE pages(text TEXT); INSERT INTO pages VALUES ('in the cache')"]).close();
  using reader = openForReading(file);
  const text = () => reader.prepare("SELECT text FROM pages").get()?.["text"];
  expect(text()).toBe("in the cache");
  // SQLite does not notice this change.
  const changed = (await readFile(file, "latin1")).replace("in the cache", "on the drive");
  await writeFile(file, changed, { encoding: "latin1", flag: "r+" });
  expect(text()).toBe("in the cache");
  emptyPageCaches();
  expect(text()).toBe("on the drive");
});

test("emptying the caches disturbs neither a transaction nor a running query, and skips closed connections", async () => {
  await using folder = await tempDir("caches");
  const file = join(folder.path, "test.db");
  using writer = openForWriting(file, ["CREATE TABLE pages(text TEXT)"]);
  using reader = openForReading(file);
  openForReading(file).close();
  inTransaction(writer, () => {
    for (let row = 0; row < 100; row += 1) {
      writer.prepare("INSERT INTO pages VALUES (?)").run("x".repeat(1_000));
      emptyPageCaches();
    }
  });
  let characters = 0;
  for (const row of reader.prepare("SELECT text FROM pages").iterate()) {
    characters += String(row["text"]).length;
    emptyPageCaches();
  }
  expect(characters).toBe(100_000);
});
