/**
 * Limits the work of a thread where the result is stored. Elapsed time is no measure for that: the process may be
 * paused, the machine busy or the disk slow.
 */
import type { Worker } from "node:worker_threads";
import { ThreadError } from "./errors.ts";

export interface WorkLimits {
  /** Processor time. An input that exceeds it would do so again, so that result may be stored. */
  readonly cpuMs: number;
  /**
   * Time in which the thread has nothing to do, such as while it waits for a file server. Pauses of the process and
   * waits for a processor do not count. Exceeding it says nothing about the input, which must be tried again.
   */
  readonly waitMs: number;
}

const TICK_MS = 200;

/**
 * Watches a thread until the result is disposed of. Counting begins with the first tick, so short calls are not measured.
 *
 * @param onLimit - gets `TOO_MUCH_WORK` or `STALLED`, at most once
 */
export function watchWork(
  { worker, name }: { readonly worker: Worker; readonly name: string },
  { cpuMs, waitMs }: WorkLimits,
  onLimit: (error: ThreadError<"TOO_MUCH_WORK" | "STALLED">) => void,
): Disposable {
  let isOver = false;
  const stop = (): void => {
    isOver = true;
    clearInterval(timer);
  };
  const end: typeof onLimit = (error) => {
    if (!isOver) onLimit(error);
    stop();
  };

  let lastIdleMs: number | undefined;
  let waitedMs = 0;
  const checkWait = (): void => {
    const { idle } = worker.performance.eventLoopUtilization();
    // A pause of any length counts as one tick.
    waitedMs += Math.min(TICK_MS, idle - (lastIdleMs ?? idle));
    lastIdleMs = idle;
    if (waitedMs > waitMs) end(new ThreadError("STALLED", { worker: name, afterMs: waitMs }));
  };

  let firstCpuMs: number | undefined;
  let isAsking = false;
  const checkCpu = async (): Promise<void> => {
    // A thread in a system call responds only afterwards.
    isAsking = true;
    const usage = await worker.cpuUsage().catch(() => undefined);
    isAsking = false;
    if (usage === undefined) return;
    const usedMs = (usage.user + usage.system) / 1_000;
    firstCpuMs ??= usedMs;
    if (usedMs - firstCpuMs > cpuMs) end(new ThreadError("TOO_MUCH_WORK", { worker: name, afterMs: cpuMs }));
  };

  const timer = setInterval(() => {
    checkWait();
    if (!isAsking) void checkCpu();
  }, TICK_MS).unref();
  return { [Symbol.dispose]: stop };
}
