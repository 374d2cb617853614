/** Copies SQLite databases that are in use. This takes minutes for large ones, so it has its own thread. */

import { LONGEST_TIMER_MS } from "../../platform/lifecycle/longest-timer.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import type { RewoundCatalog } from "../catalog/rewind.ts";

export type DatabaseCopyCalls = {
  readonly copy: (input: { readonly from: string; readonly to: string }) => void;
  /** How much of the journal a catalog contains, and the sequence of its newest file. */
  readonly catalogEnd: (file: string) => { readonly journalBytes: number; readonly lastSequence: number };
  /** Prepares a copy of the catalog for the journal at this path. */
  readonly rewindCatalog: (input: {
    readonly file: string;
    readonly journal: string;
    readonly missing: readonly string[];
  }) => RewoundCatalog;
  /** The distinct files of a catalog, ordered by hash. */
  readonly catalogFiles: (input: {
    readonly file: string;
    readonly afterHash: string;
    readonly limit: number;
  }) => readonly { readonly hash: string; readonly size: number }[];
};

export class DatabaseCopier implements AsyncDisposable {
  readonly #thread = new ThreadPool<DatabaseCopyCalls>({
    url: new URL("./database-copy.worker.ts", import.meta.url),
    name: "database copier",
    workerData: undefined,
    threads: 1,
    queue: 1,
  });

  /** @throws {StorageError} {ThreadError} */
  run<N extends keyof DatabaseCopyCalls>(name: N, input: Parameters<DatabaseCopyCalls[N]>[0], signal: AbortSignal) {
    return this.#thread.run(name, input, { signal, limitMs: LONGEST_TIMER_MS });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#thread.close();
  }
}
