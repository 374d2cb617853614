/** Runs queries in several threads behind one queue, so that no query occupies a thread for long. */
import { statSync } from "node:fs";
import { ThreadError } from "../../platform/threads/errors.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import { FullTextError } from "../index/errors.ts";
import type { InventoryResult } from "./index-inventory.ts";
import type { ProfileResult } from "./index-profile.ts";
import type {
  CandidateRange,
  CandidateResult,
  CollectionScope,
  IndexQuery,
  ListPosition,
  MatchList,
  MatchResult,
  PageRange,
} from "./index-query.ts";
import { SCORING_SHARE } from "./index-query.ts";

/** Scoring stops after `softMs` and returns partial results. */
export type ReaderCalls = {
  readonly match: (input: {
    readonly query: IndexQuery;
    readonly range: PageRange;
    readonly softMs: number;
  }) => MatchResult;
  readonly candidates: (input: {
    readonly query: IndexQuery;
    readonly range: CandidateRange;
    readonly softMs: number;
  }) => CandidateResult;
  readonly list: (input: {
    readonly query: IndexQuery;
    readonly after: ListPosition | undefined;
    readonly softMs: number;
  }) => MatchList;
  readonly profile: (input: {
    readonly scopes: readonly CollectionScope[];
    readonly known: string | undefined;
    readonly softMs: number;
  }) => ProfileResult;
  readonly inventory: (input: {
    readonly scope: CollectionScope;
    readonly known: string;
    readonly softMs: number;
  }) => InventoryResult;
  readonly titles: (input: {
    readonly collection: string;
    readonly urlkeys: readonly string[];
  }) => ReadonlyMap<string, string>;
};

export interface ReaderPoolOptions {
  readonly file: string;
  readonly readers: number;
  /** Scoring stops after this and returns partial results, milliseconds. */
  readonly softMs: number;
  /** The thread is terminated after this, milliseconds. */
  readonly hardMs: number;
  /** Calls waiting for a thread; more are refused. */
  readonly queue: number;
  /** A query found damage in the database: the indexer should rebuild it. */
  readonly onDamage?: (inode: string) => void;
}

/** A searchable full-text index. Other engines implement this interface too. */
export interface FullTextIndex {
  /** A page of hits. `softMs` can only shorten the scoring. */
  readonly match: (
    query: IndexQuery,
    range: PageRange & { readonly softMs?: number },
    signal: AbortSignal,
  ) => Promise<MatchResult>;
  /** The best documents, for callers that rank them among those of other indexes. `softMs` can only shorten the scoring. */
  readonly candidates: (
    query: IndexQuery,
    range: CandidateRange & { readonly softMs: number },
    signal: AbortSignal,
  ) => Promise<CandidateResult>;
  /** The next part of all matches, unranked. */
  readonly list: (query: IndexQuery, after: ListPosition | undefined, signal: AbortSignal) => Promise<MatchList>;
  /**
   * A summary of the index for peers.
   *
   * @param known - `epoch` of the profile that the caller has
   */
  readonly profile: (
    scopes: readonly CollectionScope[],
    known: string | undefined,
    signal: AbortSignal,
  ) => Promise<ProfileResult>;
  /** What a search of one collection sees. @param known - `epoch` of the inventory that the caller has */
  readonly inventory: (scope: CollectionScope, known: string, signal: AbortSignal) => Promise<InventoryResult>;
  /** Page titles at their first capture, by key. Pages that are not indexed are left out. */
  readonly titles: (
    collection: string,
    urlkeys: readonly string[],
    signal: AbortSignal,
  ) => Promise<ReadonlyMap<string, string>>;
  readonly close: () => Promise<void>;
}

/** Long, because a new thread searches slowly until V8 has optimized its code. */
const IDLE_MS = 10 * 60_000;
/** A larger index is loaded before the first search, and stays loaded. */
const MAX_RELOADED_BYTES = 64 * 1024 ** 2;

function isSlowToLoad(file: string): boolean {
  try {
    return statSync(file).size > MAX_RELOADED_BYTES;
  } catch {
    // The indexer is replacing it.
    return false;
  }
}

interface EmbeddedIndex extends FullTextIndex {
  /** Starts a thread if the index is large. Resolves when it can search or has failed, or when the signal aborts. */
  readonly load: (signal: AbortSignal) => Promise<void>;
}

/** Opens the embedded full-text index for reading. The database must exist: start the indexer first. */
export function openFullTextIndex(options: ReaderPoolOptions): EmbeddedIndex {
  const { file, readers, queue } = options;
  const pool = new ThreadPool<ReaderCalls>({
    url: new URL("./reader.worker.ts", import.meta.url),
    name: "full-text reader",
    workerData: { file },
    threads: readers,
    idleMs: IDLE_MS,
    isKept: () => isSlowToLoad(file),
    queue,
  });
  const index = pooledIndex(pool, options);
  return {
    ...index,
    load: async (signal) => {
      // The first search reports a failure.
      if (isSlowToLoad(file)) await index.titles("", [], signal).catch(() => {});
    },
  };
}

/** An index whose calls run in threads. */
export function pooledIndex(
  pool: Pick<ThreadPool<ReaderCalls>, "run" | "close">,
  { softMs, hardMs, onDamage }: Pick<ReaderPoolOptions, "softMs" | "hardMs" | "onDamage">,
): FullTextIndex {
  const withSearchErrors = <T>(result: Promise<T>): Promise<T> =>
    result.catch((error: unknown) => {
      if (error instanceof FullTextError && error.code === "INDEX_DAMAGED" && error.details.inode !== undefined) {
        onDamage?.(error.details.inode);
      }
      throw toFullTextError(error);
    });
  const limits = (signal: AbortSignal) => ({ signal, limitMs: hardMs });
  return {
    match: (query, { offset, limit, softMs: leftMs = softMs }, signal) =>
      withSearchErrors(
        pool.run("match", { query, range: { offset, limit }, softMs: Math.min(leftMs, softMs) }, limits(signal)),
      ),
    candidates: (query, { softMs: leftMs, ...range }, signal) =>
      withSearchErrors(pool.run("candidates", { query, range, softMs: Math.min(leftMs, softMs) }, limits(signal))),
    // Nobody waits for a page of results, so it may use most of the time that a thread is given.
    list: (query, after, signal) =>
      withSearchErrors(pool.run("list", { query, after, softMs: hardMs * SCORING_SHARE }, limits(signal))),
    profile: (scopes, known, signal) =>
      withSearchErrors(pool.run("profile", { scopes, known, softMs }, limits(signal))),
    inventory: (scope, known, signal) =>
      withSearchErrors(pool.run("inventory", { scope, known, softMs }, limits(signal))),
    titles: (collection, urlkeys, signal) =>
      withSearchErrors(pool.run("titles", { collection, urlkeys }, limits(signal))),
    close: () => pool.close(),
  };
}

function toFullTextError(error: unknown): unknown {
  if (!(error instanceof ThreadError)) return error;
  if (error.code === "TOO_LONG") {
    return new FullTextError("QUERY_TIMEOUT", { afterMs: error.details.afterMs }, { cause: error });
  }
  return error.code === "OVERLOADED"
    ? new FullTextError("OVERLOADED", { waiting: error.details.waiting }, { cause: error })
    : error;
}
