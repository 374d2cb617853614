/**
 * The node's index of captures. One worker thread writes it and several read it, so that lookups and commits do not
 * wait for each other, and the main thread waits for neither. Each thread starts with its first call, and ends
 * when it is idle.
 */

import { statSync } from "node:fs";
import { withReserve } from "../../platform/files/space-reserve.ts";
import { timeoutWithoutPauses } from "../../platform/lifecycle/pauses.ts";
import { THREAD_IDLE_MS, WorkerCalls } from "../../platform/threads/worker-calls.ts";
import { isIndexed } from "../history/listed-names.ts";
import { holdOpen } from "../storage/database.ts";
import { StorageError } from "../storage/errors.ts";
import type { FileAttachments } from "./attachments.ts";
import type {
  CatalogFiles,
  CatalogReads,
  CatalogWrites,
  Commit,
  Committed,
  JournalLines,
  NewReading,
  Restatement,
  ScanInput,
  Withdraw,
  WriteEdits,
} from "./calls.ts";
import { GroupCommit } from "./group-commit.ts";
import { scanRange } from "./range-scan.ts";
import { RecentLookups } from "./recent-lookups.ts";
import type { FoundIds } from "./record-ids.ts";
import type { CaptureRange, CaptureReader, StoredCapture } from "./stored-capture.ts";

/** A lookup takes milliseconds. One that takes this long indicates a failing disk. */
const CALL_MS = 60_000;
/** Enough for a transaction with millions of captures. */
const COMMIT_MS = 30 * 60_000;
/** A lookup may wait behind others for about as long as another thread would take to start. */
const READER_START_MS = 50;

export interface CaptureIndexOptions {
  readonly files: CatalogFiles;
  readonly readers: number;
  /** For tests: instead of `CALL_MS` and `COMMIT_MS`. */
  readonly limits?: { readonly callMs: number; readonly commitMs: number };
  /** Default: `THREAD_IDLE_MS`. */
  readonly idleMs?: number;
  /** Called when a database file turns out to be damaged. */
  readonly onDamage: (error: StorageError) => void;
}

export class CaptureIndex implements CaptureReader {
  readonly #writer: WorkerCalls<CatalogWrites>;
  readonly #readers: readonly WorkerCalls<CatalogReads>[];
  readonly #onDamage: (error: StorageError) => void;
  /** The first damage detected. */
  #damage: StorageError | undefined;
  readonly #commits = new GroupCommit((commits) =>
    this.#write((limit) => this.#checked(this.#writer).call("commitAll", commits, limit)),
  );
  readonly #lookups = new RecentLookups();
  readonly #limits: NonNullable<CaptureIndexOptions["limits"]>;
  readonly #file: string;
  #inode: bigint | undefined;
  #held: Disposable | undefined;
  /** When a lookup last found a free reader. */
  #freeAtMs = 0;

  constructor({ files, readers, limits, idleMs = THREAD_IDLE_MS, onDamage }: CaptureIndexOptions) {
    this.#file = files.database;
    this.#writer = new WorkerCalls({
      url: new URL("./writer.worker.ts", import.meta.url),
      name: "catalog writer",
      workerData: files,
      idleMs,
    });
    this.#readers = Array.from(
      { length: readers },
      () =>
        new WorkerCalls<CatalogReads>({
          url: new URL("./reader.worker.ts", import.meta.url),
          name: "catalog reader",
          workerData: files,
          idleMs,
        }),
    );
    this.#limits = limits ?? { callMs: CALL_MS, commitMs: COMMIT_MS };
    this.#onDamage = onDamage;
  }

  /** Creates or opens the files. @throws {StorageError} `INDEX_DAMAGED`, `DISK_FULL`, `DISK_READ_ONLY` */
  async open(signal: AbortSignal): Promise<void> {
    await this.#writer.call("open", undefined as never, signal);
    this.#held ??= holdOpen(this.#file);
    this.#inode = statSync(this.#file, { bigint: true }).ino;
  }

  /** A new thread would open whatever has the catalog's name, and a writer would record the whole journal as applied. */
  #checked<T extends { readonly isRunning: boolean }>(thread: T): T {
    if (this.#inode === undefined || thread.isRunning) return thread;
    const found = statSync(this.#file, { bigint: true, throwIfNoEntry: false });
    if (found?.ino === this.#inode && found.size > 0) return thread;
    this.#damage ??= new StorageError("INDEX_DAMAGED", { file: this.#file, reason: "it was deleted or replaced" });
    this.#onDamage(this.#damage);
    throw this.#damage;
  }

  /** Durable when it returns. @throws {StorageError} `INDEX_SLOW` and those of the volume; nothing is committed */
  async commit(commit: Commit): Promise<Committed> {
    if (commit.journalEnd !== undefined) return (await this.restore([commit]))[0] as Committed;
    return this.#withReserveForTrash([commit], () => this.#commits.commit(commit));
  }

  /** Adds files whose lines are in the journal, each with its `journalEnd`: all or none. @throws as `commit` */
  restore(commits: readonly Commit[]): Promise<readonly Committed[]> {
    return this.#withReserveForTrash(commits, () =>
      this.#write((limit) => this.#checked(this.#writer).call("restore", commits, limit)),
    );
  }

  /** An entry in the trash is the first step of a withdrawal. */
  #withReserveForTrash<T>(commits: readonly Commit[], write: () => Promise<T>): Promise<T> {
    return commits.every(({ entry }) => !isIndexed(entry.collection)) ? withReserve(this.#file, write) : write();
  }

  /**
   * Durable when it returns.
   *
   * @returns the sequence of the withdrawal; `undefined` when the collection does not hold the file
   * @throws {StorageError} `INDEX_SLOW` and those of the volume; nothing is withdrawn
   */
  async withdraw(withdraw: Withdraw): Promise<number | undefined> {
    return this.#writeEvenIfFull((limit) => this.#checked(this.#writer).call("withdraw", withdraw, limit));
  }

  /** Durable when it returns. @throws {StorageError} `INDEX_SLOW` and those of the volume; nothing is stored */
  async edit(edits: WriteEdits): Promise<void> {
    await this.#writeEvenIfFull((limit) => this.#checked(this.#writer).call("edit", edits, limit));
  }

  /** See `CatalogWrites`. @throws as `commit` */
  replaceReading(reading: NewReading): Promise<number | undefined> {
    return this.#write((limit) => this.#checked(this.#writer).call("replaceReading", reading, limit));
  }

  /** See `CatalogWrites`. @throws as `commit` */
  attach(files: readonly FileAttachments[]): Promise<void> {
    return this.#write((limit) => this.#checked(this.#writer).call("attach", files, limit));
  }

  /** See `CatalogWrites`. @throws as `commit` */
  countBlocks(): Promise<boolean> {
    return this.#write((limit) => this.#checked(this.#writer).call("countBlocks", undefined as never, limit));
  }

  /** @throws as `edit` */
  identify(found: FoundIds): Promise<void> {
    return this.#writeEvenIfFull((limit) => this.#checked(this.#writer).call("identify", found, limit));
  }

  /** See `CatalogWrites`. @throws as `edit` */
  restate(restatement: Restatement): Promise<ReturnType<CatalogWrites["restate"]>> {
    return this.#writeEvenIfFull((limit) => this.#checked(this.#writer).call("restate", restatement, limit));
  }

  /** For what may restrict or delete. New files never get the reserve. */
  #writeEvenIfFull<T>(call: (limit: AbortSignal) => Promise<T>): Promise<T> {
    return withReserve(this.#file, () => this.#write(call));
  }

  async #write<T>(call: (limit: AbortSignal) => Promise<T>): Promise<T> {
    const { commitMs } = this.#limits;
    using timeout = timeoutWithoutPauses(commitMs);
    const limit = timeout.signal;
    using _write = this.#lookups.beginWrite();
    try {
      return await this.#detectDamage(call(limit));
    } catch (error) {
      // After this error the caller deletes the file. The thread is terminated so that it cannot commit the file's row
      // later.
      if (limit.aborted) await this.#writer.abandon();
      throw error === limit.reason ? new StorageError("INDEX_SLOW", { afterMs: commitMs }, { cause: error }) : error;
    }
  }

  /** See `CatalogWrites`. It changes no result of a lookup, and never gets the reserve. */
  async extendTakedownIndex(signal: AbortSignal): Promise<boolean> {
    return this.#detectDamage(this.#checked(this.#writer).call("extendTakedownIndex", undefined as never, signal));
  }

  async unread(limit: number, signal: AbortSignal) {
    return this.#detectDamage(this.#checked(this.#writer).call("unread", limit, signal));
  }

  async skip(journalEnd: number, signal: AbortSignal): Promise<void> {
    await this.#detectDamage(this.#checked(this.#writer).call("skip", journalEnd, signal));
  }

  /** Durable when it returns. @throws {StorageError} those of the volume; nothing is appended */
  async follow(lines: JournalLines): Promise<void> {
    await this.#writeEvenIfFull((limit) => this.#checked(this.#writer).call("follow", lines, limit));
  }

  /**
   * @param signal - omit it if the result is needed even after the client has disconnected
   * @throws {StorageError} `INDEX_SLOW` and those of the volume; the signal's reason
   */
  async read<N extends keyof CatalogReads>(
    name: N,
    input: Parameters<CatalogReads[N]>[0],
    signal?: AbortSignal,
  ): Promise<ReturnType<CatalogReads[N]>> {
    const free = this.#checked(this.#leastBusyReader());
    // Avoids `AbortSignal.any` and `AbortSignal.timeout`: collecting their garbage takes longer than the lookup's SQL.
    const limited = new AbortController();
    const abort = (): void => limited.abort(signal?.reason);
    signal?.addEventListener("abort", abort, { once: true });
    const { callMs } = this.#limits;
    const timer = setTimeout(() => limited.abort(new StorageError("INDEX_SLOW", { afterMs: callMs })), callMs);
    try {
      signal?.throwIfAborted();
      return (await this.#detectDamage(free.call(name, input as never, limited.signal))) as ReturnType<CatalogReads[N]>;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  #leastBusyReader(): WorkerCalls<CatalogReads> {
    const nowMs = performance.now();
    const mayStart = nowMs > this.#freeAtMs + READER_START_MS;
    const reader = this.#readers.reduce((best, next) =>
      next.pending < best.pending && (mayStart || next.isRunning) ? next : best,
    );
    if (reader.pending === 0) this.#freeAtMs = nowMs;
    return reader;
  }

  scan(collection: string, range: CaptureRange, signal: AbortSignal): AsyncGenerator<readonly StoredCapture[], void> {
    const batch = (input: ScanInput) => this.#lookups.scan(input, (asked) => this.read("scan", asked, signal));
    return scanRange({ batch, read: this.read.bind(this) }, { collection, range }, signal);
  }

  async close(): Promise<void> {
    this.#inode = undefined;
    this.#lookups.clear();
    await Promise.all(this.#readers.map((reader) => reader.close()));
    await this.#writer.close();
    this.#held?.[Symbol.dispose]();
  }

  /** @throws {StorageError} `INDEX_DAMAGED`, when damage was found before */
  checkUndamaged(): void {
    if (this.#damage !== undefined) throw this.#damage;
  }

  async #detectDamage<T>(result: Promise<T>): Promise<T> {
    try {
      return await result;
    } catch (error) {
      if (isDamage(error)) {
        this.#damage ??= error;
        this.#onDamage(error);
      }
      throw error;
    }
  }
}

function isDamage(error: unknown): error is StorageError<"INDEX_DAMAGED"> {
  return error instanceof StorageError && error.code === "INDEX_DAMAGED";
}
