/** The full-text index in OpenSearch, for reading. */
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import { type FullTextIndex, pooledIndex, type ReaderCalls, type ReaderPoolOptions } from "../query/reader-pool.ts";
// Errors of the threads get their class only where this file is loaded.
import "./errors.ts";
import type { TitlesInput } from "./searcher.ts";

export interface SearchThreadData {
  readonly config: OpenSearchConfig;
  /** All requests of one search end after this, milliseconds. */
  readonly hardMs: number;
}

export interface OpenSearchIndex extends FullTextIndex {
  /** Like `titles`, but ignores the texts of withdrawn files that OpenSearch still has. */
  readonly visibleTitles: (input: TitlesInput, signal: AbortSignal) => ReturnType<FullTextIndex["titles"]>;
}

/** A thread is ended this much later than its requests, so that a slow OpenSearch is reported as such. */
const THREAD_GRACE_MS = 1_000;
const HEAP_MB = 512;

/** Its calls also throw `OpenSearchError`. `readers` limits how many searches of this process OpenSearch gets at once. */
export function openOpenSearchIndex(
  config: OpenSearchConfig,
  { readers, queue, softMs, hardMs }: Omit<ReaderPoolOptions, "file">,
): OpenSearchIndex {
  const pool = new ThreadPool<ReaderCalls>({
    url: new URL("./search.worker.ts", import.meta.url),
    name: "OpenSearch reader",
    workerData: { config, hardMs } satisfies SearchThreadData,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
    threads: readers,
    queue,
  });
  const limitMs = hardMs + THREAD_GRACE_MS;
  return {
    ...pooledIndex(pool, { softMs, hardMs: limitMs }),
    visibleTitles: (input, signal) => pool.run("titles", input, { signal, limitMs }),
  };
}
