/**
 * Loads the archives step by step, and records processor time, memory and disk space, which hardly depend on other load on
 * the machine. The archive with OpenSearch gets only the pages: both keep other captures in the same way.
 */
import { cp, rename, rm } from "node:fs/promises";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import type { OpenSearchServer } from "../../testkit/servers/opensearch-server.ts";
import { type Originals, openOriginals } from "../corpus/originals.ts";
import { realCaptures } from "../corpus/pages.ts";
import { databaseBytes } from "../disk-space.ts";
import { anonymousBytes, processorMs, writtenBytes } from "../processes.ts";
import { type BenchArchive, startBenchArchive } from "./bench-archive.ts";
import { realPagesFile, resourcesFile, STYLES_PER_PAGE } from "./files.ts";
import { COPIED_AT, copyFolder, currentFolder, EMBEDDED, EXPORTER, pidOf, startServerIn } from "./folders.ts";
import {
  type Checkpoint,
  loadedPages,
  type Progress,
  readProgress,
  type Step,
  type Usage,
  writeProgress,
} from "./progress.ts";

const CHECKPOINTS = [2_000, 10_000, 100_000, 200_000, 500_000, 1e6, 2e6, 5e6, 1e7];
const STEP_PAGES = 2_000;
const SAMPLE_MS = 1_000;

export interface LoadOptions {
  readonly pages: number;
  /** Ends the load with a checkpoint after the current step. */
  readonly stop: AbortSignal;
  readonly onCheckpoint: (progress: Progress) => void;
}

export async function load(root: string, { pages, stop, onCheckpoint }: LoadOptions): Promise<void> {
  const folder = currentFolder(root);
  const progress = await readProgress(folder);
  const originals = await openOriginals();
  const measuredPages = (): number => progress.checkpoints.at(-1)?.pages ?? 0;
  while (measuredPages() < pages && !stop.aborted) {
    const target = Math.min(pages, ...CHECKPOINTS.filter((size) => size > measuredPages()));
    {
      await using server = await startServerIn(folder);
      await loadSteps(folder, server, progress, { originals, pages: target, stop });
      progress.checkpoints.push(await checkpoint(folder, server, originals, loadedPages(progress)));
    }
    await writeProgress(folder, progress);
    if (COPIED_AT.includes(measuredPages()) && measuredPages() < pages)
      await copy(folder, copyFolder(root, measuredPages()));
    onCheckpoint(progress);
  }
}

async function loadSteps(
  folder: string,
  server: OpenSearchServer,
  progress: Progress,
  { originals, pages, stop }: Pick<LoadOptions, "pages" | "stop"> & { readonly originals: Originals },
): Promise<void> {
  await using embedded = await startBenchArchive(folder, EMBEDDED);
  await using exporter = await startBenchArchive(folder, EXPORTER, server);
  for (let from = loadedPages(progress); from < pages; from = loadedPages(progress)) {
    const to = Math.min(pages, from + STEP_PAGES);
    progress.steps.push(await step({ embedded, exporter, server }, originals, from, to));
    await writeProgress(folder, progress);
    if (stop.aborted) return;
  }
}

interface Running {
  readonly embedded: BenchArchive;
  readonly exporter: BenchArchive;
  readonly server: OpenSearchServer;
}

async function step(
  { embedded, exporter, server }: Running,
  originals: Originals,
  from: number,
  to: number,
): Promise<Step> {
  const pagesFile = (first: number): Buffer => realPagesFile(originals, first);
  let isResumed = false;
  const upload = async (archive: BenchArchive, makeFile: (first: number) => Buffer): Promise<Usage> => {
    using meter = await startMeter(archive.node.pid);
    if (!(await archive.load(makeFile, from, to))) isResumed = true;
    return await meter.read();
  };
  using serverMeter = await startMeter(pidOf(server));
  const [own, exported] = await Promise.all([
    upload(embedded, pagesFile).then(async (pages) => ({ pages, resources: await upload(embedded, resourcesFile) })),
    upload(exporter, pagesFile),
  ]);
  return { from, to, isResumed, ...own, exporter: exported, server: await serverMeter.read() };
}

async function startMeter(pid: number): Promise<Disposable & { read(): Promise<Usage> }> {
  const before = { cpuMs: await processorMs(pid), writtenBytes: await writtenBytes(pid) };
  let memoryBytes = 0;
  const sample = async (): Promise<void> => {
    memoryBytes = Math.max(await anonymousBytes(pid), memoryBytes);
  };
  // If the process has ended, `read` fails.
  const timer = setInterval(() => void sample().catch(() => {}), SAMPLE_MS);
  return {
    read: async () => {
      await sample();
      return {
        cpuMs: (await processorMs(pid)) - before.cpuMs,
        writtenBytes: (await writtenBytes(pid)) - before.writtenBytes,
        memoryBytes,
      };
    },
    [Symbol.dispose]: () => clearInterval(timer),
  };
}

async function checkpoint(
  folder: string,
  server: OpenSearchServer,
  originals: Originals,
  pages: number,
): Promise<Checkpoint> {
  await using embedded = await startBenchArchive(folder, EMBEDDED);
  await using exporter = await startBenchArchive(folder, EXPORTER, server);
  await server.call("POST", `/${EXPORTER}.*/_flush`);
  // Not `_stats/store`, which also counts the temporary files of running merges.
  const segments = await server.call<{ size: string; "docs.count": string }[]>(
    "GET",
    `/_cat/segments/${EXPORTER}.*?format=json&bytes=b`,
  );
  const total = (field: "size" | "docs.count") => segments.reduce((sum, segment) => sum + Number(segment[field]), 0);
  if (total("docs.count") < pages) throw new Error(`OpenSearch has ${total("docs.count")} of ${pages} pages`);
  return {
    pages,
    captures: realCaptures(originals, 0, pages).length + pages * STYLES_PER_PAGE,
    bytes: {
      catalog: databaseBytes(dataFiles(embedded.node.dataDir).catalog),
      embedded: databaseBytes(dataFiles(embedded.node.dataDir).fullText),
      ledger: databaseBytes(dataFiles(exporter.node.dataDir).openSearch),
      server: total("size"),
    },
    restartCpuMs: { embedded: embedded.start.cpuMs, exporter: exporter.start.cpuMs },
  };
}

async function copy(from: string, to: string): Promise<void> {
  await rm(`${to}.new`, { recursive: true, force: true });
  await cp(from, `${to}.new`, { recursive: true, preserveTimestamps: true });
  await rename(`${to}.new`, to);
}
