/** Lists the archive files that crawls and copies from other archives have written, but not stored yet. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../platform/config/data-files.ts";

const ARCHIVE_FILE = /\.warc\.gz(?:\.open|\.rejected)?$/;

/** Crawls rename and remove files at any time. */
function unlessGone(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
}

async function* filesBelow(folder: string): AsyncIterable<{ path: string; size: number }> {
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(unlessGone)) ?? []) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* filesBelow(path);
    else if (ARCHIVE_FILE.test(path)) yield { path, size: (await stat(path).catch(unlessGone))?.size ?? 0 };
  }
}

export async function unstoredFilesIn(dataDir: string): Promise<readonly { path: string; size: number }[]> {
  const { crawls, archiveCopies, incoming } = dataFiles(dataDir);
  return (await Promise.all([crawls, archiveCopies, incoming].map((one) => Array.fromAsync(filesBelow(one))))).flat();
}
