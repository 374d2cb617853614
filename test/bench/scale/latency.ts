/** Measures restart, CDX and search latency over HTTPS, at each size that the kept folder has. It needs an idle machine. */

import { join } from "node:path";
import { processorMs } from "../processes.ts";
import { realCorpus, type SearchCorpus } from "../search-corpus.ts";
import type { QueryKind } from "../search-queries.ts";
import { randomNumbers } from "../synthetic-pages.ts";
import { percentile, table } from "../table.ts";
import { openKeptTantivy } from "../tantivy.ts";
import { type BenchArchive, type SearchResult, startBenchArchive } from "./bench-archive.ts";
import { resourceUrl } from "./files.ts";
import { COPIED_AT, copyFolder, currentFolder, EMBEDDED, setting } from "./folders.ts";
import { loadedCaptures, loadedPages, readProgress } from "./progress.ts";

const KINDS = ["two words", "one common word", "phrase", "prefix"];
const LOOKUPS = 2_000;
/** Each kind ends at whichever comes first. */
const PER_KIND = { queries: 100, ms: 1_000 * setting("KIND_SECONDS", 4) };
const WARM_UP_MS = 1_000 * setting("WARM_UP_SECONDS", 5);

type Row = (string | number)[];

interface Measured {
  readonly results: readonly SearchResult[];
  readonly cpuMsPerQuery: number;
}

export async function latencyTables(root: string): Promise<string> {
  const lookupRows: Row[] = [];
  const searchRows: Row[] = [];
  let previous = 0;
  for (const folder of [...COPIED_AT.map((pages) => copyFolder(root, pages)), currentFolder(root)]) {
    const progress = await readProgress(folder);
    const pages = loadedPages(progress);
    if (pages <= previous) continue;
    previous = pages;
    const corpus = await realCorpus(pages);
    const queries = corpus.queryKinds.filter(({ name }) => KINDS.includes(name));
    const embedded = await measureEmbedded(folder, pages, queries);
    const engines = [embedded.kinds, await measureTantivy(folder, corpus, queries)];
    lookupRows.push([loadedCaptures(progress), ...embedded.lookupRow]);
    for (const [kind, { name }] of queries.entries()) {
      searchRows.push([pages, name, ...engines.flatMap((kinds) => kinds[kind] ?? []).flatMap(cells)]);
    }
  }
  const columns = ["embedded", "Tantivy"].flatMap((engine) => [`${engine} p50 ms`, "p95", "CPU ms"]);
  return [
    table(["captures", "restart s", "CDX p50 ms", "p99"], lookupRows),
    table(["pages", "query", ...columns], searchRows),
  ].join("\n\n");
}

function cells({ results, cpuMsPerQuery }: Measured): number[] {
  const times = results.map(({ ms }) => ms);
  return [percentile(times, 0.5), percentile(times, 0.95), cpuMsPerQuery];
}

async function measureEmbedded(folder: string, pages: number, queries: readonly QueryKind[]) {
  await using archive = await startBenchArchive(folder, EMBEDDED);
  const kinds = await searches(archive, queries, WARM_UP_MS, () => processorMs(archive.node.pid));
  const random = randomNumbers(1);
  const times: number[] = [];
  // The first half warms up.
  while (times.length < 2 * LOOKUPS) {
    const url = resourceUrl(Math.floor(random() * pages), 1);
    const startedMs = performance.now();
    if ((await archive.api.cdx(url)).length !== 1) throw new Error(`not found: ${url}`);
    times.push(performance.now() - startedMs);
  }
  const percentiles = [0.5, 0.99].map((share) => percentile(times.slice(LOOKUPS), share));
  return { kinds, lookupRow: [archive.start.ms / 1_000, ...percentiles] };
}

/** In this process, without HTTPS. */
async function measureTantivy(folder: string, corpus: SearchCorpus, queries: readonly QueryKind[]) {
  const tantivy = await openKeptTantivy(join(folder, "tantivy"), corpus);
  const search = async (query: string): Promise<SearchResult> => {
    const startedMs = performance.now();
    tantivy.search(query);
    return { ms: performance.now() - startedMs, isCut: false, urls: "" };
  };
  return searches({ search, warmUp: async () => {} }, queries, 0, () => processorMs(process.pid));
}

async function searches(
  archive: Pick<BenchArchive, "search" | "warmUp">,
  queries: readonly QueryKind[],
  warmUpMs: number,
  cpuMs: () => Promise<number>,
) {
  const forWarmUp = randomNumbers(0);
  await archive.warmUp(() => queries[Math.floor(forWarmUp() * queries.length)]?.make(forWarmUp) ?? "", warmUpMs);
  const kinds: Measured[] = [];
  for (const [kind, { make }] of queries.entries()) {
    const random = randomNumbers(kind + 1);
    const results: SearchResult[] = [];
    const beforeMs = await cpuMs();
    const endMs = performance.now() + PER_KIND.ms;
    while (results.length < PER_KIND.queries && performance.now() < endMs) {
      results.push(await archive.search(make(random)));
    }
    kinds.push({ results, cpuMsPerQuery: ((await cpuMs()) - beforeMs) / results.length });
  }
  return kinds;
}
