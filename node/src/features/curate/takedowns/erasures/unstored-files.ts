/**
 * Lists the WARC files in the data folder that are not in a collection yet: those that are written by a crawl, or while pages
 * are copied from another web archive. The erasure of a page is not complete while such a file has the page.
 */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../../platform/config/data-files.ts";

interface UnstoredFile {
  readonly path: string;
  readonly size: number;
}

const ARCHIVE_FILE = /\.warc\.gz(?:\.open|\.rejected)?$/;

/** Ignores a missing file, because crawls rename and remove their files at any time. */
function unlessGone(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
}

async function* filesBelow(folder: string): AsyncIterable<UnstoredFile> {
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(unlessGone)) ?? []) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* filesBelow(path);
    else if (ARCHIVE_FILE.test(path)) yield { path, size: (await stat(path).catch(unlessGone))?.size ?? 0 };
  }
}

export async function unstoredFilesIn(dataDir: string): Promise<readonly UnstoredFile[]> {
  const { crawls, archiveCopies, incoming } = dataFiles(dataDir);
  const files: UnstoredFile[] = [];
  for (const folder of [crawls, archiveCopies, incoming]) for await (const file of filesBelow(folder)) files.push(file);
  return files;
}
