/** Archive files in a folder and its subfolders, such as a mounted volume that a crawler writes to. */
import { constants, createReadStream, type Dirent } from "node:fs";
import { access, readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { openConfined } from "../../archive/locations/in-place/folder-reader.ts";
import { type FileSource, isArchiveFile, SETTLED_MS, type SkippedEntry, type SourceFile } from "./source-file.ts";

type Listing = AsyncGenerator<SourceFile | SkippedEntry, void, undefined>;

interface FolderOptions {
  readonly nowMs: () => number;
  /** No file outside the root is read, even if a link replaces it after the listing. The root must be a real path. */
  readonly isConfined: boolean;
}

export function folderSource(root: string, { nowMs, isConfined }: FolderOptions): FileSource {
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
      open: async (from) => ({
        stream: isConfined
          ? (await openConfined(path)).createReadStream({ start: from })
          : createReadStream(path, { start: from }),
        from,
      }),
    };
  }

  return { list: () => walk("") };
}

/** Compares names only. The folder counts as inside itself. */
export function isInside(folder: string, path: string): boolean {
  return relative(folder, path).split("/")[0] !== "..";
}

/** @returns nothing if it was removed meanwhile */
export function unreadable(name: string, error: unknown): readonly SkippedEntry[] {
  const { code = String(error) } = error as NodeJS.ErrnoException;
  if (code !== "ENOENT") return [{ skipped: name, reason: code === "EACCES" ? "permission denied" : code }];
  return name.includes("\ufffd") ? [{ skipped: name, reason: "its name is not UTF-8" }] : [];
}
