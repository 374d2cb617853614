/** The thread that reads documents. It checks its CPU time between pages and returns what it has when time is up. */
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import type { DocumentCalls } from "./document-reader.ts";
import { readDocument } from "./read-document.ts";

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

const calls: DocumentCalls = {
  read: ({ document, cpuMs: allowedMs, ...caps }) => {
    const endMs = cpuMs() + allowedMs;
    return readDocument(document, { ...caps, isLate: () => cpuMs() > endMs });
  },
};

handleCalls(() => calls, { name: "document reader" });
