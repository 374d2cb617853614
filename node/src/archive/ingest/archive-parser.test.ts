import { mkdir, open, truncate, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { openIngestingArchive } from "../../../../test/testkit/components/ingesting-archive.ts";
import { watchThreads } from "../../../../test/testkit/components/watched-threads.ts";
import { httpResponse, pageRecord, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { ArchiveParser, parseLimits } from "./archive-parser.ts";

const LIMIT_MS = 1_000;
/** A sparse record so large that no machine hashes it within the time limit. */
const ENDLESS_BYTES = 64 * 1024 ** 3;
const HASH = "a".repeat(64);
const signal = new AbortController().signal;

function openArchive(
  dataDir: string,
  limitsOf: typeof parseLimits = (bytes) => ({
    ...parseLimits(bytes),
    ...(bytes === ENDLESS_BYTES && { cpuMs: LIMIT_MS }),
  }),
) {
  return openIngestingArchive(dataDir, limitsOf);
}

test("the limit of processor time loses that record and later ones, but not the captures before it", {
  tags: "system",
}, async () => {
  await using dir = await tempDir("endless");
  const { blobs, index, parser, ingest } = await openArchive(dir.path);
  const urls = ["a", "b", "c"].map((path) => `http://endless.example.org/${path}`);
  const pages = urls.map((url) => pageRecord(url));
  const fields = { "Content-Length": String(ENDLESS_BYTES) };
  const endless = warcRecord({ uri: "http://endless.example.org/d", block: httpResponse(), digest: false, fields });
  const place = blobs.pathOf(HASH);
  await mkdir(dirname(place), { recursive: true });
  {
    await using file = await open(place, "wx");
    await file.write(Buffer.concat([...pages, endless]));
  }
  await truncate(place, ENDLESS_BYTES);
  await ingest.restore({ collection: "web", hash: HASH, filename: undefined, size: ENDLESS_BYTES }, undefined);
  const rows = await index.read("blobCaptures", { sequence: 1, skip: 0, limit: 10 }, signal);
  // The record before it is held back, because the next record might be its request.
  expect(rows.map((row) => row.url)).toEqual(urls.slice(0, 2));
  const { offset = 0, length = 0 } = rows.at(-1)?.place ?? {};
  const lost = { offset: offset + length, length: ENDLESS_BYTES - offset - length };
  expect(await index.read("blob", { collection: "web", hash: HASH }, signal)).toMatchObject({
    captures: 2,
    records: 2,
    damaged: [{ ...lost, reason: "it takes more than 1 s of processor time" }],
    reason: "it takes more than 1 s of processor time",
  });
  expect(await index.read("unfinishedAfter", { sequence: 0, limit: 1 }, signal)).toEqual([]);
  await parser.close();
  await index.close();
});

test("a file that could not be read is indexed when it is uploaded again, and only once", async () => {
  await using dir = await tempDir("sent-again");
  const { blobs, index, parser, ingest } = await openArchive(dir.path);
  const urls = ["a", "b"].map((path) => `http://lost.example.org/${path}`);
  const bytes = Buffer.concat(urls.map((url) => pageRecord(url)));
  const file = { collection: "web", hash: HASH, size: bytes.length };
  // As after a rebuild while the file's bytes are unavailable.
  await ingest.restore({ ...file, filename: "lost.warc" }, undefined);
  const held = () => index.read("blob", file, signal);
  expect(await held()).toMatchObject({ sequence: 1, captures: 0 });
  expect((await held())?.reason).toBeDefined();
  for (const _time of ["first", "second"]) {
    const path = join(dir.path, "sent");
    await writeFile(path, bytes);
    const sent = await ingest.take({ path, ...file }, { collection: "web", filename: undefined });
    expect(sent).toMatchObject({ captures: 2, created: false });
    expect(await held()).toMatchObject({ sequence: 3, captures: 2, reason: undefined, filename: "lost.warc" });
  }
  const rows = await index.read("blobCaptures", { sequence: 3, skip: 0, limit: 10 }, signal);
  expect(rows.map((row) => row.url)).toEqual(urls);
  // The full-text index drops its entries from the previous parse.
  const withdrawn = await index.read("withdrawnAfter", { sequence: 0, limit: 10 }, signal);
  expect(withdrawn).toMatchObject([{ sequence: 2, blob: 1 }]);
  expect(await index.read("withdrawn", file, signal)).toBeUndefined();
  expect(await blobs.locations.has(HASH)).toBe(true);
  await parser.close();
  await index.close();
});

test("a file read from a bucket gets enough time for a slow network", async () => {
  await using dir = await tempDir("slow-bucket");
  const limits: object[] = [];
  const { blobs, index, parser, ingest } = await openArchive(dir.path, (...file) => {
    limits.push(parseLimits(...file));
    return parseLimits(...file);
  });
  const size = 640_000_000;
  const file = { collection: "web", hash: HASH, filename: undefined, size };
  await mkdir(dirname(blobs.pathOf(HASH)), { recursive: true });
  await blobs.offload(HASH, { key: HASH, size, etag: "" });
  // This archive has no bucket.
  await expect(ingest.restore(file, undefined)).rejects.toMatchObject({ code: "BUCKET_FAILED" });
  expect(limits).toEqual([{ cpuMs: 60_000 + 640_000, waitMs: 60_000 + 10_000_000 }]);
  await parser.close();
  await index.close();
});

test("a file whose parser thread dies before the first record counts as damaged from its start", async () => {
  await using dir = await tempDir("gone");
  const parser = new ArchiveParser(1, { blobs: dir.path });
  const outcome = await parser.parse({ path: `${dir.path}/none`, spool: `${dir.path}/spool` }, 5);
  expect(outcome).toMatchObject({ captures: 0, reading: { damaged: [{ offset: 0, length: 5 }] } });
  await parser.close();
});

test("a thread that has parsed much ends soon if memory is tight, and only then", { tags: "system" }, async () => {
  await using dir = await tempDir("bulk");
  using threads = watchThreads();
  const path = join(dir.path, "page.warc");
  await writeFile(path, pageRecord("http://example.org/"));
  const answers = [1e9, 0];
  const parser = new ArchiveParser(1, { blobs: dataFiles(dir.path).blobs }, undefined, () => answers.shift() ?? 0);
  await using _closed = { [Symbol.asyncDispose]: () => parser.close() };
  const parse = async (name: string) => (await parser.parse({ path, spool: join(dir.path, name) }, 1e9)).captures;
  expect(await parse("first")).toBe(1);
  await waitUntil("the pause to end", () => answers.length === 1, { deadlineMs: 60_000 });
  expect(await parse("kept")).toBe(1);
  expect(threads.started()).toBe(1);
  await threads.allExited();
  expect(await parse("second")).toBe(1);
});
