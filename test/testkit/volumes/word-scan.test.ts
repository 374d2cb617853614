import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { brotliCompressSync, crc32, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { tempDir } from "../temp-dir.ts";
import { DeflateFragments } from "./deflate-fragment.ts";
import { filesWithWord, hasWord } from "./word-scan.ts";

const WORD = "zqxjkvw";
const FILLER = Array.from({ length: 500 }, (_, at) => crc32(String(at % 300)).toString(36)).join(" ");
const joined = (...parts: (string | Buffer)[]): Buffer => Buffer.concat(parts.map((part) => Buffer.from(part)));
const response = (field: string, body: Buffer): Buffer => joined(`HTTP/1.1 200 OK\r\n${field}\r\n\r\n`, body);
const chunk = (bytes: Buffer): Buffer => joined(`${bytes.length.toString(16)}\r\n`, bytes, "\r\n");
const chunked = (body: Buffer): Buffer => joined(chunk(body.subarray(0, 40)), chunk(body.subarray(40)), "0\r\n\r\n");

test.for<[string, (text: string) => Buffer]>([
  ["a later gzip member", (text) => joined(gzipSync("first"), gzipSync(text))],
  ["a later Zstandard frame", (text) => joined(zstdCompressSync("first"), zstdCompressSync(text))],
  ["a ZIP entry", (text) => joined("PK\x03\x04", Buffer.alloc(26), deflateRawSync(text))],
  ["Brotli in gzip", (text) => gzipSync(response("Content-Encoding: br", brotliCompressSync(text)))],
  ["a deflated body", (text) => response("Content-Encoding: deflate", deflateSync(text))],
  ["chunks of gzip in gzip", (text) => gzipSync(response("Transfer-Encoding: chunked", chunked(gzipSync(text))))],
])("the scan finds a word in %s", ([, pack]) => {
  const bytes = joined("before", pack(`${FILLER} Zqxjkvw`), "after");
  expect(bytes.includes("Zqxjkvw")).toBe(false);
  expect(hasWord(bytes, WORD)).toBe(true);
  expect(hasWord(pack(FILLER), WORD)).toBe(false);
});

test("fragments decode to what zlib has compressed", () => {
  for (const text of ["short, short", FILLER, "a".repeat(1_000)]) {
    const fragments = new DeflateFragments(joined("x", deflateRawSync(text)));
    expect(fragments.output.toString("latin1", 0, fragments.decodeAt(1))).toBe(text);
  }
});

test("the scan finds the compressed text of a deleted row, in the log and then in the database", async () => {
  await using dir = await tempDir("scan");
  const file = join(dir.path, "texts.db");
  using database = new DatabaseSync(file);
  database.exec("PRAGMA journal_mode = WAL; CREATE TABLE texts(text BLOB)");
  database.prepare("INSERT INTO texts VALUES (?)").run(deflateRawSync(`${FILLER} ${WORD} and more`).subarray(0, -2));
  database.exec("DELETE FROM texts");
  expect(filesWithWord([dir.path], WORD)).toEqual([`${file}-wal`]);
  database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  expect(filesWithWord([dir.path], WORD)).toEqual([file]);
  database.exec("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");
  expect(filesWithWord([dir.path], WORD)).toEqual([]);
});
