/** The thread that reads documents. It checks its CPU time between pages and returns what it has when time is up. */
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import type { DocumentCalls } from "./document-reader.ts";
import { readDocument } from "./read-document.ts";

const calls: DocumentCalls = {
  read: ({ document, cpuMs: allowedMs, ...caps }) => {
    const endMs = threadCpuMs() + allowedMs;
    return readDocument(document, { ...caps, isLate: () => threadCpuMs() > endMs });
  },
};

handleCalls(() => calls, { name: "document reader" });
