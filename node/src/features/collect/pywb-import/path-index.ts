/**
 * Reads pywb's path indexes: files in `archive_paths` whose lines have the name of an archive file and its locations,
 * separated by tabs.
 */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { isInside } from "../sources/folder-source.ts";
import { listFolder } from "../sources/in-place/list-folder.ts";

/** The locations by name, in the order in which pywb tries them. */
export type PathIndex = ReadonlyMap<string, readonly string[]>;

/** More are joined if that is possible, because an archive has few sources. */
const MAX_FOLDERS = 8;

/** @returns `undefined` if the path is no file @throws the system's error */
export async function readPathIndex(path: string): Promise<PathIndex | undefined> {
  if ((await stat(path).catch(() => undefined))?.isFile() !== true) return undefined;
  const index = new Map<string, readonly string[]>();
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
    const [name = "", ...locations] = line.trim().split("\t");
    if (locations.length > 0) index.set(name, [...(index.get(name) ?? []), ...locations]);
  }
  return index;
}

/** Few folders that have all these files. A folder above them is taken only if it has no other archive file. */
export function foldersWith(files: ReadonlySet<string>): readonly string[] {
  const all = new Set([...files].map((file) => dirname(file)));
  const folders = [...all].filter((folder) => !parentsOf(folder).some((parent) => all.has(parent))).sort();
  return folders.length <= MAX_FOLDERS ? folders : joined(folders, files);
}

function joined(folders: readonly string[], files: ReadonlySet<string>): readonly string[] {
  if (folders.length === 1) return folders;
  const common = parentsOf(folders[0] ?? "").find((parent) => folders.every((one) => isInside(parent, one))) ?? "/";
  if (common !== dirname(common) && hasOnly(common, files)) return [common];
  // Each volume, or each year, may still be one folder.
  const branches = Map.groupBy(folders, (folder) => relative(common, folder).split("/")[0]);
  return [...branches.values()].flatMap((some) => joined(some, files));
}

/** The nearest first, and the root last. */
function parentsOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...parentsOf(parent)];
}

function hasOnly(root: string, files: ReadonlySet<string>): boolean {
  const listing = { root, isConfined: false, isThorough: true, nowMs: Date.now, before: new Map(), after: new Map() };
  try {
    for (const entry of listFolder(listing))
      if ("skipped" in entry || ("name" in entry && !files.has(join(root, entry.folder, entry.name)))) return false;
    return true;
  } catch {
    return false;
  }
}
