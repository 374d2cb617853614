/** The thread that reads documents. It checks its CPU time between pages and returns what it has when time is up. */

import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import type { DocumentCalls } from "./document-reader.ts";
import { readDocument } from "./read-document.ts";

const calls: DocumentCalls = {
  read: ({ document, cpuMs: allowedMs, extraFlag, ...caps }) => {
    const endMs = threadCpuMs() + allowedMs;
    const admitExtra = (): boolean => {
      if (extraFlag !== undefined) Atomics.store(extraFlag, 0, 1);
      return extraFlag !== undefined;
    };
    return readDocument(document, { ...caps, admitExtra, isLate: () => threadCpuMs() > endMs });
  },
};

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "document reader" });
});
