/** Failures of worker threads themselves, independent of what they were doing. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface ThreadErrorDetails {
  /** The thread exited unexpectedly; the next call starts another. */
  readonly WORKER_LOST: { readonly worker: string; readonly reason: string; readonly isOutOfMemory?: boolean };
  /** The thread exited during startup, so the installation or the memory limit is at fault, not the input. */
  readonly WORKER_UNSTARTED: { readonly worker: string; readonly reason: string };
  /** The call threw an unexpected error. */
  readonly WORKER_FAILED: { readonly worker: string; readonly reason: string };
  /** A call exceeded its time limit, and its thread was terminated. */
  readonly TOO_LONG: { readonly worker: string; readonly afterMs: number };
  /** A call exceeded its processor time, and its thread was terminated. */
  readonly TOO_MUCH_WORK: { readonly worker: string; readonly afterMs: number };
  /** A call waited too long, for example for a disk, and its thread was terminated. It may succeed later. */
  readonly STALLED: { readonly worker: string; readonly afterMs: number };
  /** The pool's queue is full. */
  readonly OVERLOADED: { readonly worker: string; readonly waiting: number };
  readonly CLOSED: { readonly worker: string };
}
export type ThreadErrorCode = keyof ThreadErrorDetails;

const MESSAGES: { readonly [C in ThreadErrorCode]: (details: ThreadErrorDetails[C]) => string } = {
  WORKER_LOST: ({ worker, reason }) => `the ${worker} thread ended (${reason}); try again`,
  WORKER_UNSTARTED: ({ worker, reason }) =>
    `the ${worker} thread cannot start (${reason}): check memory and installation`,
  WORKER_FAILED: ({ reason }) => reason,
  TOO_LONG: ({ worker, afterMs }) => `the ${worker} thread did not answer within ${afterMs} ms: ask for less at once`,
  TOO_MUCH_WORK: ({ afterMs }) => `it takes more than ${Math.round(afterMs / 1_000)} s of processor time`,
  STALLED: ({ worker, afterMs }) =>
    `the ${worker} thread waited for more than ${Math.round(afterMs / 1_000)} s: check the storage, and try again`,
  OVERLOADED: ({ waiting }) => `${waiting} other requests are already waiting: try again in a few seconds`,
  CLOSED: ({ worker }) => `the ${worker} thread is closed: the node is shutting down`,
};

export const ThreadError = errorKind<ThreadErrorDetails>("ThreadError", MESSAGES);
export type ThreadError<C extends ThreadErrorCode = ThreadErrorCode> = CodedErrorOf<ThreadErrorDetails, C>;

const FAULTS_OF_INPUT: ReadonlySet<ThreadErrorCode> = new Set(["TOO_MUCH_WORK", "WORKER_LOST", "WORKER_FAILED"]);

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
