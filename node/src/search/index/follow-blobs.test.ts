/** @module-tag system */
import { expect, test } from "vitest";
import { IDLE_THREAD as THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { completeUpTo } from "./backlog-state.ts";
import { type FollowDeps, followBlobs } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";
import { loadExtraction } from "./load-extraction.ts";
import { removeWithdrawn } from "./remove-withdrawn.ts";
import { openReader, openWriter } from "./schema.ts";
import type { IndexSource, SourceCapture } from "./source.ts";

const CAPTURES = 1_200;
const BLOB = { sequence: 1, hash: "a".repeat(64), collection: "web" };

const doneUpTo = ({ backlog }: IndexWriter): number => completeUpTo(backlog.state, () => false);
const ofFiles = (events: readonly IndexerEvent[]) => events.filter(({ kind }) => kind !== "backlog");

const listedPage = (n: number): SourceCapture => ({
  url: `https://www.example.org/${n}`,
  urlkey: `org,example,www)/${n}`,
  timestamp: "20200101000000",
  mime: "text/plain",
  digest: String(n),
  revisit: false,
  payload: async () => ({ contentType: "text/plain", body: Buffer.from(`page number ${n}`) }),
});

/** One blob of many captures; records which payloads are read. */
function manyCaptures(read: number[], beforeReading: (n: number) => void): IndexSource {
  const capture = (n: number): SourceCapture => ({
    ...listedPage(n),
    payload: async () => {
      beforeReading(n);
      read.push(n);
      return listedPage(n).payload(0);
    },
  });
  return {
    blobsAfter: async (sequence) => (sequence < BLOB.sequence ? [BLOB] : []),
    captures: async function* () {
      for (let n = 0; n < CAPTURES; n += 1) yield capture(n);
    },
    withdrawnAfter: async () => [],
    close: async () => {},
  };
}

test("resumes in the middle of a blob", async () => {
  await using dir = await tempDir("follow");
  const file = `${dir.path}/fulltext.db`;
  const events: IndexerEvent[] = [];
  const post = (event: IndexerEvent): void => void events.push(event);
  const nowMs = (): number => 0;
  const abort = new AbortController();
  const before: number[] = [];
  {
    const database = openWriter(file);
    const writer = new IndexWriter(database);
    const source = manyCaptures(before, (n) => n === 1_100 && abort.abort());
    await followBlobs({ source, writer, post, nowMs, ...THREAD }, abort.signal);
    expect(writer.backlog.get(1)?.ordinal).toBe(1_101);
    database.close();
  }
  const database = openWriter(file);
  const writer = new IndexWriter(database);
  const after: number[] = [];
  await followBlobs(
    { source: manyCaptures(after, () => {}), writer, post, nowMs, ...THREAD },
    new AbortController().signal,
  );
  expect(before.at(-1)).toBe(1_100);
  expect([after[0], after.length]).toEqual([1_101, CAPTURES - 1_101]);
  expect(doneUpTo(writer)).toBe(1);
  expect(ofFiles(events)).toEqual([{ kind: "indexed", sequence: 1, hash: BLOB.hash, captures: CAPTURES }]);
  expect(database.prepare("SELECT docs FROM blob_stats").all()).toEqual([{ docs: CAPTURES }]);
  expect(database.prepare("SELECT count(*) AS n FROM docs").get()).toEqual({ n: CAPTURES });
  database.close();
});

test.each([
  { ended: "a thread", lastEnd: "out of memory", outcome: "failed" },
  { ended: "the whole node", lastEnd: undefined, outcome: "indexed" },
])("a blob at which $ended exited three times is $outcome", async ({ lastEnd, outcome }) => {
  await using dir = await tempDir("follow");
  const database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  writer.list([BLOB]);
  for (let attempt = 1; attempt <= 3; attempt += 1) writer.backlog.countAttempt(BLOB.sequence, 1);
  const events: IndexerEvent[] = [];
  const post = (event: IndexerEvent): void => void events.push(event);
  const source = manyCaptures([], () => {});
  await followBlobs({ source, writer, post, nowMs: () => 0, ...THREAD, lastEnd }, new AbortController().signal);
  expect(events.map(({ kind }) => kind)).toContain(outcome);
  database.close();
});

test("a blob that cannot be read three times is set aside with the reason, keeping what was indexed", async () => {
  await using dir = await tempDir("follow");
  const database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const events: IndexerEvent[] = [];
  let tries = 0;
  const source = manyCaptures([], (n) => {
    if (n !== 1_100) return;
    tries += 1;
    throw new Error("bad sector");
  });
  const deps = { source, writer, post: (event: IndexerEvent) => void events.push(event), nowMs: () => 0, ...THREAD };
  await followBlobs(deps, new AbortController().signal);
  expect(tries).toBe(3);
  expect(ofFiles(events)).toEqual([
    { kind: "one-set-aside", blob: { sequence: 1, hash: BLOB.hash, reason: "bad sector" } },
    { kind: "failed", sequence: 1, hash: BLOB.hash, reason: "bad sector" },
  ]);
  expect(database.prepare("SELECT count(*) AS n FROM docs").get()).toEqual({ n: 1_100 });
  expect(database.prepare("SELECT sequence, reason FROM failures").all()).toEqual([
    { sequence: 1, reason: "bad sector" },
  ]);
  database.close();
});

test("a database error does not count as an attempt at the blob", async () => {
  await using dir = await tempDir("follow");
  const database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  database.exec("PRAGMA max_page_count = 60");
  const deps = { source: manyCaptures([], () => {}), writer, post: () => {}, nowMs: () => 0, ...THREAD };
  await expect(followBlobs(deps, new AbortController().signal)).rejects.toMatchObject({ errcode: 13 });
  expect(database.prepare("SELECT count(*) AS n FROM failures").get()).toEqual({ n: 0 });
  database.exec("PRAGMA max_page_count = 1000000");
  await followBlobs(deps, new AbortController().signal);
  expect(doneUpTo(writer)).toBe(1);
  database.close();
});

test("a blob that one version set aside is retried exactly once by another", async () => {
  await using dir = await tempDir("follow");
  const database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  let broken = true;
  let tries = 0;
  const source = manyCaptures([], (n) => {
    if (n !== 1_100 || !broken) return;
    tries += 1;
    throw new Error("unheard-of markup");
  });
  const events: IndexerEvent[] = [];
  const never = new AbortController().signal;
  const program = (version: string): FollowDeps => ({
    source: { ...source, blobsAfter: blobsOnce },
    writer,
    post: (event) => void events.push(event),
    nowMs: () => 0,
    ...THREAD,
    program: version,
  });
  const blobsOnce = (sequence: number) => source.blobsAfter(sequence, 1);
  await followBlobs(program("1.0"), never);
  await followBlobs(program("1.0"), never);
  expect(tries).toBe(3);
  await followBlobs(program("1.1"), never);
  await followBlobs(program("1.1"), never);
  expect(tries).toBe(4);
  broken = false;
  events.length = 0;
  await followBlobs(program("1.2"), never);
  expect(ofFiles(events)).toEqual([
    { kind: "indexed", sequence: 1, hash: BLOB.hash, captures: CAPTURES },
    { kind: "set-aside", blobs: [] },
  ]);
  expect(doneUpTo(writer)).toBe(1);
  expect(database.prepare("SELECT count(*) AS n FROM docs").get()).toEqual({ n: CAPTURES });
  database.close();
});

test("an unavailable bucket delays neither withdrawals nor other blobs, and its blob is indexed later", async () => {
  await using dir = await tempDir("follow");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const [before, away, local] = [1, 2, 3].map((sequence) => ({ ...BLOB, sequence, hash: String(sequence) }));
  const blobs = [before, away, local].filter((blob) => blob !== undefined);
  let isUnreachable = true;
  let nowMs = 0;
  let asked = 0;
  let isWithdrawn = false;
  const events: IndexerEvent[] = [];
  const deps: FollowDeps = {
    source: {
      ...manyCaptures([], () => {}),
      blobsAfter: async (sequence, limit) => blobs.filter((blob) => blob.sequence > sequence).slice(0, limit),
      captures: async function* ({ sequence, hash }) {
        if (sequence === away?.sequence) asked += 1;
        if (sequence === away?.sequence && isUnreachable)
          throw new StorageError("BUCKET_FAILED", { hash, reason: "away" });
        yield listedPage(sequence);
      },
      withdrawnAfter: async (sequence) => (isWithdrawn && sequence < 4 ? [{ sequence: 4, blob: 1 }] : []),
    },
    writer,
    post: (event) => void events.push(event),
    nowMs: () => nowMs,
    ...THREAD,
    pause: async () => {
      isWithdrawn = true;
    },
  };
  const never = new AbortController().signal;
  const documents = () => database.prepare("SELECT DISTINCT blob FROM docs ORDER BY blob").all();
  await followBlobs(deps, never);
  expect(events.findIndex(({ kind }) => kind === "withdrawn")).toBeLessThan(
    events.findIndex(({ kind }) => kind === "failed"),
  );
  expect(documents()).toEqual([{ blob: 3 }]);
  await followBlobs(deps, never);
  expect(asked).toBe(3);
  nowMs += 15 * 60_000;
  await followBlobs(deps, never);
  await followBlobs(deps, never);
  expect(asked).toBe(4);
  isUnreachable = false;
  nowMs += 15 * 60_000;
  await followBlobs(deps, never);
  expect(documents()).toEqual([{ blob: 2 }, { blob: 3 }]);
  expect(ofFiles(events).at(-1)).toEqual({ kind: "set-aside", blobs: [] });
});

test("a source that stays away is waited for once, not for each of its blobs", async () => {
  await using dir = await tempDir("follow");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const blobs = [1, 2, 3, 4].map((sequence) => ({ ...BLOB, sequence, hash: String(sequence) }));
  let isAway = true;
  let nowMs = 0;
  let pauses = 0;
  const deps: FollowDeps = {
    source: {
      ...manyCaptures([], () => {}),
      blobsAfter: async (sequence, limit) => blobs.filter((blob) => blob.sequence > sequence).slice(0, limit),
      captures: async function* ({ sequence }) {
        if (isAway && sequence < 4) throw new StorageError("SOURCE_UNAVAILABLE", { source: "old", reason: "away" });
        yield listedPage(sequence);
      },
    },
    writer: new IndexWriter(database),
    post: () => {},
    nowMs: () => nowMs,
    ...THREAD,
    pause: async () => {
      pauses += 1;
    },
  };
  const never = new AbortController().signal;
  const documents = () => database.prepare("SELECT DISTINCT blob FROM docs").all();
  await followBlobs(deps, never);
  expect([pauses, documents()]).toEqual([3, [{ blob: 4 }]]);
  isAway = false;
  nowMs += 15 * 60_000;
  await followBlobs(deps, never);
  expect(documents()).toHaveLength(4);
});

test("a blob withdrawn during indexing leaves nothing, and the next one is read from its start", async () => {
  await using dir = await tempDir("follow");
  const database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const events: IndexerEvent[] = [];
  const next = { ...BLOB, sequence: 2, hash: "b".repeat(64) };
  const read: number[] = [];
  let isGone = false;
  const source = manyCaptures(read, (n) => (isGone ||= n === 1_100));
  const deps: FollowDeps = {
    source: {
      ...source,
      blobsAfter: async (sequence) =>
        [BLOB, next].filter((blob) => blob.sequence > sequence && !(isGone && blob === BLOB)),
      captures: async function* (blob, signal) {
        // As in the archive, a withdrawn blob yields no more captures.
        for await (const capture of source.captures(blob, signal)) {
          if (isGone && blob.sequence === BLOB.sequence) return;
          yield capture;
        }
      },
      withdrawnAfter: async (sequence) => (isGone && sequence < 3 ? [{ sequence: 3, blob: BLOB.sequence }] : []),
    },
    writer,
    post: (event) => void events.push(event),
    nowMs: () => 0,
    ...THREAD,
  };
  await followBlobs(deps, new AbortController().signal);
  expect(read.length).toBeLessThan(2 * CAPTURES);
  expect(read.slice(-CAPTURES)).toEqual(Array.from({ length: CAPTURES }, (_none, n) => n));
  expect(database.prepare("SELECT blob, docs FROM blob_stats").all()).toEqual([{ blob: 2, docs: CAPTURES }]);
  expect(database.prepare("SELECT DISTINCT blob FROM docs").all()).toEqual([{ blob: 2 }]);
  expect(database.prepare("SELECT DISTINCT blob FROM sightings").all()).toEqual([{ blob: 2 }]);
  expect([doneUpTo(writer), writer.withdrawn]).toEqual([2, 3]);
  expect(events.filter(({ kind }) => kind === "failed")).toEqual([]);
  database.close();
});

test("a withdrawal found after a restart removes the indexed part, and ends the blob's wait", async () => {
  await using dir = await tempDir("follow");
  const file = `${dir.path}/fulltext.db`;
  {
    const database = openWriter(file);
    const abort = new AbortController();
    const source = manyCaptures([], (n) => n === 1_100 && abort.abort());
    const writer = new IndexWriter(database);
    await followBlobs({ source, writer, post: () => {}, nowMs: () => 0, ...THREAD }, abort.signal);
    expect(writer.backlog.get(1)?.ordinal).toBe(1_101);
    database.close();
  }
  const database = openWriter(file);
  const writer = new IndexWriter(database);
  const withdrawn = async (sequence: number) => (sequence < 2 ? [{ sequence: 2, blob: BLOB.sequence }] : []);
  const source = { ...manyCaptures([], () => {}), blobsAfter: async () => [], withdrawnAfter: withdrawn };
  await removeWithdrawn({ ...THREAD, source, writer, post: () => {}, nowMs: () => 0 }, new AbortController().signal);
  for (const table of ["docs", "postings", "passages", "sightings", "pages", "blob_stats"]) {
    expect(database.prepare(`SELECT count(*) AS n FROM ${table}`).get(), table).toEqual({ n: 0 });
  }
  expect([doneUpTo(writer), writer.withdrawn]).toEqual([1, 2]);
  database.close();
});

/** Blobs of one page each, and how many documents another connection sees before each is read. */
async function visibleBefore(file: string, blobs: number, msPerBlob: number): Promise<number[]> {
  using database = openWriter(file);
  using reader = openReader(file);
  const visible: number[] = [];
  let nowMs = 0;
  // Too large to interrupt each other.
  const blob = (sequence: number) => ({ ...BLOB, sequence, hash: String(sequence), size: 10_000_000 });
  const source: IndexSource = {
    ...manyCaptures([], () => {}),
    blobsAfter: async (sequence) => Array.from({ length: blobs - sequence }, (_none, at) => blob(sequence + at + 1)),
    captures: async function* ({ sequence }) {
      visible.push(Number(reader.prepare("SELECT count(*) AS n FROM docs").get()?.["n"]));
      nowMs += msPerBlob;
      yield* [listedPage(sequence)];
    },
  };
  const deps = { source, writer: new IndexWriter(database), post: () => {}, nowMs: () => nowMs, ...THREAD };
  await followBlobs(deps, new AbortController().signal);
  expect(reader.prepare("SELECT count(*) AS n FROM docs").get()).toEqual({ n: blobs });
  return visible;
}

test("while many blobs wait, the first pages are searchable after seconds, and later batches are larger", async () => {
  await using dir = await tempDir("follow");
  const visible = await visibleBefore(`${dir.path}/fulltext.db`, 100, 1_000);
  const commits = visible.filter((count, at) => at > 0 && count !== visible[at - 1]);
  expect(commits).toEqual([3, 6, 12, 24, 48, 78]);
});

test.each([
  { kind: "without captures", isSkipped: false },
  { kind: "whose full text was switched on again", isSkipped: true },
])("a command ends the work on many blobs $kind", async ({ isSkipped }) => {
  await using dir = await tempDir("follow");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const blobs = Array.from({ length: 100 }, (_none, at) => ({ ...BLOB, sequence: at + 1 }));
  const source: IndexSource = {
    ...manyCaptures([], () => {}),
    blobsAfter: async (sequence, limit) => blobs.slice(sequence, sequence + limit),
    captures: async function* () {},
  };
  const deps = { source, writer, post: () => {}, nowMs: () => 0, ...THREAD };
  const stop = new AbortController();
  await loadExtraction();
  if (isSkipped) await followBlobs({ ...deps, isOff: () => true }, stop.signal);
  // Like a command or the heartbeat, this needs a turn of the event loop.
  setImmediate(() => stop.abort());
  await followBlobs(deps, stop.signal);
  expect(doneUpTo(writer)).toBeLessThan(5);
});

test("a command ends the listing of many blobs whose full text is off", async () => {
  using database = openWriter(":memory:");
  const writer = new IndexWriter(database);
  const blobsAfter = async (after: number, limit: number) =>
    Array.from({ length: limit }, (_none, at) => ({ ...BLOB, sequence: after + at + 1 }));
  const source = { ...manyCaptures([], () => {}), blobsAfter };
  const stop = new AbortController();
  setImmediate(() => stop.abort());
  await followBlobs({ source, writer, post: () => {}, nowMs: () => 0, ...THREAD, isOff: () => true }, stop.signal);
  expect(writer.backlog.listed).toBeLessThan(5_000);
});

test("a command ends the removal of many blobs without documents", async () => {
  await using dir = await tempDir("follow");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  const withdrawn = Array.from({ length: 100 }, (_none, at) => ({ sequence: at + 1, blob: at + 1, hash: BLOB.hash }));
  const source = { ...manyCaptures([], () => {}), withdrawnAfter: async (after: number) => withdrawn.slice(after) };
  const stop = new AbortController();
  setImmediate(() => stop.abort());
  await removeWithdrawn({ ...THREAD, source, writer, post: () => {}, nowMs: () => 0 }, stop.signal);
  expect(writer.removedUpTo).toBe(1);
});

test.each([["off web"], ["web off web"]])(
  "the last of the blobs %s is set aside if it crashes the thread",
  async (all) => {
    await using dir = await tempDir("follow");
    const blobs = all.split(" ").map((collection, at) => ({ ...BLOB, collection, sequence: at + 1 }));
    const events: IndexerEvent[] = [];
    for (let threads = 0; threads < 6 && !events.some(({ kind }) => kind === "failed"); threads += 1) {
      // Closing it undoes the open batch, as a crash does.
      using database = openWriter(`${dir.path}/fulltext.db`);
      const crashed = Promise.withResolvers<void>();
      const source: IndexSource = {
        ...manyCaptures([], () => {}),
        blobsAfter: async (sequence) => blobs.slice(sequence),
        captures: async function* ({ sequence }) {
          if (sequence === blobs.length) await new Promise(() => crashed.resolve());
          yield listedPage(sequence);
        },
      };
      const deps = { source, writer: new IndexWriter(database), nowMs: () => 0, ...THREAD, lastEnd: "out of memory" };
      const post = (event: IndexerEvent): void => void events.push(event);
      const following = followBlobs({ ...deps, post, isOff: (name) => name === "off" }, new AbortController().signal);
      await Promise.race([following, crashed.promise]);
    }
    expect(events.filter(({ kind }) => kind === "failed")).toMatchObject([{ sequence: blobs.length }]);
  },
);

test("a retry that is interrupted by a stop is repeated", async () => {
  await using dir = await tempDir("follow");
  using database = openWriter(`${dir.path}/fulltext.db`);
  const writer = new IndexWriter(database);
  writer.fail(BLOB, "cannot be parsed", "an earlier version");
  const stop = new AbortController();
  const deps = { source: manyCaptures([], () => stop.abort()), writer, post: () => {}, nowMs: () => 0, ...THREAD };
  await followBlobs(deps, stop.signal);
  expect(writer.setAside(1)).toHaveLength(1);
  await followBlobs(deps, new AbortController().signal);
  expect(writer.setAside(1)).toEqual([]);
});
