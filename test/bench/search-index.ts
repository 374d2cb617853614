/** The index of the local search benches. `results/search.md` lists the settings. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { Registry } from "prom-client";
import type { SearchResult } from "../../node/src/archive/archive.ts";
import { Indexer, type IndexerEvent } from "../../node/src/search/index/indexer.ts";
import { createLocalSearch } from "../../node/src/search/local-search.ts";
import { createSearchMetrics } from "../../node/src/search/metrics.ts";
import { openFullTextIndex } from "../../node/src/search/query/reader-pool.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { generatedCorpus, realCorpus, type SearchCorpus } from "./search-corpus.ts";
import { PAGES_PER_BLOB } from "./synthetic-pages.ts";

const INDEX_MS = 24 * 3_600_000;
const QUERY_MS = 30_000;

export interface FillTime {
  readonly seconds: number;
  /** Processor time of all threads, which includes reading or generating the pages. */
  readonly cpuSeconds: number;
}

export interface SearchFolder extends AsyncDisposable {
  readonly corpus: SearchCorpus;
  readonly path: string;
  readonly index: string;
  /** `undefined` when the index is from an earlier run, so the rate is unknown. */
  readonly filled: FillTime | undefined;
}

/** The folder with the filled index. An index that an earlier run left unfinished is completed. */
export async function openSearchFolder(): Promise<SearchFolder> {
  const pages = Number(process.env["BENCH_SEARCH_PAGES"] ?? 20_000);
  const corpus = process.env["BENCH_SEARCH_GENERATED"] === "1" ? generatedCorpus(pages) : await realCorpus(pages);
  const dir = await tempDir("bench-search");
  const path = join(process.env["BENCH_SEARCH_DIR"] ?? dir.path, corpus.name);
  await mkdir(path, { recursive: true });
  const index = join(path, "fulltext.db");
  return {
    corpus,
    path,
    index,
    filled: await fillIndex(index, corpus),
    [Symbol.asyncDispose]: () => dir[Symbol.asyncDispose](),
  };
}

async function fillIndex(file: string, { pages, source }: SearchCorpus): Promise<FillTime | undefined> {
  const last = Math.ceil(pages / PAGES_PER_BLOB);
  const done = Promise.withResolvers<void>();
  let isKept = false;
  const onEvent = (event: IndexerEvent): void => {
    if (event.kind !== "ready" && event.kind !== "backlog") return;
    isKept ||= event.kind === "ready" && event.sequence > 0;
    if (event.sequence >= last) done.resolve();
  };
  const indexer = new Indexer(
    {
      file,
      ...source,
      pollMs: 60_000,
      program: "bench",
      stallMs: 120_000,
      heapMb: 1_024,
    },
    { onEvent, onRestart: (error) => done.reject(error) },
  );
  const cpu = process.cpuUsage();
  const startedMs = performance.now();
  const signal = AbortSignal.timeout(INDEX_MS);
  signal.addEventListener("abort", () => done.reject(signal.reason));
  await indexer.start(signal);
  await done.promise;
  const seconds = (performance.now() - startedMs) / 1_000;
  const { user, system } = process.cpuUsage(cpu);
  await indexer.stop();
  return isKept ? undefined : { seconds, cpuSeconds: (user + system) / 1e6 };
}

export interface LocalSearcher extends AsyncDisposable {
  /** A page of 20 hits with total, facets and snippets. */
  readonly search: (query: string) => Promise<SearchResult>;
}

export function openSearcher(file: string, readers: number): LocalSearcher {
  const index = openFullTextIndex({ file, readers, softMs: 1_000, hardMs: QUERY_MS, queue: 1_000 });
  const local = createLocalSearch({
    index,
    scopeOf: (name) => ({ name, cutoff: undefined }),
    metrics: createSearchMetrics(new Registry()),
    nowMs: () => performance.now(),
  });
  const request = { collections: ["web"], limit: 20, offset: 0, from: undefined, to: undefined };
  return {
    search: (q) => local.search({ q, ...request }, AbortSignal.timeout(QUERY_MS)),
    [Symbol.asyncDispose]: () => index.close(),
  };
}
