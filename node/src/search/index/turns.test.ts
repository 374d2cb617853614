/** In which order files become searchable. Each capture takes a tenth of a second on the clock of these tests. */
import type { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { GrowingArchive, type GrowingFile } from "../../../../test/testkit/search/growing-archive.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { isWaiting } from "./backlog-state.ts";
import { type FollowDeps, followBlobs, measureBacklog } from "./follow-blobs.ts";
import { IndexWriter } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";
import { removeAtStart, removeWithdrawn } from "./remove-withdrawn.ts";
import { renewDocuments } from "./renew-documents.ts";
import { openWriter } from "./schema.ts";

const NEVER = new AbortController().signal;
const MB = 1e6;

/** Its captures are revisits, which cost no real time. */
function fileOf(hash: string, collection: string, captures: number, size: number): GrowingFile {
  const capture = { url: `https://example.org/${hash}`, timestamp: "20200101000000", digest: "a", revisit: true };
  return { hash, collection, size, captures: Array.from({ length: captures }, () => capture) };
}

const UPLOAD = fileOf("upload", "web", 1, 1_000);
const HUGE = fileOf("huge", "web", 1_000, 1_000 * MB);

function indexing(database: DatabaseSync, archive = new GrowingArchive()) {
  const clock = { ms: 0, onTick: (_file: GrowingFile): void | Promise<void> => {} };
  const indexedMs = new Map<string, number>();
  const events: IndexerEvent[] = [];
  archive.onCapture = (file) => {
    clock.ms += 100;
    return clock.onTick(file);
  };
  const post = (event: IndexerEvent): void => {
    events.push(event);
    if (event.kind === "indexed") indexedMs.set(event.hash, clock.ms);
  };
  const writer = new IndexWriter(database);
  const deps: FollowDeps = { ...IDLE_THREAD, source: archive.source, writer, post, nowMs: () => clock.ms };
  return { archive, clock, indexedMs, events, deps };
}

type Indexing = ReturnType<typeof indexing>;

/** Stops the work once the upload is searchable. @returns how long that took */
async function waitOfUpload(run: Indexing, work: typeof followBlobs, onTick = (): void => {}): Promise<number> {
  const { archive, clock, indexedMs, deps } = run;
  const stop = new AbortController();
  const uploadMs = clock.ms + 5_000;
  clock.onTick = () => {
    if (clock.ms === uploadMs) archive.add(UPLOAD);
    if (indexedMs.has(UPLOAD.hash) || clock.ms > uploadMs + 60_000) stop.abort();
    onTick();
  };
  await work(deps, stop.signal);
  return (indexedMs.get(UPLOAD.hash) ?? Number.POSITIVE_INFINITY) - uploadMs;
}

test.each([
  ["one huge file", () => [HUGE]],
  ["small files that are slow", () => ["a", "b", "c"].map((hash) => ({ ...HUGE, hash, size: 1_000 }))],
  ["small files of its collection", () => Array.from({ length: 900 }, (_none, at) => fileOf(`${at}`, "web", 2, 500))],
  ["many collections", () => Array.from({ length: 200 }, (_none, at) => fileOf(`${at}`, `c${at}`, 20, MB))],
])("an upload does not wait for %s", async (_name, files) => {
  using database = openWriter(":memory:");
  const run = indexing(database);
  for (const file of files()) run.archive.add(file);
  expect(await waitOfUpload(run, followBlobs)).toBeLessThan(15_000);
});

test("an upload does not wait for an import into its collection that outruns the indexer", async () => {
  using database = openWriter(":memory:");
  const run = indexing(database);
  const importOne = (): void => void run.archive.add(fileOf(`${run.clock.ms}`, "web", 10, MB));
  importOne();
  expect(await waitOfUpload(run, followBlobs, importOne)).toBeLessThan(30_000);
});

test("an upload waits neither for the renewal of a huge file, nor for its retry, nor for finding the place in it", async () => {
  using database = openWriter(":memory:");
  const first = indexing(database);
  const sequence = first.archive.add(HUGE);
  const again = async (work: typeof followBlobs): Promise<void> => {
    const run = indexing(database, first.archive);
    expect(await waitOfUpload(run, work)).toBeLessThan(15_000);
    first.archive.withdraw(Math.max(...first.archive.files.keys()));
  };
  first.deps.writer.list([{ ...HUGE, sequence }]);
  database.exec("UPDATE backlog SET ordinal = 990");
  await again(followBlobs);
  await followBlobs(indexing(database, first.archive).deps, NEVER);
  database.exec("DELETE FROM meta WHERE key = 'documents'");
  await again(renewDocuments);
  first.deps.writer.fail({ ...HUGE, sequence }, "unreadable", "an earlier version");
  await again(followBlobs);
});

test.for([
  ["a running", removeWithdrawn],
  ["a new", removeAtStart],
] as const)("in %s thread, an upload waits for withdrawn pages to go, but not for their words", async ([, remove]) => {
  using database = openWriter(":memory:");
  const { archive, clock, events, deps } = indexing(database);
  const count = (rows: string) => database.prepare(`SELECT count(*) AS n FROM ${rows}`).get()?.["n"];
  for (const hash of ["a", "b", "c"]) {
    const page = { url: `https://example.org/${hash}`, timestamp: "20200101000000", digest: hash, text: "pears" };
    archive.add({ hash, collection: "web", captures: [page] });
    await followBlobs(deps, NEVER);
  }
  database.function("rewrite", () => {
    clock.ms += 30_000;
    return null;
  });
  database.exec("CREATE TEMP TRIGGER slow AFTER DELETE ON segments BEGIN SELECT rewrite(); END");
  for (const sequence of [1, 2, 3]) archive.withdraw(sequence);
  archive.add(UPLOAD);
  events.length = 0;
  await remove(deps, NEVER);
  expect([count("docs"), count("segments"), deps.writer.withdrawn]).toEqual([0, 2, 0]);
  await followBlobs(deps, NEVER);
  const reported = events.map(({ kind }) => kind).filter((kind) => kind === "indexed" || kind === "withdrawn");
  expect(reported).toEqual(["indexed", "withdrawn", "withdrawn", "withdrawn"]);
  expect([count("postings"), deps.writer.withdrawn]).toEqual([0, 6]);
});

test("a file whose full text is switched on during a batch is reported as waiting before it is done", async () => {
  using database = openWriter(":memory:");
  const { archive, clock, events, deps } = indexing(database);
  archive.add(fileOf("skipped", "off", 1, MB));
  for (const hash of ["a", "b"]) archive.add(fileOf(hash, "web", 1, 100 * MB));
  await followBlobs({ ...deps, isOff: (name) => name === "off" && clock.ms === 0 }, NEVER);
  const positions = events.flatMap((event) => (event.kind === "backlog" ? event.sequence : []));
  expect(positions).toEqual([1, 0, 2, 3]);
});

test("an interrupted file is read only once, and waits until all of it is indexed", async () => {
  using database = openWriter(":memory:");
  const { archive, clock, events, deps } = indexing(database);
  archive.add(HUGE);
  clock.onTick = () => void (clock.ms === 5_000 && archive.add(UPLOAD));
  await followBlobs(deps, NEVER);
  expect(clock.ms).toBe(100 * 1_001);
  const states = events.flatMap((event) =>
    event.kind === "backlog" ? `${event.sequence} ${isWaiting(event, 1)},${isWaiting(event, 2)}` : [],
  );
  expect([...new Set(states)]).toEqual(["0 true,true", "0 true,false", "2 false,false"]);
});

test("collections take turns, and alternate between their oldest and newest files", async () => {
  using database = openWriter(":memory:");
  const { archive, indexedMs, deps } = indexing(database);
  for (const name of "a1 a2 a3 a4 b1 b2 b3".split(" ")) archive.add(fileOf(name, name.slice(0, 1), 1, 100 * MB));
  await followBlobs(deps, NEVER);
  expect([...indexedMs.keys()].join(" ")).toBe("a1 b1 a4 b3 a2 b2 a3");
});

test("a few small files keep their order across collections", async () => {
  using database = openWriter(":memory:");
  const { archive, clock, indexedMs, deps } = indexing(database);
  for (const name of ["a1", "b1", "a2"]) archive.add(fileOf(name, name.slice(0, 1), 25, 1_000));
  clock.onTick = () => void (clock.ms === 1_000 && archive.add(UPLOAD));
  await followBlobs(deps, NEVER);
  expect([...indexedMs.keys()].join(" ")).toBe("a1 b1 a2 upload");
});

test("an old file is done although new ones keep arriving", async () => {
  using database = openWriter(":memory:");
  const { archive, clock, indexedMs, deps } = indexing(database);
  for (const name of ["oldest", "old"]) archive.add(fileOf(name, "web", 100, 100 * MB));
  const stop = new AbortController();
  clock.onTick = () => {
    if (clock.ms % 500 === 0) archive.add(fileOf(`${clock.ms}`, "web", 10, 4 * MB));
    if (indexedMs.has("old") || clock.ms > 200_000) stop.abort();
  };
  await followBlobs(deps, stop.signal);
  expect(indexedMs.has("old")).toBe(true);
});

test("a file that crashes the thread is set aside, and not the one that it has interrupted", {
  tags: "system",
}, async () => {
  await using dir = await tempDir("turns");
  const archive = new GrowingArchive();
  archive.add(HUGE);
  const failed: string[] = [];
  for (let isDone = false, threads = 0; !isDone && threads < 10; threads += 1) {
    // Closing it undoes the open batch, as a crash does.
    using database = openWriter(`${dir.path}/fulltext.db`);
    const { clock, events, deps } = indexing(database, archive);
    const crashed = Promise.withResolvers<boolean>();
    clock.onTick = async (file) => {
      if (archive.files.size === 1 && clock.ms === 20_000) archive.add(UPLOAD);
      if (file === UPLOAD) await new Promise(() => crashed.resolve(false));
    };
    const following = followBlobs({ ...deps, lastEnd: "out of memory" }, NEVER);
    isDone = await Promise.race([following.then(() => true), crashed.promise]);
    failed.push(...events.flatMap((event) => (event.kind === "failed" ? event.hash : [])));
  }
  expect(failed).toEqual([UPLOAD.hash]);
});

test("an index of an earlier version continues with its skipped files, and the one in which it stopped", async () => {
  await using dir = await tempDir("turns");
  const archive = new GrowingArchive();
  const pages = (name: string) =>
    [1, 2].map((n) => ({
      url: `https://${name}.example/${n}`,
      timestamp: "20200101000000",
      digest: `${n}`,
      text: "pears",
    }));
  for (const hash of ["skipped", "done", "begun"])
    archive.add({ hash, collection: hash, size: 7, captures: pages(hash) });
  {
    using former = openWriter(`${dir.path}/fulltext.db`);
    const stop = new AbortController();
    const { deps } = indexing(former, archive);
    archive.onCapture = ({ hash }, at) => void (hash === "begun" && at === 1 && stop.abort());
    await followBlobs({ ...deps, isOff: (name) => name === "skipped" }, stop.signal);
    former.exec(`DROP TABLE backlog; UPDATE cursor SET sequence = 2, ordinal = 1, attempts = 1;
      CREATE TABLE skipped(blob INTEGER PRIMARY KEY, collection TEXT, attempts INTEGER); INSERT INTO skipped VALUES (1, 'skipped', 0);
      UPDATE meta SET value = '8' || substr(value, 2) WHERE key = 'version'`);
  }
  using database = openWriter(`${dir.path}/fulltext.db`);
  const { deps, indexedMs } = indexing(database, archive);
  await measureBacklog(deps, NEVER);
  const { state } = deps.writer.backlog;
  expect([1, 2, 3].map((sequence) => isWaiting(state, sequence))).toEqual([true, false, true]);
  expect(state.collections.get("skipped")).toEqual({ files: 1, bytes: 7, first: 1 });
  await followBlobs(deps, NEVER);
  expect([...indexedMs.keys()].toSorted()).toEqual(["begun", "skipped"]);
  expect(database.prepare("SELECT count(*) AS n FROM docs").get()).toEqual({ n: 6 });
});
