/**
 * A pool of threads behind one queue, for calls that may take long. SQLite and loops over untrusted data cannot be
 * interrupted from outside their thread, so a call that exceeds its limit terminates its thread, which is then
 * replaced. Threads start on demand; a node that gets no calls has none.
 */
import { unlessAborted } from "../lifecycle/unless-aborted.ts";
import { ThreadError } from "./errors.ts";
import { perThread } from "./this-thread.ts";
import type { WorkLimits } from "./work-limits.ts";
import { type Signatures, WorkerCalls, type WorkerOptions } from "./worker-calls.ts";

export interface ThreadPoolOptions extends WorkerOptions {
  readonly threads: number;
  /** Calls that may wait for a thread; more are refused. */
  readonly queue: number;
}

interface Waiter<S extends Signatures> {
  readonly begin: (thread: WorkerCalls<S>) => void;
  readonly refuse: (error: Error) => void;
}

const queued = perThread(() => ({ calls: 0 }));

/** Whether a call is waiting for a thread of any pool. */
export function hasQueuedCalls(): boolean {
  return queued().calls > 0;
}

export class ThreadPool<S extends Signatures> {
  readonly #options: ThreadPoolOptions;
  readonly #threads = new Set<WorkerCalls<S>>();
  readonly #unstarted: WorkerCalls<S>[] = [];
  #starting = 0;
  readonly #idle: WorkerCalls<S>[] = [];
  readonly #waiting = new Set<Waiter<S>>();
  #closed = false;

  constructor(options: ThreadPoolOptions) {
    this.#options = options;
    for (let count = 0; count < options.threads; count += 1) this.#add();
  }

  /**
   * For a caller that waits, and stores nothing about a failure: the limit is elapsed time.
   * If the signal aborts, a queued call is dropped; a running call continues until it finishes or reaches its limit.
   *
   * @throws {CodedError} what the thread reported; {ThreadError} `TOO_LONG`, `OVERLOADED` and those of a thread; the
   * signal's reason
   */
  async run<N extends keyof S & string>(
    name: N,
    input: Parameters<S[N]>[0],
    { signal, limitMs }: { readonly signal: AbortSignal; readonly limitMs: number },
  ): Promise<Awaited<ReturnType<S[N]>>> {
    signal.throwIfAborted();
    if (this.#closed) throw this.#closedError();
    const thread = await this.#acquire(signal);
    return unlessAborted(this.#limited(thread, name, input, limitMs), signal);
  }

  /**
   * Like `run`, for a result that is stored or cached.
   *
   * @param options.stop - unlike `signal`, it also terminates the thread of a running call
   * @throws {ThreadError} `TOO_MUCH_WORK` and `STALLED` instead of `TOO_LONG`
   */
  async runWithin<N extends keyof S & string>(
    name: N,
    input: Parameters<S[N]>[0],
    limits: WorkLimits,
    { signal, stop }: { readonly signal?: AbortSignal; readonly stop?: AbortSignal | undefined } = {},
  ): Promise<Awaited<ReturnType<S[N]>>> {
    if (this.#closed) throw this.#closedError();
    const waiting = signal ?? stop ?? new AbortController().signal;
    waiting.throwIfAborted();
    const thread = await this.#acquire(waiting);
    const result = thread.callWithin(name, input, limits, stop).finally(() => this.#release(thread));
    return signal === undefined ? result : unlessAborted(result, signal);
  }

  /** Rejects queued calls, waits for running ones, then stops the threads. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const waiter of this.#waiting) waiter.refuse(this.#closedError());
    this.#waiting.clear();
    await Promise.all([...this.#threads].map((thread) => thread.close()));
  }

  async #acquire(signal: AbortSignal): Promise<WorkerCalls<S>> {
    const waiting = this.#waiting.size;
    if (waiting >= this.#options.queue) throw new ThreadError("OVERLOADED", { worker: this.#options.name, waiting });
    const { promise, resolve, reject } = Promise.withResolvers<WorkerCalls<S>>();
    const waiter: Waiter<S> = { begin: resolve, refuse: reject };
    this.#waiting.add(waiter);
    this.#dispatch();
    queued().calls += 1;
    try {
      return await unlessAborted(promise, signal);
    } catch (error) {
      // The call may have been assigned a thread just as it was aborted.
      if (!this.#waiting.delete(waiter)) {
        promise.then(
          (thread) => this.#release(thread),
          () => {},
        );
      }
      throw error;
    } finally {
      queued().calls -= 1;
    }
  }

  async #limited<N extends keyof S & string>(
    thread: WorkerCalls<S>,
    name: N,
    input: Parameters<S[N]>[0],
    limitMs: number,
  ): Promise<Awaited<ReturnType<S[N]>>> {
    const limit = new AbortController();
    const timer = setTimeout(() => {
      limit.abort(new ThreadError("TOO_LONG", { worker: this.#options.name, afterMs: limitMs }));
    }, limitMs);
    try {
      return await thread.call(name, input, limit.signal);
    } finally {
      clearTimeout(timer);
      if (limit.signal.aborted) await this.#replace(thread);
      else this.#release(thread);
    }
  }

  /** Resolves when the thread has exited. Until then, it may still be writing. */
  async #replace(thread: WorkerCalls<S>): Promise<void> {
    this.#threads.delete(thread);
    if (!this.#closed) this.#add();
    this.#dispatch();
    await thread.abandon();
  }

  #add(): void {
    const thread = new WorkerCalls<S>(this.#options);
    this.#threads.add(thread);
    this.#unstarted.push(thread);
  }

  #release(thread: WorkerCalls<S>): void {
    this.#idle.push(thread);
    this.#dispatch();
  }

  /** The thread that was used last, so that the others reach `idleMs` under a light load. */
  #takeIdle(): WorkerCalls<S> | undefined {
    for (;;) {
      const thread = this.#idle.pop();
      if (thread === undefined || thread.isRunning) return thread;
      this.#unstarted.push(thread);
    }
  }

  #dispatch(): void {
    for (const waiter of this.#waiting) {
      const thread = this.#takeIdle();
      if (thread === undefined) break;
      this.#waiting.delete(waiter);
      waiter.begin(thread);
    }
    while (this.#starting < this.#waiting.size) {
      const thread = this.#unstarted.pop();
      if (thread === undefined) return;
      void this.#start(thread);
    }
  }

  /** If a thread does not start, only one call fails, and the next call tries to start it again. */
  async #start(thread: WorkerCalls<S>): Promise<void> {
    this.#starting += 1;
    try {
      await thread.start();
      this.#idle.push(thread);
    } catch (error) {
      this.#unstarted.push(thread);
      const [waiter] = this.#waiting;
      if (waiter !== undefined) this.#waiting.delete(waiter);
      waiter?.refuse(error as Error);
    }
    this.#starting -= 1;
    this.#dispatch();
  }

  #closedError(): ThreadError {
    return new ThreadError("CLOSED", { worker: this.#options.name });
  }
}
