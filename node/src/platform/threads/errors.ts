/** Failures of worker threads themselves, independent of what they were doing. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const ThreadError = errorKind("ThreadError", {
  /** The thread exited unexpectedly; the next call starts another. */
  WORKER_LOST: ({ worker, reason }: { worker: string; reason: string; isOutOfMemory?: boolean }) =>
    `the ${worker} thread ended (${reason}); try again`,
  /** The thread exited during startup, so the installation or the memory limit is at fault, not the input. */
  WORKER_UNSTARTED: ({ worker, reason }: { worker: string; reason: string }) =>
    `the ${worker} thread cannot start (${reason}): check memory and installation`,
  /** The call threw an unexpected error. */
  WORKER_FAILED: ({ reason }: { worker: string; reason: string }) => reason,
  /** A call exceeded its time limit, and its thread was terminated. */
  TOO_LONG: ({ worker, afterMs }: { worker: string; afterMs: number }) =>
    `the ${worker} thread did not answer within ${afterMs} ms: ask for less at once`,
  /** A call exceeded its processor time, and its thread was terminated. */
  TOO_MUCH_WORK: ({ afterMs }: { worker: string; afterMs: number }) =>
    `it takes more than ${Math.round(afterMs / 1_000)} s of processor time`,
  /** A call waited too long, for example for a disk, and its thread was terminated. It may succeed later. */
  STALLED: ({ worker, afterMs }: { worker: string; afterMs: number }) =>
    `the ${worker} thread waited for more than ${Math.round(afterMs / 1_000)} s: check the storage, and try again`,
  /** The pool's queue is full. */
  OVERLOADED: ({ waiting }: { worker: string; waiting: number }) =>
    `${waiting} other requests are already waiting: try again in a few seconds`,
  CLOSED: ({ worker }: { worker: string }) => `the ${worker} thread is closed: the node is shutting down`,
});
export type ThreadError<Code = string> = Extract<typeof ThreadError.prototype, { code: Code }>;

const FAULTS_OF_INPUT: ReadonlySet<ThreadError["code"]> = new Set(["TOO_MUCH_WORK", "WORKER_LOST", "WORKER_FAILED"]);

/** Whether the same input would make a thread fail again, so that the failure may be remembered. */
export const isFaultOfInput = (error: unknown): boolean =>
  error instanceof ThreadError && FAULTS_OF_INPUT.has(error.code);

/** Whether a call needed more processor time or memory than its thread may use. */
export function isBeyondLimits(error: unknown): boolean {
  if (!(error instanceof ThreadError)) return false;
  return error.code === "TOO_MUCH_WORK" || (error.code === "WORKER_LOST" && error.details.isOutOfMemory === true);
}

export const isStall = (error: unknown): error is ThreadError<"STALLED"> =>
  error instanceof ThreadError && error.code === "STALLED";
