/**
 * Extra threads change how long indexing takes, and nothing else.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { htmlOf, makePage } from "../../../../test/bench/synthetic-pages.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import { PagePool, type PagePoolOptions } from "./page-pool.ts";
import { PageThread } from "./page-thread.ts";
import { loadPreparation } from "./prepare-page.ts";
import { openWriter } from "./schema.ts";
import type { IndexSource, SourceCapture, WithdrawnBlob } from "./source.ts";

const NEVER = new AbortController().signal;
const TEST_MS = 180_000;
const PAGE = { url: "https://example.org/", mime: "text/html", contentType: undefined, body: Buffer.from("<p>pears") };
const TABLES = "pages docs sightings waiting borrowed passages postings term_blocks blob_stats cursor failures";

function openPool(options: Partial<PagePoolOptions>) {
  /** Only pages that are parsed in this thread read its clock. */
  let clockReads = 0;
  const cpuMs = (): number => {
    clockReads += 1;
    return 0;
  };
  const defaults = { maxExtraThreads: 1, bytesPerStart: 0, spareMemoryBytes: () => Number.POSITIVE_INFINITY };
  const pages = new PagePool({ store: "embedded", ...defaults, cpuMs, ...options });
  const submitBatch = () => Array.from({ length: 24 }, () => pages.submit(PAGE))[0]!;
  /** Resolves with a document that an extra thread has prepared. */
  const fromThread = () => {
    let job = submitBatch();
    const probe = async () => {
      const before = clockReads;
      const document = await job(NEVER);
      job = submitBatch();
      return clockReads === before && document;
    };
    return waitUntil("an extra thread to work", probe, { deadlineMs: 120_000, everyMs: 200 });
  };
  return { pages, fromThread, [Symbol.asyncDispose]: () => pages.end() };
}

function capture(n: number, onRead = (): void => {}): SourceCapture {
  const page = makePage(n);
  const payload = async () => {
    onRead();
    return { contentType: "text/html", body: Buffer.from(htmlOf(page)) };
  };
  return { ...page, mime: "text/html", digest: String(n), revisit: false, payload };
}

const captures = (from: number, count: number): SourceCapture[] =>
  Array.from({ length: count }, (_none, at) => capture(from + at));

/** @returns the rows of each table */
async function indexed(pages: PagePool, files: readonly SourceCapture[][], withdrawn: readonly WithdrawnBlob[] = []) {
  const blobs = files.map((_file, at) => ({ sequence: at + 1, hash: String(at), collection: "web" }));
  const isHeld = (sequence: number): boolean => withdrawn.every(({ blob }) => blob !== sequence);
  const source: IndexSource = {
    blobsAfter: async (after) => blobs.filter(({ sequence }) => sequence > after && isHeld(sequence)),
    captures: async function* ({ sequence }) {
      if (isHeld(sequence)) yield* files[sequence - 1] ?? [];
    },
    withdrawnAfter: async (after) => withdrawn.filter(({ sequence }) => sequence > after),
    close: async () => {},
  };
  using database = openWriter(":memory:");
  const writer = new IndexWriter(database);
  await followBlobs({ ...IDLE_THREAD, pages, source, writer, post: () => {}, nowMs: () => 0 }, NEVER);
  // Comparing texts is much faster than comparing arrays of bytes.
  const plain = (value: unknown) => (value instanceof Uint8Array ? Buffer.from(value).toString("hex") : value);
  const rowsOf = (table: string) => database.prepare(`SELECT * FROM ${table}`).all();
  return Object.fromEntries(
    TABLES.split(" ").map((table) => [table, rowsOf(table).map((row) => Object.values(row).map(plain))]),
  );
}

test("the index is the same with extra threads, also when they end midway", { timeout: TEST_MS }, async () => {
  const revisits = captures(0, 40).map((one) => {
    return { ...one, url: `${one.url}/2`, urlkey: `${one.urlkey}/2`, revisit: true, refersTo: one.urlkey };
  });
  const unreadable = capture(999, () => {
    throw new Error("bad sector");
  });
  const files = (midway: () => void) => [
    revisits.slice(0, 30),
    [...revisits, ...captures(0, 100), ...captures(90, 20)],
    [...captures(200, 30), unreadable],
    [...captures(300, 100), capture(400, midway), ...captures(401, 30)],
  ];
  const alone = await indexed(
    IDLE_THREAD.pages,
    files(() => {}),
  );
  expect([alone["docs"]?.length, alone["borrowed"]?.length, alone["failures"]?.[0]?.[0]]).toEqual([311, 40, 3]);
  await using pool = openPool({ maxExtraThreads: 2 });
  await pool.fromThread();
  expect(
    await indexed(
      pool.pages,
      files(() => void pool.pages.end()),
    ),
  ).toEqual(alone);
});

test("documents for OpenSearch are the same from any thread", { timeout: TEST_MS }, async () => {
  await using pool = openPool({ store: "opensearch" });
  const { content } = (await loadPreparation("opensearch", () => 0))(PAGE);
  expect(Buffer.from((await pool.fromThread()).content).toString()).toBe(Buffer.from(content).toString());
});

test("a file that is withdrawn after it was read ahead is not indexed", async () => {
  await using pool = openPool({});
  const withdrawn: WithdrawnBlob[] = [];
  const last = capture(999, () => withdrawn.push({ sequence: 3, blob: 2 }));
  const tables = await indexed(pool.pages, [captures(0, 60), [...captures(100, 5), last]], withdrawn);
  expect([withdrawn.length, tables["docs"]?.length]).toEqual([1, 60]);
});

test("a repeated payload is read only if its first file is withdrawn before its turn", async () => {
  await using pool = openPool({});
  let reads = 0;
  const repeated = capture(0, () => reads++);
  await indexed(pool.pages, [[...captures(1, 10), repeated, repeated], [repeated]]);
  expect(reads).toBe(1);
  const withdrawn: WithdrawnBlob[] = [];
  const last = capture(999, () => withdrawn.splice(0, 1, { sequence: 3, blob: 1 }));
  const tables = await indexed(pool.pages, [[repeated], [...captures(1, 60), repeated, last]], withdrawn);
  expect([tables["docs"]?.length, tables["waiting"]]).toEqual([62, []]);
});

test("threads start only for a backlog, and run only while memory is spare", async () => {
  let spareBytes = 1e9;
  await using pool = openPool({ bytesPerStart: 20_000, spareMemoryBytes: () => spareBytes });
  const threadsAfter = async (count: number): Promise<number> => {
    for (const job of Array.from({ length: count }, () => pool.pages.submit(PAGE))) await job(NEVER);
    return pool.pages.extraThreads;
  };
  expect([await threadsAfter(10), await threadsAfter(50)]).toEqual([0, 1]);
  await pool.pages.makeRoom(spareBytes);
  expect(pool.pages.extraThreads).toBe(0);
  await pool.pages.end();
  expect(await threadsAfter(50)).toBe(1);
  spareBytes = 0;
  expect(await threadsAfter(400)).toBe(0);
  await pool.pages.end();
  spareBytes = 100e6;
  expect(await threadsAfter(50)).toBe(0);
});

test("a thread waits for the next backlog, but not for small uploads or when memory is tight", async () => {
  let spareBytes = 1e9;
  await using pool = openPool({ maxExtraThreads: 1, bytesPerStart: 20_000, spareMemoryBytes: () => spareBytes });
  const threadsAfter = async (pages: number, nowMs: number): Promise<number> => {
    for (let page = 0; page < pages; page += 1) await pool.pages.submit(PAGE)(NEVER);
    await pool.pages.rest(nowMs);
    return pool.pages.extraThreads;
  };
  expect(await threadsAfter(30, 0)).toBe(1);
  expect(await threadsAfter(30, 25_000)).toBe(1);
  expect(await threadsAfter(1, 50_000)).toBe(1);
  expect(await threadsAfter(1, 60_000)).toBe(0);
  expect(await threadsAfter(30, 70_000)).toBe(1);
  spareBytes = 200e6;
  expect(await threadsAfter(0, 71_000)).toBe(0);
});

test("a thread finishes the batch that it has begun before it ends", { timeout: TEST_MS }, async () => {
  const thread = new PageThread("embedded");
  const batchOf = (length: number) => ({
    pages: Array.from({ length }, () => PAGE),
    claimed: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
  });
  await thread.prepare(batchOf(24));
  const batch = batchOf(24);
  const documents = thread.prepare(batch);
  while (Atomics.load(batch.claimed, 0) === 0);
  await thread.end();
  expect(await documents).toHaveLength(24);
});
