/** Files and compression behave alike in the simulation and in Node. */
import { randomBytes } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { appendFile, copyFile, open, readFile, rename, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { buffer, text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import zlib from "node:zlib";
import { beforeEach, expect, test } from "vitest";
import { exactStats } from "../../../../node/src/platform/files/exact-stats.ts";
import { tempDir } from "../../temp-dir.ts";

let file: string;
beforeEach(async () => {
  const folder = await tempDir("contract");
  file = join(folder.path, "file");
  return () => folder.remove();
});

test("a handle reads and writes at positions, and its stream closes it", async () => {
  await using handle = await open(file, "wx+");
  await handle.writev([Buffer.from("fern "), Buffer.from("moss ivy")]);
  await handle.write(Buffer.from("M"), 0, 1, 5);
  await handle.truncate(9);
  await handle.sync();
  expect(await handle.read({ buffer: Buffer.alloc(20), position: 7 })).toMatchObject({ bytesRead: 2 });
  expect(await text(handle.createReadStream({ start: 5 }))).toBe("Moss");
  await expect.poll(() => handle.fd).toBe(-1);
  await expect(handle.stat()).rejects.toMatchObject({ code: "EBADF" });
});

test("errors have the codes of the system", async () => {
  await expect(readFile(file)).rejects.toMatchObject({ code: "ENOENT" });
  await expect(text(createReadStream(file))).rejects.toMatchObject({ code: "ENOENT" });
  await writeFile(file, ["a", "b"], { mode: 0o600 });
  await expect(writeFile(file, "", { flag: "wx" })).rejects.toMatchObject({ code: "EEXIST" });
  await appendFile(file, "c");
  expect([await readFile(file, "utf8"), (await stat(file)).mode & 0o777]).toEqual(["abc", 0o600]);
});

test("a file keeps its identity and time until it is written, also by SQLite", async () => {
  await writeFile(file, "");
  await utimes(file, 1_000, 1_000);
  const { ino } = await stat(file);
  await copyFile(file, `${file}.copy`);
  await rename(file, `${file}.db`);
  expect(await stat(`${file}.db`)).toMatchObject({ ino, mtimeMs: 1_000_000 });
  expect((await stat(`${file}.copy`)).ino).not.toBe(ino);
  const beforeMs = Date.now();
  using database = new DatabaseSync(`${file}.db`);
  database.exec("CREATE TABLE plants AS SELECT random(), randomblob(4)");
  const { mtimeMs, ctimeMs } = await stat(`${file}.db`);
  expect(mtimeMs).toBeGreaterThan(beforeMs - 2_000);
  expect(mtimeMs).toBeLessThan(Date.now() + 2_000);
  expect(exactStats(await stat(`${file}.db`, { bigint: true }))).toMatchObject({ mtimeMs, ctimeMs });
});

test.each([
  ["gzip", zlib.createGzip, zlib.createGunzip],
  ["Brotli", zlib.createBrotliCompress, zlib.createBrotliDecompress],
  ["Zstandard", zlib.createZstdCompress, zlib.createZstdDecompress],
])("streams of %s pass through a file", async (_name, compress, decompress) => {
  const bytes = randomBytes(100_000);
  await pipeline([bytes], compress(), createWriteStream(file));
  expect(await buffer(createReadStream(file).pipe(decompress()))).toEqual(bytes);
});

test("damaged compressed data is an error", async () => {
  await expect(promisify(zlib.gunzip)("no gzip")).rejects.toMatchObject({ code: "Z_DATA_ERROR" });
  await expect(promisify(zlib.gunzip)(zlib.gzipSync("fern").subarray(0, 12))).rejects.toMatchObject({
    code: "Z_BUF_ERROR",
  });
});
