/**
 * The threads that make the system calls on folders. Unlike in a `ThreadPool`, a thread that takes too long cannot be
 * ended, so another one starts whenever calls have to wait. `FolderGate` limits their number.
 */
import { Worker } from "node:worker_threads";
import { ThreadError } from "../../../platform/threads/errors.ts";
import { type FolderCall, failureOf, type Outcome } from "./system-calls.ts";

/** Calls wait for a busy thread about as long as another would take to start. */
const START_AFTER_MS = 50;
const IDLE_MS = 30_000;

interface Job {
  readonly call: FolderCall;
  readonly began: () => void;
  readonly resolve: (outcome: Outcome) => void;
}

interface Thread {
  readonly worker: Worker;
  readonly idleTimer: NodeJS.Timeout;
  job: Job | undefined;
}

export class FolderThreads {
  readonly #queue: Job[] = [];
  /** Most recently used last, so that surplus threads end. */
  readonly #idle: Thread[] = [];
  #count = 0;
  #starting: Thread | undefined;
  #startTimer: NodeJS.Timeout | undefined;

  /** @param began - called when a thread takes the call */
  run(call: FolderCall, began: () => void): Promise<Outcome> {
    return new Promise((resolve) => {
      this.#queue.push({ call, began, resolve });
      this.#dispatch();
    });
  }

  #dispatch(): void {
    const [job] = this.#queue;
    const thread = job && this.#idle.pop();
    if (job !== undefined && thread !== undefined) {
      thread.job = this.#queue.shift();
      job.began();
      thread.worker.postMessage(job.call);
    }
    if (this.#queue.length === 0) {
      clearTimeout(this.#startTimer);
      this.#startTimer = undefined;
    } else if (this.#starting === undefined) {
      this.#startTimer ??= setTimeout(() => this.#start(), this.#count === 0 ? 0 : START_AFTER_MS);
    }
  }

  #start(): void {
    this.#startTimer = undefined;
    try {
      this.#starting = this.#newThread();
      this.#count += 1;
    } catch (error) {
      for (const job of this.#queue.splice(0)) job.resolve(failureOf(error));
    }
  }

  #newThread(): Thread {
    // A file stays open when the thread that opened it ends, because any thread may read it.
    const worker = new Worker(new URL("./folder.worker.ts", import.meta.url), { trackUnmanagedFds: false });
    const idleTimer = setTimeout(() => this.#removeIdle(thread) && void worker.terminate(), IDLE_MS).unref();
    const thread: Thread = { worker, idleTimer, job: undefined };
    let reason = "ended";
    worker.on("message", (outcome: Outcome) => this.#onFree(thread, outcome));
    worker.on("error", (error: Error) => {
      reason = error.message;
    });
    worker.on("exit", () => this.#onExit(thread, reason));
    worker.unref();
    return thread;
  }

  #onFree(thread: Thread, outcome: Outcome): void {
    if (this.#starting === thread) this.#starting = undefined;
    thread.job?.resolve(outcome);
    thread.job = undefined;
    thread.idleTimer.refresh();
    this.#idle.push(thread);
    this.#dispatch();
  }

  #onExit(thread: Thread, reason: string): void {
    const failure = failureOf(new ThreadError("WORKER_LOST", { worker: "folder reader", reason }));
    this.#count -= 1;
    this.#removeIdle(thread);
    thread.job?.resolve(failure);
    if (this.#starting !== thread) return;
    this.#starting = undefined;
    for (const job of this.#queue.splice(0)) job.resolve(failure);
  }

  /** @returns false if it is busy */
  #removeIdle(thread: Thread): boolean {
    const at = this.#idle.indexOf(thread);
    if (at >= 0) this.#idle.splice(at, 1);
    return at >= 0;
  }
}
