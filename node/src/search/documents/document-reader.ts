/**
 * Reads documents one at a time in a separate thread. A crafted document can use unbounded time or memory; the thread
 * is then terminated, and only that document has no text. If an extra step such as an embedded file may be the cause, the
 * document is read again without such steps. The thread starts with the first document.
 */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { isFaultOfInput, ThreadError } from "../../platform/threads/errors.ts";
import { THREAD_IDLE_MS, WorkerCalls } from "../../platform/threads/worker-calls.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import type { DocumentText } from "./document-text.ts";
import { DocumentError, omissionOf } from "./errors.ts";
import type { DocumentLinks } from "./pdf-links.ts";

interface ReadingInput {
  readonly document: Uint8Array | string;
  readonly bodyChars: number;
  readonly headingChars: number;
  readonly titleChars: number;
  /** CPU time after which reading stops with the text found so far. */
  readonly cpuMs: number;
  /** Set to 1 before an extra step, in shared memory, which outlives the thread. Without it, no such step is taken. */
  readonly extraFlag: Uint8Array | undefined;
}

export type DocumentCalls = {
  readonly read: (input: ReadingInput) => Promise<DocumentText>;
  /** Only for a PDF. */
  readonly links: (input: ReadingInput) => Promise<DocumentLinks>;
};
type ResultOf<N extends keyof DocumentCalls> = Awaited<ReturnType<DocumentCalls[N]>>;

export interface DocumentLimits {
  readonly cpuMs: number;
  /** The thread checks its time between pages. It is terminated if a single page overruns by this much. */
  readonly graceMs: number;
  /** Memory limit of the thread. A document that exceeds it after others is read again in a new thread. */
  readonly memoryBytes: number;
  /** Catches a thread that is stuck waiting and so uses no CPU time. */
  readonly waitMs: number;
}

const MIB = 1_024 * 1_024;
/** A page of a report takes about 4 ms, so the limit of characters usually comes first. */
export const DOCUMENT_LIMITS: DocumentLimits = {
  cpuMs: 10_000,
  graceMs: 5_000,
  memoryBytes: 384 * MIB,
  waitMs: 120_000,
};
const POLL_MS = 200;

export interface DocumentReader<Result = DocumentText> {
  /**
   * @param document - its bytes, or the path of a file that has them
   * @throws {ThreadError} `STALLED`, `WORKER_UNSTARTED`: a later attempt may succeed
   * @throws {CodedError} why it has no text; or the signal's reason
   */
  readonly read: (document: Uint8Array | string, signal: AbortSignal) => Promise<Result>;
  /** Terminates the thread. The next document starts a new one. */
  readonly end: () => Promise<void>;
}

export const createDocumentReader = (limits = DOCUMENT_LIMITS): DocumentReader => createReader("read", limits);

/** A crawl may run for days after its last PDF, so the thread ends when it is idle. */
export const createLinkReader = (): DocumentReader<DocumentLinks> =>
  createReader("links", DOCUMENT_LIMITS, THREAD_IDLE_MS);

function createReader<N extends keyof DocumentCalls>(
  call: N,
  limits: DocumentLimits,
  idleMs?: number,
): DocumentReader<ResultOf<N>> {
  const thread = new WorkerCalls<DocumentCalls>({
    url: new URL("./document.worker.ts", import.meta.url),
    name: "document reader",
    workerData: undefined,
    idleMs,
    resourceLimits: { maxOldGenerationSizeMb: limits.memoryBytes / MIB },
  });
  let last: Promise<unknown> = Promise.resolve();
  const { bodyChars, headingChars, titleChars } = DEFAULT_CAPS;
  /** Whether the thread has read a document, and may still hold memory of it. */
  let isUsed = false;
  const end = (): Promise<void> => {
    isUsed = false;
    return thread.abandon();
  };
  const attempt = async (
    document: Uint8Array | string,
    signal: AbortSignal,
    extraFlag?: Uint8Array,
  ): Promise<ResultOf<N>> => {
    const { cpuMs, graceMs, waitMs, memoryBytes } = limits;
    const watched = new AbortController();
    const watch = watchMemory(thread, memoryBytes, (error) => watched.abort(error));
    isUsed = true;
    try {
      const input = { document, bodyChars, headingChars, titleChars, cpuMs, extraFlag };
      const ended = anySignal([signal, watched.signal]);
      return await thread.callWithin(call, input, { cpuMs: cpuMs + graceMs, waitMs }, ended);
    } catch (error) {
      // A library that has reached a limit may be left in any state.
      if (endsThread(error)) await end();
      const isSlow = error instanceof ThreadError && error.code === "TOO_MUCH_WORK";
      throw isSlow ? new DocumentError("TOO_MUCH", { reason: error.message, omission: "too-slow" }) : error;
    } finally {
      clearInterval(watch);
    }
  };
  const read = async (document: Uint8Array | string, signal: AbortSignal): Promise<ResultOf<N>> => {
    const wasUsed = isUsed;
    const extraFlag = new Uint8Array(new SharedArrayBuffer(1));
    try {
      return await attempt(document, signal, extraFlag);
    } catch (error) {
      if (!endsThread(error)) throw error;
      const omission = omissionOf(error);
      if (wasUsed && omission === "too-large") return read(document, signal);
      if (Atomics.load(extraFlag, 0) === 0) throw error;
      return { ...(await attempt(document, signal)), omission };
    }
  };
  return {
    read: (document, signal) => {
      const text = last.then(() => {
        signal.throwIfAborted();
        return read(document, signal);
      });
      last = text.catch(() => {});
      return unlessAborted(text, signal);
    },
    end,
  };
}

const endsThread = (error: unknown): boolean =>
  isFaultOfInput(error) || (error instanceof DocumentError && error.code === "TOO_MUCH");

/** The heap limit of a thread does not cover its buffers. */
function watchMemory(
  thread: WorkerCalls<DocumentCalls>,
  limitBytes: number,
  onLimit: (error: DocumentError) => void,
): NodeJS.Timeout {
  const check = async (): Promise<void> => {
    const usage = await thread.usage();
    if (usage === undefined || usage.memoryBytes <= limitBytes) return;
    onLimit(new DocumentError("TOO_MUCH", { reason: `it takes more than ${limitBytes / MIB} MiB of memory` }));
  };
  return setInterval(() => void check(), POLL_MS);
}
