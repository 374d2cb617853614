/** The thread that reads documents. It checks its CPU time between pages and returns what it has when time is up. */

import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import type { DocumentCalls } from "./document-reader.ts";
import { pdfLinks } from "./pdf-links.ts";
import { readDocument } from "./read-document.ts";

function lateAfter(cpuMs: number): () => boolean {
  const endMs = threadCpuMs() + cpuMs;
  return () => threadCpuMs() > endMs;
}

const calls: DocumentCalls = {
  links: ({ document, cpuMs }) => pdfLinks(document, lateAfter(cpuMs)),
  read: ({ document, cpuMs, extraFlag, ...caps }) => {
    const admitExtra = (): boolean => {
      if (extraFlag !== undefined) Atomics.store(extraFlag, 0, 1);
      return extraFlag !== undefined;
    };
    return readDocument(document, { ...caps, admitExtra, isLate: lateAfter(cpuMs) });
  },
};

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "document reader" });
});
