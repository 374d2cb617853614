/**
 * Bench `reader-start`: how long a new read replica takes to start from an index snapshot in a real S3 service. It works on a copy
 * of the archive that the bench `scale` has kept in `BENCH_SCALE_DIR`.
 */
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { IndexSnapshot } from "../../node/src/model/replicas/member-api.ts";
import { dataFiles } from "../../node/src/platform/config/data-files.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import type { SyncNode } from "../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../testkit/nodes/archive-members.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { type BenchBucket, startBenchBucket } from "./bench-bucket.ts";
import { openOriginals } from "./corpus/originals.ts";
import { realPage } from "./corpus/pages.ts";
import { processorMs } from "./processes.ts";
import { resourceUrl } from "./scale/files.ts";
import { copyFolder, currentFolder, EMBEDDED } from "./scale/folders.ts";
import { loadedCaptures, loadedPages, readProgress } from "./scale/progress.ts";
import { table } from "./table.ts";

const SNAPSHOT_WAIT = { deadlineMs: 3_600_000, everyMs: 500 };
const MB = 1e6;

export async function run(): Promise<void> {
  const root = process.env["BENCH_SCALE_DIR"] ?? "";
  const size = process.env["BENCH_READER_PAGES"];
  const source = size === undefined ? currentFolder(root) : copyFolder(root, Number(size));
  const progress = await readProgress(source);
  const pages = loadedPages(progress);
  if (pages === 0)
    throw new Error(`${source} has no archive: run the bench scale first, with the same BENCH_SCALE_DIR`);
  await using resources = new AsyncDisposableStack();
  const s3 = resources.use(await startBenchBucket(resources.use(await tempDir("bench-bucket")).path));
  const { configFile, places } = resources.use(await archiveMembers(2));
  const [primary, reader] = places as [SyncNode, SyncNode];
  await addBucket(configFile, s3);
  await cp(join(source, EMBEDDED), primary.dataDir, { recursive: true });
  const snapshot = await firstSnapshot(primary);
  const primaryCpuMs = await processorMs(primary.process.pid);

  // A PDF, on a host that has only a few.
  const [last] = realPage(await openOriginals(), pages - 1);
  const startedMs = performance.now();
  await using api = new NodeArchive(await reader.start());
  const captures = await api.cdx(resourceUrl(pages - 1, 1));
  const hits = await api.search(`pdf host:${new URL(last.url).host}`);
  if (captures.length !== 1 || !hits.includes(last.url)) throw new Error("the reader lacks the last page");
  const seconds = [performance.now() - startedMs, await processorMs(reader.process.pid), primaryCpuMs].map(
    (ms) => ms / 1_000,
  );
  const parts = [snapshot.journal, snapshot.catalog, snapshot.fullText ?? [], snapshot.marks].flat();
  const megabytes = (bytes: (part: (typeof parts)[number]) => number) =>
    parts.reduce((sum, part) => sum + bytes(part), 0) / MB;
  const sizes = [megabytes(({ content }) => content.bytes), megabytes(({ sizeBytes }) => sizeBytes)];
  const head = [
    "captures",
    "pages",
    "indexes MB",
    "snapshot MB",
    "reader serves after s",
    "reader CPU s",
    "primary CPU s",
  ];
  console.log(table(head, [[loadedCaptures(progress), pages, ...sizes, ...seconds]]));
}

async function addBucket(configFile: string, { settings }: BenchBucket): Promise<void> {
  const objectStore = { ...settings, freePercent: 1 };
  await writeFile(configFile, JSON.stringify({ ...JSON.parse(await readFile(configFile, "utf8")), objectStore }));
}

/** Starts the primary as if a reader had asked for a snapshot before. It uploads all files, and then writes one. */
async function firstSnapshot(primary: SyncNode): Promise<IndexSnapshot> {
  const file = dataFiles(primary.dataDir).snapshot;
  await writeFile(file, "{}");
  await primary.start();
  const read = async () =>
    (JSON.parse(await readFile(file, "utf8")) as { current?: { snapshot: IndexSnapshot } }).current;
  return (await waitUntil("an index snapshot", read, SNAPSHOT_WAIT)).snapshot;
}
