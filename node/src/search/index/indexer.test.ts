/**
 * Files that hang or crash the indexer's thread are set aside after three attempts; everything else stays searchable.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { watchThreads } from "../../../../test/testkit/components/watched-threads.ts";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { listBlob, loadingMarker, POISON } from "../../../../test/testkit/search/listed-captures.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { IndexWriter } from "./index-writer.ts";
import { Indexer, type IndexerEvent, type IndexerOptions, RESTART } from "./indexer.ts";
import { openWriter } from "./schema.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
/** Enough for three threads that fill their heap on a slow machine. */
const WAIT = { deadlineMs: 240_000 };
const TEST_MS = 300_000;
const STALL_SECONDS = FULL ? 6 : 2;

const databaseIn = (dir: string): string => join(dir, "fulltext.db");
const listIn = (dir: string): string => join(dir, "captures.jsonl");

function addFile(dir: string, sequence: number, text: string, kind = "upload"): Promise<void> {
  const url = `https://example.org/${sequence}`;
  const capture = { url, timestamp: "20240101000000", digest: url, mime: "text/plain", text };
  return listBlob(listIn(dir), {
    sequence,
    hash: String(sequence),
    collection: "web",
    origin: { kind },
    captures: [capture],
  });
}

/** Records attempts at the first file, as threads do that crash on it. This saves starting them. */
function recordAttempts(dir: string, attempts: number): void {
  using database = openWriter(databaseIn(dir));
  const writer = new IndexWriter(database);
  writer.list([{ sequence: 1, hash: "1", collection: "web" }]);
  for (let attempt = 0; attempt < attempts; attempt += 1) writer.backlog.countAttempt(1, 1);
}

/** @param onExit - called when a thread has exited unexpectedly, and the next one is scheduled */
async function startIndexer(
  dir: string,
  stallMs: number,
  onExit: (indexer: Indexer) => unknown,
  more: Partial<IndexerOptions> = {},
) {
  const events: IndexerEvent[] = [];
  const exits: Error[] = [];
  const indexer: Indexer = new Indexer(
    {
      file: databaseIn(dir),
      sourceModule: new URL("../../../../test/testkit/search/listed-captures.ts", import.meta.url).href,
      sourceOptions: { list: listIn(dir) },
      pollMs: 200,
      program: "1.0",
      stallMs,
      heapMb: 128,
      ...more,
    },
    {
      onEvent: (event) => void events.push(event),
      onRestart: (error) => {
        exits.push(error);
        queueMicrotask(() => onExit(indexer));
      },
    },
  );
  await indexer.start(AbortSignal.timeout(WAIT.deadlineMs));
  return {
    events,
    exits,
    wake: () => indexer.wake(),
    setAside: () => events.findLast((event) => event.kind === "set-aside")?.blobs ?? [],
    [Symbol.asyncDispose]: () => indexer.stop(),
  };
}

test.each([
  ["crashes its thread", { poison: POISON.exit, reason: "exit 9", stallMs: TEST_MS, threads: 3 }],
  ["exhausts the heap", { poison: POISON.memory, reason: "memory limit", stallMs: TEST_MS, threads: FULL ? 3 : 1 }],
  [
    "hangs its thread",
    {
      poison: POISON.endless,
      reason: `unresponsive for ${STALL_SECONDS} s`,
      stallMs: STALL_SECONDS * 1_000,
      threads: FULL ? 3 : 1,
    },
  ],
])(
  "a file that %s is set aside with the reason after three attempts; later files are searchable",
  async (_name, { poison, reason, stallMs, threads }) => {
    await using dir = await tempDir("poison");
    await addFile(dir.path, 1, poison);
    await addFile(dir.path, 2, "pears");
    recordAttempts(dir.path, 3 - threads);
    {
      let restarts = 0;
      await using run = await startIndexer(dir.path, stallMs, (indexer) => {
        // The first restart waits for its timer; later ones skip their longer pauses.
        restarts += 1;
        if (restarts > 1) indexer.resume();
      });
      await waitUntil("the next file", () => run.events.some(({ kind }) => kind === "indexed"), WAIT);
      // On a busy machine, a thread that is loading its libraries can also exceed the short stall limit.
      if (poison === POISON.endless) expect(run.exits.length).toBeGreaterThanOrEqual(threads);
      else expect(run.exits).toHaveLength(threads);
      expect(run.setAside()).toMatchObject([{ sequence: 1, reason: expect.stringContaining(reason) as string }]);
    }
    using index = openIndexInProcess(databaseIn(dir.path));
    const request = { q: "pears", collections: ["web"], limit: 10, offset: 0, from: undefined, to: undefined };
    const { hits } = await index.search.search(request, new AbortController().signal);
    expect(hits.map(({ url }) => url)).toEqual(["https://example.org/2"]);
  },
  TEST_MS,
);

test(
  "attempts are counted across restarts of the node, which allow ten",
  async () => {
    await using dir = await tempDir("poison");
    await addFile(dir.path, 1, POISON.exit);
    const earlierAttempts = FULL ? 0 : 9;
    recordAttempts(dir.path, earlierAttempts);
    // The node stops before the indexer starts its next thread.
    const start = () => startIndexer(dir.path, TEST_MS, (indexer) => indexer.stop());
    for (let attempts = earlierAttempts; attempts <= 10; attempts += 1) {
      await using run = await start();
      await waitUntil("the thread to exit", () => run.exits.length > 0 || run.setAside().length > 0, WAIT);
      expect(run.setAside()).toHaveLength(attempts < 10 ? 0 : 1);
    }
    await using run = await start();
    expect(run.setAside()).toHaveLength(1);
    expect(run.exits).toEqual([]);
  },
  TEST_MS,
);

test("pauses between failing threads double up to a minute", () => {
  expect([1, 2, 3, 6, 7, 1_000].map((failures) => backoffMs(RESTART, failures))).toEqual([
    1_000, 2_000, 4_000, 32_000, 60_000, 60_000,
  ]);
});

test("the files of a load wait for its end, but not for the next poll, and an upload waits for neither", async () => {
  await using dir = await tempDir("indexer");
  await addFile(dir.path, 1, "first", "source");
  await writeFile(loadingMarker(listIn(dir.path)), "");
  await using running = await startIndexer(dir.path, TEST_MS, () => {}, { pollMs: 2 * TEST_MS });
  await listBlob(listIn(dir.path), { sequence: 2, blob: 99 });
  running.wake();
  await waitUntil("the withdrawal", () => running.events.some(({ kind }) => kind === "withdrawn"), WAIT);
  const indexed = () => running.events.flatMap((event) => (event.kind === "indexed" ? [event.sequence] : []));
  await addFile(dir.path, 3, "third");
  await waitUntil("the upload", () => indexed().length > 0, WAIT);
  expect(indexed()).toEqual([3]);
  await rm(loadingMarker(listIn(dir.path)));
  await waitUntil("the file", () => indexed().includes(1), WAIT);
});

test("an idle thread exits, and the next file starts another, which is not a restart", async () => {
  await using dir = await tempDir("indexer");
  using threads = watchThreads();
  await addFile(dir.path, 1, "first");
  await using running = await startIndexer(dir.path, TEST_MS, () => {}, { idleMs: 0 });
  const indexed = () => running.events.flatMap((event) => (event.kind === "indexed" ? [event.sequence] : []));
  await threads.allExited();
  expect(indexed()).toEqual([1]);
  expect(existsSync(`${databaseIn(dir.path)}-shm`)).toBe(true);
  await addFile(dir.path, 2, "second");
  running.wake();
  await waitUntil("the second file", () => indexed().includes(2), WAIT);
  // This one arrives at about the time at which the thread is suspended.
  await addFile(dir.path, 3, "third");
  running.wake();
  await waitUntil("the third file", () => indexed().includes(3), WAIT);
  await threads.allExited();
  expect(running.exits).toEqual([]);
});
