/**
 * Bench `large-index`: a node whose full-text index has `BENCH_INDEX_DOCUMENTS` documents, in whole millions. Ten take
 * 9 GB of disk. `BENCH_INDEX_DIR` keeps the index for other runs, and `BENCH_INDEX_STEPS` selects steps.
 */
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { setTimeout as delay } from "node:timers/promises";
import { dataFiles } from "../../node/src/platform/config/data-files.ts";
import { dueBlocks } from "../../node/src/search/index/attribute-blocks.ts";
import { renewalStateIn } from "../../node/src/search/index/renewal-state.ts";
import { openReader, openWriter } from "../../node/src/search/index/schema.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { addReplacedDocuments, beginUpgrade, writeMultipliedIndex } from "./large-index/multiplied-index.ts";
import { measureTantivy } from "./large-index/multiplied-tantivy.ts";
import { anonymousBytes, processorMs } from "./processes.ts";
import { type BenchArchive, type SearchResult, startBenchArchive } from "./scale/bench-archive.ts";
import { selected } from "./selected.ts";
import { table } from "./table.ts";

const DOCUMENTS = Number(process.env["BENCH_INDEX_DOCUMENTS"] ?? 10_000_000);
const REPLACED_SHARE = 0.8;
const NAME = "archive";
/** It uses all the memory that a query may have. */
const SENTENCE =
  "This is a list of acronyms commonly used in the PostgreSQL documentation and in discussions about PostgreSQL";
const QUERIES = [
  "create index",
  "transaction isolation",
  "the",
  '"data type"',
  "vacuum type:html",
  "python module",
  SENTENCE,
  SENTENCE,
];
const PAUSE_MS = 2_000;
const STEP_MS = 3_600_000;

type Figures = ReadonlyMap<string, number>;

interface Step {
  readonly prepare?: (file: string) => Promise<void>;
  /** Gives a function that changes the index after each round of searches, until it returns false. */
  readonly changes?: (file: string) => Promise<() => boolean>;
  /** Whether the indexer has finished. */
  readonly isDone: (database: DatabaseSync) => boolean;
}

const isPacked = (database: DatabaseSync): boolean => dueBlocks(database, 1).length === 0;
const isPurged = (database: DatabaseSync): boolean => renewalStateIn(database)?.last === 0;

const STEPS = {
  migration: {
    prepare: async (file) => {
      using database = openWriter(file);
      database.exec("DELETE FROM attribute_blocks");
    },
    isDone: isPacked,
  },
  start: { isDone: isPacked },
  upgrade: { changes: (file) => beginUpgrade(file, DOCUMENTS), isDone: isPacked },
  upgraded: { isDone: isPacked },
  cleanup: {
    prepare: (file) => addReplacedDocuments(file, REPLACED_SHARE * DOCUMENTS),
    isDone: isPurged,
  },
} satisfies Record<string, Step>;

export async function run(): Promise<void> {
  await using scratch = await tempDir("bench-index");
  const folder = process.env["BENCH_INDEX_DIR"] ?? scratch.path;
  const file = dataFiles(join(folder, NAME)).fullText;
  await mkdir(dirname(file), { recursive: true });
  if (!existsSync(file)) await writeMultipliedIndex(file, DOCUMENTS);
  const names = selected("BENCH_INDEX_STEPS", ["tantivy", ...(Object.keys(STEPS) as (keyof typeof STEPS)[])] as const);
  const columns: Figures[] = [];
  for (const name of names) {
    if (name === "tantivy") {
      columns.push(await measureTantivy(join(folder, name), DOCUMENTS, QUERIES));
      continue;
    }
    const { prepare, changes, isDone }: Step = STEPS[name];
    await prepare?.(file);
    const change = await changes?.(file);
    await using archive = await startBenchArchive(folder, NAME);
    using database = openReader(file);
    columns.push(await measure(archive, () => isDone(database) && change?.() !== true));
  }
  const rows = [...(columns.at(-1)?.keys() ?? [])].map((name) => [name, ...columns.map((one) => one.get(name) ?? "")]);
  console.log(table(["", ...names], rows));
}

async function measure(archive: BenchArchive, isDone: () => boolean): Promise<Figures> {
  const { node, api, start } = archive;
  const figures = new Map([
    ["ready, s", start.ms / 1_000],
    ["ready, CPU s", start.cpuMs / 1_000],
  ]);
  let peakBytes = 0;
  using _sampling = setInterval(() => {
    anonymousBytes(node.pid).then(
      (bytes) => {
        peakBytes = Math.max(peakBytes, bytes);
      },
      () => {},
    );
  }, 100);
  const timed = async (name: string, work: () => Promise<unknown>): Promise<void> => {
    const [cpuMs, startedMs] = [await processorMs(node.pid), performance.now()];
    await work();
    figures.set(`${name}, s`, (performance.now() - startedMs) / 1_000);
    figures.set(`${name}, CPU s`, ((await processorMs(node.pid)) - cpuMs) / 1_000);
  };
  await timed("first search", () => search(archive, 0));
  await timed("summary", async () => {
    const { json, text } = await api.get("/api/v1/federation/profile");
    if (!((json as { documents: number }).documents > DOCUMENTS / 2)) throw new Error(`wrong summary: ${text}`);
  });
  const uploadedMs = performance.now();
  await archive.load(() => sampleFile({ name: `n${Date.now()}`, pages: 1 }).bytes, 0, 1);
  figures.set("upload searchable, s", (performance.now() - uploadedMs) / 1_000);
  const results: SearchResult[] = [];
  const signal = AbortSignal.timeout(STEP_MS);
  while (results.length < 2 * QUERIES.length || !isDone()) {
    for (let nth = 0; nth < QUERIES.length; nth += 2) {
      await delay(PAUSE_MS, undefined, { signal });
      // Two at once, so that both threads hold the index.
      results.push(...(await Promise.all([search(archive, nth), search(archive, nth + 1)])));
    }
  }
  return figures
    .set("searches until the indexer is done", results.length)
    .set("slowest of them, s", Math.max(...results.map(({ ms }) => ms)) / 1_000)
    .set("cut short by time", results.filter(({ isCut }) => isCut).length)
    .set("of those, without hits", results.filter(({ urls }) => urls === "").length)
    .set("all, CPU s", (await processorMs(node.pid)) / 1_000)
    .set("peak memory, MB", peakBytes / 1e6);
}

/** A search that fails ends the bench, as does a complete one that finds nothing. */
async function search(archive: BenchArchive, nth: number): Promise<SearchResult> {
  const query = QUERIES[nth % QUERIES.length] ?? "";
  const result = await archive.search(query);
  if (result.urls === "" && !result.isCut) throw new Error(`no hits for ${query}`);
  return result;
}
