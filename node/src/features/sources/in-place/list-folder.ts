/** Lists a folder and its subfolders. It blocks its thread, which is several times cheaper than asynchronous calls. */
import { type Dirent, opendirSync, type Stats, statSync } from "node:fs";
import { SourceError } from "../../../archive/locations/errors.ts";
import { versionOf } from "../../../archive/locations/folders/system-calls.ts";
import { isIgnored } from "../../../archive/locations/ignored-paths.ts";
import { unreadable } from "../folder-source.ts";
import { isArchiveFile, SETTLED_MS } from "../source-file.ts";
import type { Listed } from "./listing.ts";

/** What the next listing needs to know to skip a folder. */
export interface FolderNote {
  /** Its device and inode when it last had files or subfolders. */
  readonly id: string;
  /** Its absolute path, if it is a mount point. */
  readonly mount?: string | undefined;
  /** It was a mount point, and is none now. */
  readonly isUnmounted?: boolean | undefined;
  /** Changes when an entry is added, renamed or removed. Empty if the folder must be listed again. */
  stamp: string;
  readonly folders: string[];
  hasFiles: boolean;
}

export interface FolderListing {
  readonly root: string;
  /** Symbolic links are not followed. */
  readonly isConfined: boolean;
  /** Looks at the files of unchanged folders too, which finds those that were overwritten. */
  readonly isThorough: boolean;
  readonly nowMs: () => number;
  /** Called before each folder and each entry is looked at. */
  readonly onProgress?: () => void;
  /** By path, from the last listing. */
  readonly before: ReadonlyMap<string, FolderNote>;
  /** Filled by this listing. */
  readonly after: Map<string, FolderNote>;
}

/** Some file systems count in steps of two seconds, so a second change could leave the stamp as it is. */
const STAMP_MS = 3_000;
/** Crawlers give a file this ending while they write it. */
const OPEN = /\.open$/;

const idOf = ({ dev, ino }: Stats): string => `${dev} ${ino}`;
const below = (folder: string, name: string): string => (folder === "" ? name : `${folder}/${name}`);

/** @throws the system's error if the top folder cannot be read */
export function* listFolder(listing: FolderListing): Generator<Listed, void> {
  const visited = new Set<string>();
  const waiting = [""];
  for (const folder of waiting) {
    listing.onProgress?.();
    try {
      const stats = statSync(`${listing.root}/${folder}`);
      // A symbolic link may lead to a folder above it.
      if (visited.has(idOf(stats))) continue;
      if (stats.ino !== 0) visited.add(idOf(stats));
      const note = yield* entriesOf(listing, folder, stats);
      listing.after.set(folder, note);
      yield* vacancyOf(folder, note, stats);
      for (const name of note.folders) waiting.push(below(folder, name));
    } catch (error) {
      if (folder === "") throw error;
      yield* unreadable(folder, error);
    }
  }
}

function vacancyOf(folder: string, { id, isUnmounted }: FolderNote, stats: Stats): readonly Listed[] {
  if (isUnmounted === true) return [{ vacant: folder, reason: "it is no longer a mount point" }];
  const reason = "it has no archive files; if they were deleted, remove the folder too";
  return id === idOf(stats) ? [] : [{ vacant: folder, reason }];
}

/** Explains an error of the system about the top folder. Other errors are returned as they are. */
export function asUnreachable(root: string, error: unknown): unknown {
  const { syscall, code = "" } = error as NodeJS.ErrnoException;
  if (syscall === undefined) return error;
  const reason = { ENOENT: "there is no such folder", EACCES: "permission denied" }[code] ?? code;
  return new SourceError("UNREACHABLE", { location: root, reason });
}

function* entriesOf(listing: FolderListing, folder: string, stats: Stats): Generator<Listed, FolderNote> {
  const id = idOf(stats);
  const stamp = `${id} ${stats.mtimeMs} ${stats.ctimeMs}`;
  const known = listing.before.get(folder);
  if (!listing.isThorough && known?.stamp === stamp) {
    yield { unchanged: folder, hasFiles: known.hasFiles };
    return known;
  }
  const isRecent = listing.nowMs() - stats.ctimeMs < STAMP_MS;
  const mount = mountOf(`${listing.root}/${folder}`, stats, known);
  const note: FolderNote = { id, ...mount, stamp: isRecent ? "" : stamp, folders: [], hasFiles: false };
  yield* filesOf(listing, folder, note);
  // Deleting its files leaves the same folder. Unmounting it uncovers another one, which may have a marker file.
  return note.hasFiles || note.folders.length > 0 ? note : { ...note, id: known?.id ?? "" };
}

/** A crawler may go on writing into a mount point whose volume is gone, so files there prove nothing. */
function mountOf(path: string, { dev }: Stats, known?: FolderNote): Pick<FolderNote, "mount" | "isUnmounted"> {
  if (statSync(`${path}/..`).dev !== dev) return { mount: path };
  return known?.mount === path ? { mount: path, isUnmounted: true } : {};
}

/** Completes the note. */
function* filesOf(listing: FolderListing, folder: string, note: FolderNote): Generator<Listed, void> {
  using entries = opendirSync(`${listing.root}/${folder}`, { bufferSize: 1_024 });
  for (let entry = entries.readSync(); entry !== null; entry = entries.readSync()) {
    listing.onProgress?.();
    const listed = isIgnored(below(folder, entry.name)) ? undefined : look(listing, folder, entry, note);
    if (listed === undefined) continue;
    if ("name" in listed) note.hasFiles = true;
    if (!("name" in listed) || listed.isGrowing) note.stamp = "";
    yield listed;
  }
}

/** Adds a subfolder to the note. */
function look(listing: FolderListing, folder: string, entry: Dirent, note: FolderNote): Listed | undefined {
  const { name } = entry;
  const isFollowed = entry.isSymbolicLink() && !listing.isConfined;
  if (entry.isDirectory()) return void note.folders.push(name);
  const isWanted = isArchiveFile(name.replace(OPEN, ""));
  if (!isWanted && !isFollowed) return undefined;
  const path = below(folder, name);
  if (!entry.isFile() && !isFollowed) return { skipped: path, reason: "not a regular file" };
  try {
    const stats = statSync(`${listing.root}/${path}`);
    if (stats.isDirectory()) return void note.folders.push(name);
    return isWanted ? fileOf({ folder, name }, stats, listing.nowMs()) : undefined;
  } catch (error) {
    return isFollowed ? { skipped: path, reason: "the target of the link cannot be read" } : unreadable(path, error)[0];
  }
}

function fileOf(
  { folder, name }: { readonly folder: string; readonly name: string },
  stats: Stats,
  nowMs: number,
): Listed | undefined {
  if (!stats.isFile()) return { skipped: below(folder, name), reason: "not a regular file" };
  const { size, ino, mtimeMs, birthtimeMs } = stats;
  const isRecent = Math.abs(nowMs - mtimeMs) < SETTLED_MS;
  if (size === 0 && !isRecent) return undefined;
  return {
    folder,
    name,
    size,
    version: versionOf(stats),
    identity: ino === 0 ? null : `${ino} ${mtimeMs} ${birthtimeMs}`,
    isGrowing: isRecent || OPEN.test(name),
  };
}
