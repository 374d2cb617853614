/** Worker threads. Each runs the function `main` of its module on the real thread. */
import { EventEmitter } from "node:events";
import threads, { type WorkerOptions } from "node:worker_threads";
import type { ParentPort, ThreadMain } from "../../../../node/src/platform/threads/this-thread.ts";
import { currentThread, simulation } from "../core/simulation.ts";
import { Thread } from "../core/thread.ts";
import { notSimulated, replace } from "./replace.ts";

class Worker extends EventEmitter {
  readonly performance = { eventLoopUtilization: () => ({ idle: 0 }) };
  readonly #parent = currentThread();
  readonly #thread: Thread;
  readonly #toParent = simulation().loop.channel("message", this.#parent);
  readonly #toWorker: (task: () => void) => void;
  readonly #exited = Promise.withResolvers<number>();
  readonly #disown = this.#parent.own(() => this.#thread.end());
  /** Messages wait until the worker listens. */
  readonly #unread: unknown[] = [];
  #listener: ((message: never) => void) | undefined;

  constructor(url: URL, { workerData, trackUnmanagedFds = true }: WorkerOptions = {}) {
    super();
    const { process, env, environmentData } = this.#parent;
    const thread = new Thread(`${process.pid} ${String(url).split("/").slice(-2).join("/")}`, process, { ...env });
    const port = this.#createPort();
    this.#thread = thread;
    this.#toWorker = simulation().loop.channel("message", thread);
    thread.identity = { port };
    thread.environmentData = new Map(environmentData);
    if (!trackUnmanagedFds) thread.fileOwner = process.mainThread;
    thread.onIdle = () => this.#exit(0);
    thread.onError = (error) => {
      this.#toParent(() => this.emit("error", error));
      this.#exit(1);
    };
    const data = structuredClone(workerData) as never;
    const run = async (): Promise<void> => {
      const { main } = (await import(String(url))) as { readonly main?: ThreadMain };
      if (main === undefined) throw notSimulated(`a worker that does not export main (${String(url)})`);
      await main(data, port);
    };
    simulation().loop.soon("thread", thread, () => void run().catch(thread.onError));
    this.ref();
  }

  postMessage(message: unknown): void {
    this.#deliver(structuredClone(message));
  }

  terminate(): Promise<number> {
    this.#exit(1);
    return this.#exited.promise;
  }

  ref(): void {
    this.#parent.setReferenced(this, !this.#thread.hasEnded);
  }

  unref(): void {
    this.#parent.setReferenced(this, false);
  }

  async cpuUsage(): Promise<NodeJS.CpuUsage> {
    return { user: 0, system: 0 };
  }

  async getHeapStatistics(): Promise<object> {
    return { total_heap_size: 0, external_memory: 0 };
  }

  #deliver(message: unknown): void {
    if (this.#listener === undefined) this.#unread.push(message);
    else this.#toWorker(() => this.#listener?.(message as never));
  }

  #createPort(): ParentPort {
    return {
      postMessage: (message) => {
        const copy = structuredClone(message);
        this.#toParent(() => this.emit("message", copy));
      },
      on: (_event, listener) => {
        this.#listener = listener;
        this.#thread.setReferenced(this, true);
        for (const message of this.#unread.splice(0)) this.#deliver(message);
      },
      close: () => {
        this.#listener = undefined;
        this.#thread.setReferenced(this, false);
      },
    };
  }

  #exit(code: number): void {
    if (this.#thread.hasEnded) return;
    this.#thread.end();
    this.#listener = undefined;
    this.#disown();
    this.unref();
    this.#toParent(() => {
      this.emit("exit", code);
      this.#exited.resolve(code);
    });
  }
}

export function simulateWorkers(): void {
  replace(threads, {
    Worker,
    getEnvironmentData: (key: unknown) => currentThread().environmentData.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => currentThread().environmentData.set(key, value),
  });
}
