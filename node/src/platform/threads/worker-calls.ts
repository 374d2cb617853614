/**
 * Calls a worker thread, one call at a time. Use it for everything that is synchronous or may crash, such as SQLite and
 * parsing untrusted files. The first call starts the thread. When the thread dies, its calls fail, and the next call
 * starts a new one. Coded errors keep their type and code.
 */
import { type ResourceLimits, Worker } from "node:worker_threads";
import { CodedError, codedErrorOf, messageOf } from "../../contract/coded-error.ts";
import { anySignal } from "../lifecycle/any-signal.ts";
import { releaseMemoryWhenIdle } from "../lifecycle/idle-memory.ts";
import { unlessAborted } from "../lifecycle/unless-aborted.ts";
import { ThreadError } from "./errors.ts";
import { type ParentPort, thisThread } from "./this-thread.ts";
import { type WorkLimits, watchWork } from "./work-limits.ts";

export interface WorkerOptions {
  readonly url: URL;
  /** Used in error messages. */
  readonly name: string;
  readonly workerData: unknown;
  readonly resourceLimits?: ResourceLimits;
  /**
   * The thread is terminated after this time without calls, and the next call starts another. Only for threads that keep
   * nothing between calls but caches.
   */
  readonly idleMs?: number | undefined;
  /** Whether an idle thread stays, because another would take too long to start. Asked when `idleMs` has passed. */
  readonly isKept?: () => boolean;
  /** What the thread may call in turn, with the function that `handleCalls` returns. */
  readonly serves?: Signatures;
}

/**
 * The usual `idleMs`. A thread takes 10 MB or more, and about 50 ms to start. Work that runs once a minute should not
 * restart it each time.
 */
export const THREAD_IDLE_MS = 75_000;

/** Call signatures by name. Inputs and results must be plain data. */
export type Signatures = Record<string, (input: never) => unknown>;

interface CallMessage {
  readonly id: number;
  readonly call: string;
  readonly input: unknown;
}
interface Failure {
  readonly name: string;
  readonly code: string;
  readonly details: object;
  readonly message: string;
}
type ReplyMessage =
  /** Sent once, when the thread has loaded all it needs. */
  { readonly id: 0; readonly up: true } | Reply;
type Reply = { readonly id: number; readonly value: unknown } | { readonly id: number; readonly failure: Failure };

const CLOSE = "close";

export class WorkerCalls<S extends Signatures> {
  readonly #options: WorkerOptions;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #worker: Worker | undefined;
  #isUp = false;
  #up = Promise.withResolvers<void>();
  #nextId = 1;
  #closed = false;
  /** Unlike `#waiting`, it includes aborted calls, which the thread still works on. */
  #unanswered = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  /** Set while an idle thread exits. Its successor waits, so that the two never have the same files open. */
  #retiring: Promise<void> | undefined;

  constructor(options: WorkerOptions) {
    this.#options = options;
  }

  /** Calls that have not been answered. */
  get pending(): number {
    return this.#waiting.size;
  }

  /** Whether a call would be handled without starting a thread. */
  get isRunning(): boolean {
    return this.#worker !== undefined && this.#retiring === undefined;
  }

  /** Starts the thread if necessary; resolves when it is ready. @throws {ThreadError} `WORKER_UNSTARTED` */
  async start(): Promise<void> {
    if (this.#retiring !== undefined) await this.#retiring;
    this.#running();
    await this.#up.promise;
  }

  /** @throws {CodedError} what the thread reported; {ThreadError} when the thread is at fault; or the signal's reason */
  async call<N extends keyof S & string>(
    name: N,
    input: Parameters<S[N]>[0],
    signal: AbortSignal,
  ): Promise<Awaited<ReturnType<S[N]>>> {
    if (this.#retiring !== undefined) await unlessAborted(this.#retiring, signal);
    signal.throwIfAborted();
    const id = this.#nextId++;
    const waiting = Promise.withResolvers<unknown>();
    this.#waiting.set(id, waiting);
    try {
      const message: CallMessage = { id, call: name, input };
      this.#running().postMessage(message);
      this.#unanswered += 1;
      return (await unlessAborted(waiting.promise, signal)) as Awaited<ReturnType<S[N]>>;
    } finally {
      this.#waiting.delete(id);
    }
  }

  /**
   * For a thread that has no other calls. It is terminated if the call exceeds a limit, or the signal aborts.
   *
   * @throws {ThreadError} `TOO_MUCH_WORK`, `STALLED`; as `call`
   */
  async callWithin<N extends keyof S & string>(
    name: N,
    input: Parameters<S[N]>[0],
    limits: WorkLimits,
    signal?: AbortSignal,
  ): Promise<Awaited<ReturnType<S[N]>>> {
    await this.start();
    const limit = new AbortController();
    const ended = signal === undefined ? limit.signal : anySignal([signal, limit.signal]);
    const thread = { worker: this.#running(), name: this.#options.name };
    using _watch = watchWork(thread, limits, (error) => limit.abort(error));
    try {
      return await this.call(name, input, ended);
    } catch (error) {
      if (ended.aborted) await this.abandon();
      throw error;
    }
  }

  /** The thread's resource usage, available even while it is busy; `undefined` if it is not running. */
  async usage(): Promise<{ readonly cpuMs: number; readonly memoryBytes: number } | undefined> {
    const worker = this.#worker;
    if (worker === undefined) return undefined;
    try {
      const [cpu, heap] = await Promise.all([worker.cpuUsage(), worker.getHeapStatistics()]);
      return {
        cpuMs: (cpu.user + cpu.system) / 1_000,
        memoryBytes: heap.total_heap_size + heap.external_memory,
      };
    } catch {
      // The thread exited in the meantime.
      return undefined;
    }
  }

  /** Terminates the thread immediately; its calls fail with `WORKER_LOST`. */
  async abandon(): Promise<void> {
    await this.#worker?.terminate();
  }

  /** Waits for running calls, then stops the thread. */
  async close(): Promise<void> {
    this.#closed = true;
    const worker = this.#worker;
    if (worker === undefined) return;
    // Terminate it: it has no calls yet, and might never listen for the close message.
    if (!this.#isUp && this.pending === 0) return void (await worker.terminate());
    const ended = new Promise<void>((resolve) => worker.once("exit", () => resolve()));
    worker.postMessage(CLOSE);
    await ended;
  }

  #retireIfIdle(): void {
    if (this.#unanswered > 0 || this.#closed || this.#options.isKept?.() === true) return;
    this.#retiring = this.abandon().then(() => {
      this.#retiring = undefined;
    });
  }

  #running(): Worker {
    if (this.#closed) throw new ThreadError("CLOSED", { worker: this.#options.name });
    if (this.#worker !== undefined) return this.#worker;
    const { url, workerData, resourceLimits, idleMs } = this.#options;
    const worker = new Worker(url, { workerData, ...(resourceLimits === undefined ? {} : { resourceLimits }) });
    this.#worker = worker;
    const up = Promise.withResolvers<void>();
    // A failure to start is also reported by the first call, so it may be ignored here.
    up.promise.catch(() => {});
    this.#up = up;
    let cause: Omit<ThreadError<"WORKER_LOST">["details"], "worker"> = { reason: "ended" };
    this.#isUp = false;
    worker.on("message", (reply: ReplyMessage | CallMessage) => {
      if ("call" in reply) return void answer(reply, worker, () => this.#options.serves ?? {}, this.#options);
      if (!("up" in reply)) return this.#onReply(reply);
      this.#isUp = true;
      if (idleMs !== undefined) this.#idleTimer = setTimeout(() => this.#retireIfIdle(), idleMs).unref();
      up.resolve();
    });
    worker.on("error", ({ message, code }: NodeJS.ErrnoException) => {
      cause = { reason: message, ...(code === "ERR_WORKER_OUT_OF_MEMORY" && { isOutOfMemory: true }) };
    });
    worker.on("exit", () => {
      const code = this.#isUp ? "WORKER_LOST" : "WORKER_UNSTARTED";
      const lost = new ThreadError(code, { worker: this.#options.name, ...cause });
      up.reject(lost);
      this.#onExit(worker, lost);
    });
    return worker;
  }

  #onReply(reply: Reply): void {
    this.#unanswered -= 1;
    this.#idleTimer?.refresh();
    const waiting = this.#waiting.get(reply.id);
    if (waiting === undefined) return;
    if ("value" in reply) waiting.resolve(reply.value);
    else waiting.reject(codedErrorOf(reply.failure));
  }

  #onExit(worker: Worker, lost: ThreadError): void {
    if (this.#worker === worker) this.#worker = undefined;
    this.#unanswered = 0;
    clearTimeout(this.#idleTimer);
    for (const waiting of this.#waiting.values()) waiting.reject(lost);
  }
}

export interface CallHandlerOptions {
  readonly name: string;
  /** Converts a foreign error, such as SQLite's, to a coded error; `undefined` if there is no equivalent. */
  readonly errorOf?: (error: unknown) => CodedError | undefined;
  readonly close?: () => void;
}

/**
 * The worker's side: handles one call at a time, in order.
 *
 * @param handlers - called for each message, so that resources can be opened lazily
 * @returns a function that calls what the parent `serves`, at any time. It fails with `CLOSED` once the thread is closed
 */
export function handleCalls<S extends Signatures, Served extends Signatures = Signatures>(
  handlers: () => S,
  options: CallHandlerOptions,
): ParentCall<Served> {
  const { name, close } = options;
  const { port } = thisThread();
  if (port === null) throw new Error(`${name} runs as a worker thread`);
  port.postMessage({ id: 0, up: true });
  releaseMemoryWhenIdle();
  let last: Promise<void> = Promise.resolve();
  const waiting = new Map<number, (reply: Reply) => void>();
  let nextId = 1;
  let closed: ThreadError | undefined;
  port.on("message", (message: CallMessage | Reply | typeof CLOSE) => {
    // Replies are not queued, because the running call may be waiting for one.
    if (message !== CLOSE && !("call" in message)) {
      waiting.get(message.id)?.(message);
      return;
    }
    last = last.then(async () => {
      if (message !== CLOSE) return answer(message, port, handlers, options);
      closed = new ThreadError("CLOSED", { worker: name });
      for (const [id, resolve] of waiting) resolve({ id, failure: plain(closed) });
      close?.();
      port.close();
      return undefined;
    });
  });
  return async (call, input): Promise<never> => {
    if (closed !== undefined) throw closed;
    const id = nextId++;
    port.postMessage({ id, call, input } satisfies CallMessage);
    const reply = await new Promise<Reply>((resolve) => waiting.set(id, resolve));
    waiting.delete(id);
    if ("failure" in reply) throw codedErrorOf(reply.failure);
    return reply.value as never;
  };
}

type ParentCall<S extends Signatures> = <N extends keyof S & string>(
  name: N,
  input: Parameters<S[N]>[0],
) => Promise<Awaited<ReturnType<S[N]>>>;

async function answer(
  { id, call, input }: CallMessage,
  caller: Pick<ParentPort, "postMessage">,
  handlers: () => Signatures,
  { name, errorOf }: CallHandlerOptions,
): Promise<void> {
  try {
    caller.postMessage({ id, value: await handlers()[call]?.(input as never) });
  } catch (error) {
    const known = error instanceof CodedError ? error : errorOf?.(error);
    caller.postMessage({ id, failure: plain(known ?? unexpected(error, name)) });
  }
}

function plain({ name, code, details, message }: CodedError): Failure {
  return { name, code, details, message };
}

function unexpected(error: unknown, worker: string): CodedError {
  return new ThreadError("WORKER_FAILED", { worker, reason: messageOf(error) });
}
