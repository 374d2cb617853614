/**
 * Parses received files in worker threads, each with limits for processor time and memory. If a file crashes its thread, the captures
 * found so far are kept, and this is not treated as a failure of the node.
 */

import { messageOf } from "../../contract/coded-error.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import { spareMemoryBytes } from "../../platform/limits/machine.ts";
import { isBeyondLimits, isFaultOfInput, isStall } from "../../platform/threads/errors.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import type { WorkLimits } from "../../platform/threads/work-limits.ts";
import { THREAD_IDLE_MS } from "../../platform/threads/worker-calls.ts";
import type { AttachedRecord, IdentifiedRecord } from "../captures/attached-records.ts";
import type { ParseResult } from "../catalog/calls.ts";
import { countSpooled } from "../catalog/capture-spool.ts";
import type { KnownRecord } from "../erasure/compare-files.ts";
import type { Difference } from "../erasure/file-difference.ts";
import type { RewrittenFile } from "../erasure/rewrite-file.ts";
import type { LocationSettings } from "../locations/file-locations.ts";
import type { Place } from "../locations/in-place/place.ts";
import { StorageError } from "../storage/errors.ts";
import type { CaptureRow } from "../warc/index.ts";
import type { Separation } from "../withdrawals/separate-hidden.ts";
import type { UnstoredContent } from "./listing-hooks.ts";
import type { FileHashes } from "./start-hashes.ts";

/** Heap limit of a thread, MiB. The parser needs far less; the limit guards against pathological files. */
const HEAP_MB = 512;
/**
 * Processor time for a file: a minute plus a second per megabyte. That is enough for a decompression bomb of a gigabyte.
 */
const BASE_MS = 60_000;
const MS_PER_BYTE = 1 / 1_000;
/** Allows 64 kB/s: the limit targets storage that hangs, not slow disks and networks. */
const WAIT_MS_PER_BYTE = 1 / 64;
/**
 * After this many bytes, a thread holds about 30 MB, which the full text of the same files needs next. Such threads end
 * after a short pause, unless this much memory is spare: a new thread would compile all code again for the next file.
 */
const BULK = { bytes: 64 * 1024 ** 2, idleMs: 1_000, spareBytes: 512 * 1024 ** 2 };

/** Bytes at a source, whose hash is not known yet. */
export interface PlaceInput {
  readonly place: Place;
  /** Of a `ReadProgress`. */
  readonly progress: SharedArrayBuffer;
  /** The beginnings that are hashed too. */
  readonly startSizes: readonly number[];
}

/** A stored file has a hash, and one that is being received a path. */
type ParseInput = ({ readonly hash: string } | { readonly path: string } | PlaceInput) & {
  /** Output file for the captures (`catalog/capture-spool.ts`). */
  readonly spool: string;
  /** Whether the recorded origin shows an index file of an index-only mirror. */
  readonly isIndexFile?: boolean;
};

interface Parsed {
  readonly reading: ParseResult;
  readonly captures: number;
  /** For a file without records: its detected type and what to do with it; absent if the type is not recognised. */
  readonly advice: string | undefined;
  /** Of a place, unless reading ended early. */
  readonly hashes?: FileHashes;
}

export interface SmallParseResult {
  readonly reading: ParseResult;
  readonly rows: readonly CaptureRow[];
}

export type FileToRead = { readonly hash: string } | { readonly path: string };

type PagesInput = FileToRead & {
  readonly pages: readonly AddressInTime[];
};

interface RewriteInput {
  readonly hash: string;
  /** Where the file is, if it is not stored. */
  readonly source?: string;
  readonly pages: readonly AddressInTime[];
  readonly hasVersions: boolean;
  /** Where the copy is written. */
  readonly path: string;
  readonly known?: readonly Omit<AttachedRecord, "pages">[];
}

interface CompareInput {
  /** The hash of a stored file. */
  readonly original: string;
  readonly copy: { readonly hash: string } | UnstoredContent;
  readonly pages: readonly AddressInTime[];
  readonly known: readonly KnownRecord[];
}

/** Rewriting may take as long as this many parses. */
const REWRITE_READS = 5;

/** The threads' interface. */
export type ParseCalls = {
  /** Parses in-memory files; `undefined` for one with so many captures that it must be parsed individually. */
  readonly parseSmall: (files: readonly Uint8Array[]) => Promise<readonly (SmallParseResult | undefined)[]>;
  readonly parse: (input: ParseInput) => Promise<Parsed>;
  readonly hash: (input: PlaceInput) => Promise<FileHashes>;
  readonly findPages: (input: PagesInput) => Promise<readonly boolean[]>;
  readonly findAttached: (hash: string) => Promise<readonly AttachedRecord[]>;
  readonly findIds: (hash: string) => Promise<readonly IdentifiedRecord[]>;
  readonly rewrite: (input: RewriteInput) => Promise<RewrittenFile>;
  readonly separate: (input: Separation) => Promise<boolean>;
  readonly compare: (input: CompareInput) => Promise<Difference>;
};

export interface ParseOutcome extends Parsed {
  /** The stored file's content is unavailable, which does not mean that it is invalid. */
  readonly isLost: boolean;
}

export function parseLimits(sizeBytes: number): WorkLimits {
  return { cpuMs: BASE_MS + sizeBytes * MS_PER_BYTE, waitMs: BASE_MS + sizeBytes * WAIT_MS_PER_BYTE };
}

export class ArchiveParser {
  readonly #received: ParserPool;
  /** These may wait for a file server or a bucket, which must not hold up uploads. */
  readonly #stored: ParserPool;

  constructor(threads: number, locations: LocationSettings, limitsOf = parseLimits, spareBytes = spareMemoryBytes) {
    this.#received = new ParserPool(threads, locations, limitsOf, spareBytes);
    this.#stored = new ParserPool(threads, locations, limitsOf, spareBytes);
  }

  /**
   * Reads a file, and puts its captures into the spool. If reading ends early, `reading.reason` says why, and the
   * captures found so far are kept.
   *
   * @throws {StorageError} of the volume: `DISK_FULL`, `DISK_READ_ONLY`, and `DISK_FAILED` for a new file
   * @throws {ThreadError} `STALLED` for a new file; the reason of `stop`
   */
  async parse(input: ParseInput, sizeBytes: number, stop?: AbortSignal): Promise<ParseOutcome> {
    const threads = "path" in input ? this.#received : this.#stored;
    try {
      return { ...(await threads.run("parse", input, sizeBytes, stop)), isLost: false };
    } catch (error) {
      const isLost = "hash" in input && (isStall(error) || (error instanceof StorageError && LOST.has(error.code)));
      if (!isLost && !isFaultOfInput(error)) throw error;
      return { ...(await readSoFar(input.spool, sizeBytes, error)), isLost };
    }
  }

  /**
   * Parses small files in one call.
   *
   * @returns `undefined` for each file that must be parsed individually; for all, if one of them crashes the thread
   * @throws {StorageError} as `parse`
   */
  async parseSmall(files: readonly Uint8Array[]): Promise<readonly (SmallParseResult | undefined)[]> {
    const sizeBytes = files.reduce((sum, { length }) => sum + length, 0);
    try {
      return await this.#received.run("parseSmall", files, sizeBytes);
    } catch (error) {
      if (!isFaultOfInput(error)) throw error;
      return files.map(() => undefined);
    }
  }

  /** @throws {StorageError} `SOURCE_UNAVAILABLE` */
  hash(input: PlaceInput): Promise<FileHashes> {
    return this.#stored.run("hash", input, input.place.size);
  }

  /** See `findPages` in `../erasure/rewrite-file.ts`. */
  findPages(input: PagesInput, sizeBytes: number, stop: AbortSignal): Promise<readonly boolean[]> {
    return this.#stored.run("findPages", input, sizeBytes, stop);
  }

  /** It may read the stored file twice. */
  findAttached(hash: string, sizeBytes: number, stop: AbortSignal): Promise<readonly AttachedRecord[]> {
    return this.#stored.run("findAttached", hash, 2 * sizeBytes, stop);
  }

  /** It may read the file twice. */
  findIds(hash: string, sizeBytes: number, stop: AbortSignal): Promise<readonly IdentifiedRecord[]> {
    return this.#stored.run("findIds", hash, 2 * sizeBytes, stop);
  }

  /** See `rewriteFile`. */
  rewrite(input: RewriteInput, sizeBytes: number, stop: AbortSignal): Promise<RewrittenFile> {
    return this.#stored.run("rewrite", input, REWRITE_READS * sizeBytes, stop);
  }

  /** See `separateHidden`. */
  separate(input: Separation, sizeBytes: number, stop: AbortSignal): Promise<boolean> {
    return this.#stored.run("separate", input, REWRITE_READS * sizeBytes, stop);
  }

  /** See `compareFiles`. @param sizeBytes - of both files */
  compare(input: CompareInput, sizeBytes: number, stop: AbortSignal): Promise<Difference> {
    return this.#stored.run("compare", input, REWRITE_READS * sizeBytes, stop);
  }

  async close(): Promise<void> {
    await Promise.all([this.#received.close(), this.#stored.close()]);
  }
}

/** Threads that start on demand, and are replaced after much work if memory is tight. */
class ParserPool {
  readonly #limitsOf: typeof parseLimits;
  readonly #spareBytes: () => number;
  readonly #newThreads: () => ThreadPool<ParseCalls>;
  #threads: ThreadPool<ParseCalls>;
  /** Resolves when the threads before the current ones have ended. */
  #retired: Promise<unknown> = Promise.resolve();
  #running = 0;
  /** Given to the current threads. */
  #bytes = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(threads: number, locations: LocationSettings, limitsOf: typeof parseLimits, spareBytes: () => number) {
    this.#limitsOf = limitsOf;
    this.#spareBytes = spareBytes;
    this.#newThreads = () =>
      new ThreadPool({
        url: new URL("./parse.worker.ts", import.meta.url),
        name: "archive reader",
        workerData: locations,
        threads,
        queue: Number.POSITIVE_INFINITY,
        idleMs: THREAD_IDLE_MS,
        resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
      });
    this.#threads = this.#newThreads();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#idleTimer);
    await Promise.all([this.#retired, this.#threads.close()]);
  }

  async run<N extends keyof ParseCalls>(
    name: N,
    input: Parameters<ParseCalls[N]>[0],
    sizeBytes: number,
    stop?: AbortSignal,
  ): Promise<Awaited<ReturnType<ParseCalls[N]>>> {
    clearTimeout(this.#idleTimer);
    this.#running += 1;
    this.#bytes += sizeBytes;
    try {
      return await this.#threads.runWithin(name, input, this.#limitsOf(sizeBytes), { stop });
    } finally {
      this.#running -= 1;
      if (this.#running === 0 && this.#bytes >= BULK.bytes && !this.#isClosed) {
        this.#idleTimer = setTimeout(() => this.#retire(), BULK.idleMs).unref();
      }
    }
  }

  #retire(): void {
    if (this.#spareBytes() >= BULK.spareBytes) return;
    this.#retired = Promise.allSettled([this.#retired, this.#threads.close()]).then(() => undefined);
    this.#threads = this.#newThreads();
    this.#bytes = 0;
  }
}

/** Errors that affect only a single stored file. */
const LOST: ReadonlySet<StorageError["code"]> = new Set([
  "BLOB_MISSING",
  "BUCKET_LOST",
  "DISK_FAILED",
  "SOURCE_LOST",
  "SOURCE_UNAVAILABLE",
]);

/** The captures that were found before reading ended. How many other records the file has is unknown. */
async function readSoFar(spool: string, sizeBytes: number, failure: unknown): Promise<Parsed> {
  const reason = messageOf(failure);
  const { rows: captures, last } = await countSpooled(spool).catch((error: unknown) => {
    // The thread died before creating the spool.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return { rows: 0, last: undefined };
    throw error;
  });
  const end = last === undefined ? 0 : last.place.offset + last.place.length;
  const damaged = [{ offset: end, length: Math.max(0, sizeBytes - end), reason }];
  return {
    reading: {
      format: "unknown",
      compression: "none",
      records: captures,
      damaged,
      digests: undefined,
      reason,
      isBeyondLimits: isBeyondLimits(failure),
    },
    captures,
    advice: undefined,
  };
}
