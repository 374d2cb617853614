/** What a node uses at one moment, by `/proc`, its metrics and its data folder. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveNodeProcess } from "../../testkit/nodes/archive-node-process.ts";
import { anonymousBytes, processorMs, residentBytes } from "../processes.ts";

export interface Usage {
  readonly residentBytes: number;
  readonly anonymousBytes: number;
  /** Of the main thread. */
  readonly heapBytes: number;
  /** Of the main thread, outside its heap. */
  readonly bufferBytes: number;
  readonly processorMs: number;
  readonly openFiles: number;
  readonly threads: number;
  readonly copiedFiles: number;
  readonly disk: Readonly<Record<FileKind, number>>;
}

type FileKind = "archived" | "databases" | "wal" | "other";

export async function usageOf({ pid, dataDir, metricsUrl }: ArchiveNodeProcess): Promise<Usage> {
  const metrics = await (await fetch(`${metricsUrl}/metrics`, { signal: AbortSignal.timeout(60_000) })).text();
  const lines = metrics.split("\n");
  const metric = (name: string) => Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length) ?? 0);
  return {
    residentBytes: await residentBytes(pid),
    anonymousBytes: await anonymousBytes(pid),
    heapBytes: metric("nodejs_heap_size_used_bytes"),
    bufferBytes: metric("nodejs_external_memory_bytes"),
    processorMs: await processorMs(pid),
    openFiles: (await readdir(`/proc/${pid}/fd`)).length,
    threads: (await readdir(`/proc/${pid}/task`)).length,
    copiedFiles: metric('archivestream_sync_files_total{direction="received"}'),
    disk: await diskBytes(dataDir),
  };
}

async function diskBytes(dataDir: string): Promise<Usage["disk"]> {
  const bytes = { archived: 0, databases: 0, wal: 0, other: 0 };
  for (const path of await readdir(dataDir, { recursive: true })) {
    // A temporary file may be gone by now.
    const found = await stat(join(dataDir, path)).catch(() => undefined);
    if (found?.isFile()) bytes[kindOf(path)] += found.size;
  }
  return bytes;
}

function kindOf(path: string): FileKind {
  if (path.startsWith("blobs/")) return "archived";
  if (/-(?:wal|shm)$/.test(path)) return "wal";
  return /\.(?:db|sqlite)$/.test(path) ? "databases" : "other";
}
