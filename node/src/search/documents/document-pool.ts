/** Reads several documents at once, as far as there are cores, and memory for each to reach its limit. */
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { createDocumentReader, DOCUMENT_LIMITS, type DocumentReader } from "./document-reader.ts";

/** Starting a thread takes as long as reading a few documents. */
const MIN_BACKLOG = 4;
/** For the documents that wait, and for a commit. */
const RESERVE_BYTES = 128 * 1_024 * 1_024;

export interface DocumentPoolOptions {
  readonly maxThreads: number;
  readonly spareMemoryBytes: () => number;
}

export function createDocumentPool(
  { maxThreads, spareMemoryBytes }: DocumentPoolOptions,
  createReader: () => DocumentReader = createDocumentReader,
): DocumentReader {
  const idle: DocumentReader[] = [];
  const busy = new Set<DocumentReader>();
  const waiting: { readonly signal: AbortSignal; readonly begin: (reader: DocumentReader) => void }[] = [];
  const hasMemoryFor = (threads: number): boolean =>
    spareMemoryBytes() >= RESERVE_BYTES + threads * DOCUMENT_LIMITS.memoryBytes;
  const hasRoomFor = (threads: number): boolean => threads === 1 || (threads <= maxThreads && hasMemoryFor(threads));
  const dispatch = (): void => {
    while (waiting.length >= (idle.length > 0 || busy.size === 0 ? 1 : MIN_BACKLOG) && hasRoomFor(busy.size + 1)) {
      const reader = idle.pop() ?? createReader();
      busy.add(reader);
      waiting.shift()?.begin(reader);
    }
  };
  const read: DocumentReader["read"] = async (document, signal) => {
    const reader = await new Promise<DocumentReader>((begin) => {
      // Each file has its own signal. A new file has interrupted those whose documents wait, and goes first.
      waiting.splice(waiting.findLastIndex((one) => one.signal === signal) + 1, 0, { signal, begin });
      dispatch();
    });
    try {
      return await reader.read(document, signal);
    } finally {
      // Less than a start needs: otherwise its own memory would end a thread after each document.
      const others = busy.size + idle.length - 1;
      if (others === 0 || hasMemoryFor(others)) idle.push(reader);
      else await reader.end();
      busy.delete(reader);
      dispatch();
    }
  };
  return {
    read: (document, signal) => unlessAborted(read(document, signal), signal),
    end: async () => {
      await Promise.all([...idle.splice(0), ...busy].map((reader) => reader.end()));
    },
  };
}
