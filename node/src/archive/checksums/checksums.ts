/**
 * MD5 and SHA-1 of stored files, for downloaders that do not support SHA-256. Most archives never need them, so they
 * are computed in a worker thread at the first request, and then stored.
 */

import { background } from "../../platform/scheduling/background.ts";
import { WorkerCalls } from "../../platform/threads/worker-calls.ts";
import type { LocationSettings } from "../locations/file-locations.ts";

/** Hex digits. */
export interface Checksums {
  readonly md5: string;
  readonly sha1: string;
}

export interface ChecksumRequest {
  readonly waitMs: number;
  readonly readsBucket: boolean;
}

export interface ChecksumThreadData {
  /** The database that keeps them. */
  readonly file: string;
  readonly locations: LocationSettings;
}

export type ChecksumCalls = {
  /** Returns the known checksums, and queues the other files. */
  readonly known: (query: {
    readonly hashes: readonly string[];
    readonly readsBucket: boolean;
  }) => readonly (readonly [hash: string, checksums: Checksums])[];
  /** How many files are still to be read. */
  readonly waiting: (input: undefined) => number;
};

const POLL_MS = 50;

export class ChecksumThread {
  readonly #thread: WorkerCalls<ChecksumCalls>;

  constructor(data: ChecksumThreadData) {
    const url = new URL("./checksums.worker.ts", import.meta.url);
    this.#thread = new WorkerCalls({ url, name: "checksums", workerData: data });
  }

  /**
   * Returns checksums by hash. Files that are not done after `waitMs` are omitted; reading continues, so a later call
   * has them.
   *
   * @param request - `readsBucket`: include files that are only in a bucket, which may cost money
   */
  async of(
    hashes: readonly string[],
    { waitMs, readsBucket }: ChecksumRequest,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, Checksums>> {
    const query = { hashes, readsBucket };
    const endMs = performance.now() + waitMs;
    for (;;) {
      const known = new Map(await this.#thread.call("known", query, signal));
      const isComplete = hashes.every((hash) => known.has(hash));
      if (isComplete || performance.now() >= endMs) return known;
      // The queue is empty, so the remaining files could not be read.
      if ((await this.#thread.call("waiting", undefined, signal)) === 0) {
        return new Map(await this.#thread.call("known", query, signal));
      }
      await background.pause(POLL_MS, { signal });
    }
  }

  close(): Promise<void> {
    return this.#thread.close();
  }
}
