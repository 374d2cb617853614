/**
 * Reads documents one at a time in a separate thread. A crafted document can use unbounded time or memory; the thread
 * is then terminated, and only that document has no text. The thread starts with the first document.
 */
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { WorkerCalls } from "../../platform/threads/worker-calls.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import type { DocumentText } from "./document-text.ts";
import { DocumentError } from "./errors.ts";

export type DocumentCalls = {
  readonly read: (input: {
    readonly document: Uint8Array | string;
    readonly bodyChars: number;
    readonly headingChars: number;
    readonly titleChars: number;
    /** CPU time after which reading stops with the text found so far. */
    readonly cpuMs: number;
  }) => Promise<DocumentText>;
};

export interface DocumentLimits {
  readonly cpuMs: number;
  /** The thread checks its time between pages. It is terminated if a single page overruns by this much. */
  readonly graceMs: number;
  /** Memory limit of the thread, including what it used before this document. */
  readonly memoryBytes: number;
  /** Catches a thread that is stuck waiting and so uses no CPU time. */
  readonly wallMs: number;
}

const MIB = 1_024 * 1_024;
/** A page of a report takes about 10 ms, so this is enough for a thousand. */
export const DOCUMENT_LIMITS: DocumentLimits = {
  cpuMs: 10_000,
  graceMs: 5_000,
  memoryBytes: 384 * MIB,
  wallMs: 120_000,
};
const POLL_MS = 200;

export interface DocumentReader {
  /**
   * @param document - its bytes, or the path of a file that has them
   * @throws {CodedError} why it has no text; or the signal's reason
   */
  readonly read: (document: Uint8Array | string, signal: AbortSignal) => Promise<DocumentText>;
  /** Terminates the thread. The next document starts a new one. */
  readonly end: () => Promise<void>;
}

export function createDocumentReader(limits: DocumentLimits = DOCUMENT_LIMITS): DocumentReader {
  const thread = new WorkerCalls<DocumentCalls>({
    url: new URL("./document.worker.ts", import.meta.url),
    name: "document reader",
    workerData: undefined,
    resourceLimits: { maxOldGenerationSizeMb: limits.memoryBytes / MIB },
  });
  let last: Promise<unknown> = Promise.resolve();
  const { bodyChars, headingChars, titleChars } = DEFAULT_CAPS;
  const read = async (document: Uint8Array | string, signal: AbortSignal): Promise<DocumentText> => {
    await thread.start();
    const watched = new AbortController();
    const watch = watchThread(thread, limits, (error) => watched.abort(error));
    try {
      const input = { document, bodyChars, headingChars, titleChars, cpuMs: limits.cpuMs };
      return await thread.call("read", input, AbortSignal.any([signal, watched.signal]));
    } catch (error) {
      // The thread may still be reading the abandoned document.
      if (signal.aborted || watched.signal.aborted) await thread.abandon();
      throw error;
    } finally {
      clearInterval(watch);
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
    end: () => thread.abandon(),
  };
}

/** Monitors the thread's resource use during one call. */
function watchThread(
  thread: WorkerCalls<DocumentCalls>,
  { cpuMs, graceMs, memoryBytes, wallMs }: DocumentLimits,
  onLimit: (error: DocumentError) => void,
): NodeJS.Timeout {
  const begunMs = performance.now();
  let startCpuMs: number | undefined;
  const end = (reason: string) => onLimit(new DocumentError("TOO_MUCH", { reason }));
  const check = async (): Promise<void> => {
    const usage = await thread.usage();
    startCpuMs ??= usage?.cpuMs;
    const takenMs = (usage?.cpuMs ?? 0) - (startCpuMs ?? 0);
    if ((usage?.memoryBytes ?? 0) > memoryBytes) end(`it takes more than ${memoryBytes / MIB} MiB of memory`);
    if (takenMs > cpuMs + graceMs) end(`a part of it takes more than ${graceMs / 1_000} s of processor time`);
    if (performance.now() - begunMs > wallMs) end(`it took more than ${wallMs / 1_000} s`);
  };
  return setInterval(() => void check(), POLL_MS);
}
