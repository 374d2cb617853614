/** The layout of the kept folder: `current`, which grows, and copies of it that are named by their number of pages. */
import { join } from "node:path";
import { type OpenSearchServer, startOpenSearch } from "../../testkit/servers/opensearch-server.ts";

export const setting = (name: string, fallback: number): number =>
  Number(process.env[`BENCH_SCALE_${name}`] ?? fallback);

/** Numbers of pages at which a copy is kept, so that latency can be measured later at several sizes. */
export const COPIED_AT: readonly number[] = [10_000, 100_000];

export const currentFolder = (root: string): string => join(root, "current");
export const copyFolder = (root: string, pages: number): string => join(root, String(pages));

/** Names of the two archives in each of these folders. */
export const EMBEDDED = "embedded";
export const EXPORTER = "exporter";

export function pidOf({ pid }: OpenSearchServer): number {
  if (pid === undefined) throw new Error("this bench starts its own OpenSearch: unset ARCHIVE_TEST_OPENSEARCH");
  return pid;
}

export function startServerIn(folder: string): Promise<OpenSearchServer> {
  const major = setting("VERSION", 2) === 3 ? 3 : 2;
  return startOpenSearch(major, { heapMb: setting("HEAP_MB", 1_024), dataDir: join(folder, "server") });
}
