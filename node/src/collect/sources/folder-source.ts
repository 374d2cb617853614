/** Archive files in a folder and its subfolders, such as a mounted volume that a crawler writes to. */
import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { type FileSource, isArchiveFile } from "./source-file.ts";

/** A file modified more recently than this may still be being written. */
const SETTLED_MS = 60_000;

export function folderSource(folder: string, nowMs: () => number): FileSource {
  return {
    async *list() {
      const entries = await readdir(folder, { recursive: true, withFileTypes: true });
      for (const entry of entries) {
        if (!entry.isFile() || !isArchiveFile(entry.name)) continue;
        const path = join(entry.parentPath, entry.name);
        const { size, mtimeMs } = await stat(path);
        if (size === 0 || nowMs() - mtimeMs < SETTLED_MS) continue;
        yield {
          key: `${relative(folder, path)} ${size} ${Math.floor(mtimeMs)}`,
          filename: entry.name,
          sizeBytes: size,
          open: async (from) => ({ stream: createReadStream(path, { start: from }), from }),
        };
      }
    },
  };
}
