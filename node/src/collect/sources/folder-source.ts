/** Archive files in a folder and its subfolders, such as a mounted volume that a crawler writes to. */
import { constants, createReadStream, type Dirent } from "node:fs";
import { access, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { type FileSource, isArchiveFile, type SkippedEntry, type SourceFile } from "./source-file.ts";

/** A file modified more recently than this may still be being written. */
const SETTLED_MS = 60_000;

type Listing = AsyncGenerator<SourceFile | SkippedEntry, void, undefined>;

export function folderSource(root: string, nowMs: () => number): FileSource {
  /** @param folder - relative to the root */
  async function* walk(folder: string): Listing {
    for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
      const name = join(folder, entry.name);
      try {
        yield* entry.isDirectory() ? walk(name) : file(name, entry);
      } catch (error) {
        yield* unreadable(name, error);
      }
    }
  }

  async function* file(name: string, entry: Dirent): Listing {
    if (!isArchiveFile(name)) return;
    if (!entry.isFile()) return yield { skipped: name, reason: "not a regular file" };
    const path = join(root, name);
    const { size, mtimeMs } = await stat(path);
    if (size === 0 || nowMs() - mtimeMs < SETTLED_MS) return;
    await access(path, constants.R_OK);
    yield {
      key: `${name} ${size} ${Math.floor(mtimeMs)}`,
      filename: entry.name,
      sizeBytes: size,
      open: async (from) => ({ stream: createReadStream(path, { start: from }), from }),
    };
  }

  return { list: () => walk("") };
}

/** @returns nothing if it was removed meanwhile */
function unreadable(name: string, error: unknown): readonly SkippedEntry[] {
  const { code = String(error) } = error as NodeJS.ErrnoException;
  if (code !== "ENOENT") return [{ skipped: name, reason: code === "EACCES" ? "permission denied" : code }];
  return name.includes("\ufffd") ? [{ skipped: name, reason: "its name is not UTF-8" }] : [];
}
