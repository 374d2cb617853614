/** Follows the worker threads that this process starts from now on. */
import type { Worker } from "node:worker_threads";
import { waitUntil } from "../wait-until.ts";

export interface WatchedThreads extends Disposable {
  readonly started: () => number;
  /** Resolves when at least one has started, and none is running. */
  readonly allExited: () => Promise<unknown>;
}

export function watchThreads(): WatchedThreads {
  let started = 0;
  let exited = 0;
  const onWorker = (worker: Worker): void => {
    started += 1;
    worker.once("exit", () => {
      exited += 1;
    });
  };
  process.on("worker", onWorker);
  return {
    started: () => started,
    allExited: () => waitUntil("all threads to exit", () => started > 0 && exited === started, { deadlineMs: 60_000 }),
    [Symbol.dispose]: () => void process.off("worker", onWorker),
  };
}
