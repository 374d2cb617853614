/** Archive files in a folder and its subfolders, such as a mounted volume that a crawler writes to. */
import { join, relative } from "node:path";
import { Readable } from "node:stream";
import { isNotResponding, NOT_RESPONDING } from "../../../archive/locations/errors.ts";
import { callFolder } from "../../../archive/locations/folders/folder-access.ts";
import { openFolderFile } from "../../../archive/locations/folders/folder-file.ts";
import type { FolderEntry } from "../../../archive/locations/folders/system-calls.ts";
import { UNFILLED } from "../../../archive/locations/folders/unfilled-file.ts";
import { isInRecycleBin, isInSnapshot } from "../../../archive/locations/ignored-paths.ts";
import { chunksFrom } from "../../../archive/warc/index.ts";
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
    for (const entry of await callFolder("list", { root, path: join(root, folder) })) {
      const name = join(folder, entry.name);
      if ((entry.isFolder || isArchiveFile(name)) && !isInSnapshot(name)) yield* visit(name, entry);
    }
  }

  async function* visit(name: string, entry: FolderEntry): Listing {
    try {
      yield* entry.isFolder ? walk(name) : file(name, entry);
    } catch (error) {
      // The other files of its folder would fail too.
      if (isNotResponding(error) && !entry.isFolder) throw error;
      if (!isInRecycleBin(name)) yield* unreadable(name, error);
    }
  }

  async function* file(name: string, entry: FolderEntry): Listing {
    if (!entry.isFile) return yield { skipped: name, reason: "not a regular file" };
    const path = join(root, name);
    const stats = await callFolder("stat", { root, path });
    const { size, mtimeMs, ino, birthtimeMs } = stats;
    if (size === 0 || nowMs() - mtimeMs < SETTLED_MS) return;
    await callFolder("checkReadable", { root, path });
    if (!isInRecycleBin(name) && (await callFolder("isUnfilled", { root, path, stats, nowMs: nowMs() })))
      return yield { skipped: name, reason: UNFILLED };
    yield {
      key: `${name} ${size} ${Math.floor(mtimeMs)}`,
      filename: entry.name,
      names: ino === 0 ? [name] : [name, `/${ino} ${birthtimeMs}`],
      sizeBytes: size,
      recycledAt: isInRecycleBin(name) ? name : undefined,
      open: async (from) => ({ stream: Readable.from(read(path, from), { objectMode: false }), from }),
    };
  }

  async function* read(path: string, from: number): AsyncGenerator<Uint8Array, void> {
    await using source = (await openFolderFile({ root, path, isConfined })).source;
    yield* chunksFrom(source, from);
  }

  return { list: () => walk("") };
}

/** Compares names only. The folder counts as inside itself. */
export function isInside(folder: string, path: string): boolean {
  return relative(folder, path).split("/")[0] !== "..";
}

/** @returns nothing if it was removed meanwhile */
export function unreadable(name: string, error: unknown): readonly SkippedEntry[] {
  if (isNotResponding(error)) return [{ skipped: name, reason: NOT_RESPONDING }];
  const { code = String(error) } = error as NodeJS.ErrnoException;
  if (code !== "ENOENT") return [{ skipped: name, reason: code === "EACCES" ? "permission denied" : code }];
  return name.includes("\ufffd") ? [{ skipped: name, reason: "its name is not UTF-8" }] : [];
}
