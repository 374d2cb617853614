/** The catalog's writer thread exits, or is locked out, in the middle of a commit. */
import { execFileSync } from "node:child_process";
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { WorkerCalls } from "../../platform/threads/worker-calls.ts";
import { type CatalogFiles, type CatalogWrites, type Commit, catalogFiles } from "./calls.ts";

const HASH = "a".repeat(64);
const signal = new AbortController().signal;

const writerOf = (files: CatalogFiles) =>
  new WorkerCalls<CatalogWrites>({
    url: new URL("./writer.worker.ts", import.meta.url),
    name: "catalog writer",
    workerData: files,
  });

const commitOf = (spool: string | undefined): Commit => ({
  entry: { collection: "web", hash: HASH, filename: undefined, size: 1, receivedAt: "2026-01-02T03:04:05Z" },
  reading: { format: "warc", compression: "none", records: 1, damaged: [], digests: undefined, reason: undefined },
  spool,
  captures: 0,
  journalEnd: undefined,
});

const rowsOf = (database: string) => {
  using connection = new DatabaseSync(database, { readOnly: true });
  return connection.prepare("SELECT sequence, hash FROM blobs").all();
};

test("a thread that dies during a commit leaves no row; the file is accepted again, and the journal is read once", async () => {
  await using dir = await tempDir("writer");
  const files = catalogFiles(dir.path);
  const writer = writerOf(files);
  // A pipe without a writer blocks the thread inside its transaction.
  const pipe = join(dir.path, "spool");
  execFileSync("mkfifo", [pipe]);
  const cut = writer.call("commitAll", [commitOf(pipe)], signal);
  cut.catch(() => undefined);
  await using held = await open(pipe, "w");
  await waitUntil("the journal's line", async () => (await readFile(files.journal, "utf8")).includes(HASH), {
    deadlineMs: 20_000,
  });
  const ended = writer.abandon();
  await held.close();
  await ended;
  await expect(cut).rejects.toMatchObject({ code: "WORKER_LOST" });
  expect(rowsOf(files.database)).toEqual([]);
  expect(await writer.call("commitAll", [commitOf(undefined)], signal)).toEqual([{ sequence: 1, created: true }]);
  await writer.close();
  // Two lines for one file: a rebuild reads both and terminates.
  const rebuilt = writerOf({ ...files, database: join(dir.path, "again.db") });
  const lines = await rebuilt.call("unread", 10, signal);
  expect(lines.map((line) => line.entry?.hash)).toEqual([HASH, HASH]);
  const commits = lines.map(({ end }) => ({ ...commitOf(undefined), journalEnd: end }));
  expect(await rebuilt.call("restore", commits, signal)).toMatchObject([{ created: true }, { created: false }]);
  expect(await rebuilt.call("unread", 10, signal)).toEqual([]);
  await rebuilt.close();
});

test("a catalog locked by another program is reported as locked, is not written, and works once it is unlocked", {
  tags: "system",
}, async () => {
  await using dir = await tempDir("writer");
  const files = catalogFiles(dir.path);
  const writer = writerOf(files);
  await writer.call("open", undefined as never, signal);
  {
    using other = new DatabaseSync(files.database);
    other.exec("BEGIN IMMEDIATE");
    await expect(writer.call("commitAll", [commitOf(undefined)], signal)).rejects.toMatchObject({
      code: "INDEX_LOCKED",
      message: expect.stringContaining("another program") as string,
    });
  }
  expect(await readFile(files.journal, "utf8")).toBe("");
  expect(await writer.call("commitAll", [commitOf(undefined)], signal)).toMatchObject([{ created: true }]);
  await writer.close();
});
