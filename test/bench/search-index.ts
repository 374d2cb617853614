/**
 * The index of generated pages for the local search benches. `BENCH_SEARCH_PAGES` sets how many pages it has, `BENCH_SEARCH_DIR`
 * keeps it for other runs.
 */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { Registry } from "prom-client";
import type { SearchResult } from "../../node/src/archive/archive.ts";
import { Indexer, type IndexerEvent } from "../../node/src/search/index/indexer.ts";
import { createLocalSearch } from "../../node/src/search/local-search.ts";
import { createSearchMetrics } from "../../node/src/search/metrics.ts";
import { openFullTextIndex } from "../../node/src/search/query/reader-pool.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import type { StoredPages } from "./stored-pages.ts";
import { PAGES_PER_BLOB } from "./synthetic-pages.ts";

export const PAGES = Number(process.env["BENCH_SEARCH_PAGES"] ?? 100_000);
/** A hundred pages a second are fast enough. */
const INDEX_MS = Math.max(30 * 60_000, PAGES * 10);
const QUERY_MS = 30_000;
const GENERATED = new URL("./synthetic-pages.ts", import.meta.url);
const STORED = new URL("./stored-pages.ts", import.meta.url);

export interface FillTime {
  readonly seconds: number;
  /** Processor time of all threads; including the generation of the pages, unless they were stored. */
  readonly cpuSeconds: number;
}

export interface SearchFolder extends AsyncDisposable {
  readonly path: string;
  readonly index: string;
  /** `undefined` when the index is from an earlier run, so the rate is unknown. */
  readonly filled: FillTime | undefined;
}

/** The folder with the filled index. An index that an earlier run left unfinished is completed. */
export async function openSearchFolder(): Promise<SearchFolder> {
  const dir = await tempDir("bench-search");
  const path = process.env["BENCH_SEARCH_DIR"] ?? dir.path;
  await mkdir(path, { recursive: true });
  const index = join(path, "fulltext.db");
  return { path, index, filled: await fillIndex(index), [Symbol.asyncDispose]: () => dir[Symbol.asyncDispose]() };
}

export async function fillIndex(file: string, stored?: StoredPages): Promise<FillTime | undefined> {
  const last = Math.ceil(PAGES / PAGES_PER_BLOB);
  const done = Promise.withResolvers<void>();
  let isKept = false;
  const onEvent = (event: IndexerEvent): void => {
    if (!("sequence" in event)) return;
    isKept ||= event.kind === "ready" && event.sequence > 0;
    if (event.sequence >= last) done.resolve();
  };
  const indexer = new Indexer(
    {
      file,
      sourceModule: (stored === undefined ? GENERATED : STORED).href,
      sourceOptions: stored ?? { pages: PAGES },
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
