/**
 * Runs the indexing thread and reports its progress. A thread that dies is restarted after a pause; the database has
 * the position and the number of attempts. The thread sends a heartbeat every few seconds and is terminated if it
 * hangs. A thread without work is suspended: it exits, and the next command starts another.
 */
import { Worker } from "node:worker_threads";
import { holdOpen } from "../../archive/storage/database.ts";
import type { AdminOpenSearch, OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { NO_FENCE, type WriteFence } from "../../platform/lifecycle/write-fence.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { watchWork } from "../../platform/threads/work-limits.ts";
import type { BacklogState } from "./backlog-state.ts";
import { FullTextError } from "./errors.ts";
import type { SetAside } from "./index-writer.ts";
import { isDatabaseError } from "./schema.ts";
import { withSetAside } from "./set-aside-list.ts";

export interface IndexerOptions {
  /** The database file. */
  readonly file: string;
  /** URL of the module that exports `openIndexSource`. */
  readonly sourceModule: string;
  readonly sourceOptions: unknown;
  /** Interval for polling for new blobs without a notification, milliseconds. */
  readonly pollMs: number;
  /** The thread is suspended after this time without commands, and then no longer polls. Absent: never. */
  readonly idleMs?: number;
  /** Version of the program. Blobs that another version set aside are tried again. */
  readonly program: string;
  /** A thread that uses this much processor time without a heartbeat counts as hung, milliseconds. */
  readonly stallMs: number;
  /** Heap limit of the thread, MiB. A thread that exceeds it exits; the node keeps running. */
  readonly heapMb: number;
  /** Collections whose full text is switched off, at first. */
  readonly withoutText?: readonly string[];
  /** Sends the texts to OpenSearch. The database then only records which pages and captures are there. */
  readonly exportTo?: ExportOptions;
}

export interface ExportOptions {
  readonly config: OpenSearchConfig;
  /** Node id of the archive. Indexes of other archives are never changed. */
  readonly owner: string;
  /** Epoch of the catalog. Under another epoch, the same sequence numbers mean other files. */
  readonly epoch: string;
  /** Whether an embedded index serves searches while the copy is incomplete. */
  readonly hasEmbeddedIndex: boolean;
  /** A handover has verified the index of this generation, and searches use it. */
  readonly servingGeneration?: string | undefined;
}

export type ExportState = Pick<AdminOpenSearch, "phase" | "fault"> & {
  /** Files up to this sequence number are searchable in OpenSearch. It goes back to 0 when the index is created again. */
  readonly sequence: number;
};

/** What a thread is started with. */
export interface IndexerThreadData extends IndexerOptions {
  /** One 32-bit number that the thread's loop changes every {@link heartbeatMs}. It is negative during a rewrite. */
  readonly beat: SharedArrayBuffer;
  /** Why the previous thread of this process exited, unless it was stopped on purpose. */
  readonly lastEnd: string | undefined;
  /** Whether the database caused that exit. Then it does not count as an attempt at the blob that was being indexed. */
  readonly isAttemptDiscounted: boolean;
}

/** Longest heartbeat interval. Each heartbeat wakes an idle node twice: the thread writes it, the watchdog reads it. */
const MAX_HEARTBEAT_MS = 10_000;

/** Heartbeat interval for a thread that may be blocked for `stallMs`. */
export function heartbeatMs(stallMs: number): number {
  return Math.min(MAX_HEARTBEAT_MS, stallMs / 4);
}

/** Startup timeout of a thread: on a busy machine, loading the program takes seconds even for an empty archive. */
const START_MS = 60_000;

export type IndexerEvent =
  /** All files up to `sequence` are done. `isPurging`: the words of later withdrawals are not removed yet. */
  | { readonly kind: "ready"; readonly sequence: number; readonly withdrawn: number; readonly isPurging?: boolean }
  /** This and the next event say nothing about earlier files. */
  | { readonly kind: "indexed"; readonly sequence: number; readonly hash: string; readonly captures: number }
  | { readonly kind: "failed"; readonly sequence: number; readonly hash: string; readonly reason: string }
  /** Number of files to read again because an earlier version extracted their text. 0 when done. */
  | { readonly kind: "renewing"; readonly files: number }
  /** What is left of that number after each file. At least 1 until the renewal ends. */
  | { readonly kind: "renewed"; readonly files: number }
  /** A document has no text that can be read: it is found by the words of its URL only. */
  | { readonly kind: "unread"; readonly hash: string; readonly url: string; readonly reason: string }
  /** An extra thread has ended early, or could not start. The others do its work. */
  | { readonly kind: "slowed"; readonly reason: string }
  /** The text of this blob, and of all blobs withdrawn before, is removed. */
  | { readonly kind: "withdrawn"; readonly sequence: number; readonly blob: number }
  /** The database's files have no bytes of the text of the blobs that were withdrawn up to `sequence`. */
  | { readonly kind: "scrubbed"; readonly sequence: number }
  /** Nor have they fragments of it. */
  | { readonly kind: "rewritten"; readonly sequence: number }
  /** All blobs that are set aside, newest first. */
  | { readonly kind: "set-aside"; readonly blobs: readonly SetAside[] }
  /** A change of that list. Only the thread sends it: observers get the whole list. */
  | { readonly kind: "one-set-aside"; readonly blob: SetAside }
  /** The files that wait. All up to `sequence` are done, or in collections whose full text is off. Precedes `ready`. */
  | ({ readonly kind: "backlog"; readonly sequence: number } & BacklogState)
  | { readonly kind: "export"; readonly state: ExportState };

/** The thread has nothing to do, now or later, after it has received this many commands. */
export interface IdleReport {
  readonly kind: "idle";
  readonly commands: number;
}

/** The thread asks before each request to a shared index, and waits for the command `writable`. */
export interface WriteRequest {
  readonly kind: "may-write";
}

export interface IndexerObserver {
  readonly fence?: WriteFence | undefined;
  readonly onEvent: (event: IndexerEvent) => void;
  readonly onRestart: (error: Error) => void;
}

/**
 * Commands to the thread. `rebuild` sets the database aside and ends the thread; the next one starts an empty database.
 */
export type IndexerCommand =
  | { readonly kind: "wake" }
  | { readonly kind: "writable" }
  | { readonly kind: "without-text"; readonly collections: readonly string[] }
  | { readonly kind: "rewrite"; readonly withdrawal: number }
  | { readonly kind: "stop" }
  | { readonly kind: "rebuild"; readonly inode: string };

/** Delay between thread restarts. It is reset when a blob is indexed. */
export const RESTART = { firstMs: 1_000, maxMs: 60_000 } as const;

function reasonOf(error: Error): string {
  return error instanceof FullTextError && error.code === "WORKER_LOST" ? error.details.reason : error.message;
}

export class Indexer {
  #options: IndexerOptions;
  readonly #observer: IndexerObserver;
  #worker: Worker | undefined;
  #restart: NodeJS.Timeout | undefined;
  #stopping = false;
  #failures = 0;
  #lastEnd: Error | undefined;
  #ready = Promise.withResolvers<void>();
  /** Commands sent to the current thread. */
  #sent = 0;
  /** Set while the thread is suspended: the commands for the next one. */
  #deferred: IndexerCommand[] | undefined;
  /** Keeps the database open from a suspension until the next thread has opened it. */
  #held: Disposable | undefined;
  #setAside: readonly SetAside[] = [];
  #beat = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

  constructor(options: IndexerOptions, observer: IndexerObserver) {
    this.#options = options;
    this.#observer = observer;
  }

  /** Starts the thread; resolves once the database is open, so that readers can open it too. */
  async start(signal: AbortSignal): Promise<void> {
    this.#spawn();
    await unlessAborted(this.#ready.promise, signal);
  }

  /** The thread does nothing else meanwhile, which takes minutes in a large index. */
  get isRewriting(): boolean {
    return this.#worker !== undefined && Atomics.load(this.#beat, 0) < 0;
  }

  /** Signals that a blob was committed. */
  wake(): void {
    this.#send({ kind: "wake" });
  }

  /** Has the database rewritten, unless that was done after this withdrawal. */
  rewrite(withdrawal: number): void {
    this.#send({ kind: "rewrite", withdrawal });
  }

  /** Replaces the list of collections whose full text is switched off. */
  switchOff(collections: readonly string[]): void {
    this.#options = { ...this.#options, withoutText: collections };
    this.#send({ kind: "without-text", collections });
  }

  /** Starts the next thread without its pause, because the cause of the last failure may be gone. */
  resume(): void {
    if (this.#restart === undefined || this.#worker !== undefined || this.#stopping) return;
    clearTimeout(this.#restart);
    this.#spawn();
  }

  /**
   * Reports that the database is damaged: it is set aside and rebuilt from the blobs.
   *
   * @param inode - of the damaged file; ignored if it was already replaced
   */
  rebuild(inode: string): void {
    this.#send({ kind: "rebuild", inode });
  }

  /** Stops after the current batch; the next start resumes there. */
  async stop(): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#restart);
    const worker = this.#worker;
    this.#send({ kind: "stop" });
    if (worker !== undefined) await new Promise((resolve) => worker.once("exit", resolve));
    this.#release();
  }

  #send(command: IndexerCommand): void {
    if (this.#deferred === undefined) {
      this.#sent += 1;
      this.#worker?.postMessage(command);
    } else {
      this.#deferred.push(command);
      this.#endSuspension();
    }
  }

  #suspend({ commands }: IdleReport): void {
    if (commands !== this.#sent) return;
    try {
      this.#held = holdOpen(this.#options.file);
    } catch {
      // The thread stays, and keeps the database open itself.
      return;
    }
    this.#send({ kind: "stop" });
    this.#deferred = [];
  }

  #endSuspension(): void {
    const commands = this.#deferred ?? [];
    if (commands.length === 0 || this.#worker !== undefined || this.#stopping) return;
    this.#deferred = undefined;
    this.#lastEnd = undefined;
    this.#spawn();
    for (const command of commands) this.#send(command);
  }

  #release(): void {
    this.#held?.[Symbol.dispose]();
    this.#held = undefined;
  }

  #spawn(): void {
    this.#restart = undefined;
    this.#sent = 0;
    const beat = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
    const worker = new Worker(new URL("./indexer.worker.ts", import.meta.url), {
      workerData: this.#threadData(beat),
      resourceLimits: { maxOldGenerationSizeMb: this.#options.heapMb },
    });
    this.#worker = worker;
    this.#beat = new Int32Array(beat);
    let failure: Error | undefined;
    const watch = this.#watch(worker, this.#beat, (error) => {
      failure ??= error;
    });
    worker.on("message", (event: IndexerEvent | IdleReport | WriteRequest) => {
      if (event.kind === "idle") return this.#suspend(event);
      if (event.kind === "may-write") return this.#permitWrite(worker);
      if (event.kind === "ready") {
        this.#release();
        this.#ready.resolve();
      }
      if (event.kind === "indexed" || event.kind === "failed") this.#failures = 0;
      this.#observer.onEvent(this.#completed(event));
    });
    worker.on("error", (error: Error) => {
      failure ??= error;
    });
    worker.on("exit", (code) => {
      watch[Symbol.dispose]();
      this.#worker = undefined;
      if (this.#deferred !== undefined) this.#endSuspension();
      else this.#onExit(failure ?? new FullTextError("WORKER_LOST", { reason: `exit ${code}` }));
    });
  }

  #permitWrite(worker: Worker): void {
    (this.#observer.fence ?? NO_FENCE).whenWritable().then(
      () => worker.postMessage({ kind: "writable" } satisfies IndexerCommand),
      // The node is stopping, which also ends the thread's wait.
      () => undefined,
    );
  }

  #completed(event: IndexerEvent): IndexerEvent {
    if (event.kind === "set-aside") this.#setAside = event.blobs;
    if (event.kind !== "one-set-aside") return event;
    this.#setAside = withSetAside(this.#setAside, event.blob);
    return { kind: "set-aside", blobs: this.#setAside };
  }

  #threadData(beat: SharedArrayBuffer): IndexerThreadData {
    const end = this.#lastEnd;
    const isAttemptDiscounted = isDatabaseError(end) || (end instanceof FullTextError && end.code === "INDEX_DAMAGED");
    return { ...this.#options, beat, lastEnd: end && reasonOf(end), isAttemptDiscounted };
  }

  /** Terminates a thread whose event loop is blocked by its own work, and not by a slow disk or a pause. */
  #watch(worker: Worker, beat: Int32Array, onHang: (error: Error) => void): Disposable {
    const { stallMs } = this.#options;
    let last = Atomics.load(beat, 0);
    let silence: Disposable | undefined;
    const timer = setInterval(() => {
      const now = Atomics.load(beat, 0);
      if (now !== last || now < 0) {
        last = now;
        silence?.[Symbol.dispose]();
        silence = undefined;
        return;
      }
      const limitMs = now === 0 ? Math.max(stallMs, START_MS) : stallMs;
      silence ??= watchWork({ worker, name: "indexer" }, { cpuMs: limitMs, waitMs: limitMs }, () => {
        onHang(new FullTextError("WORKER_LOST", { reason: `unresponsive for ${Math.round(limitMs / 1_000)} s` }));
        void worker.terminate();
      });
    }, heartbeatMs(stallMs)).unref();
    return {
      [Symbol.dispose]: () => {
        clearInterval(timer);
        silence?.[Symbol.dispose]();
      },
    };
  }

  #onExit(error: Error): void {
    this.#lastEnd = error;
    if (this.#stopping) return;
    this.#observer.onRestart(error);
    this.#failures += 1;
    this.#restart = setTimeout(() => this.#spawn(), backoffMs(RESTART, this.#failures));
  }
}
