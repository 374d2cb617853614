/** Lists a folder and its subfolders. It blocks its thread, which is several times cheaper than asynchronous calls. */

import { type BigIntStats, type Dirent, opendirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { SourceError } from "../../../../archive/locations/errors.ts";
import { versionOf } from "../../../../archive/locations/folders/system-calls.ts";
import { isUnfilled } from "../../../../archive/locations/folders/unfilled-file.ts";
import { isIgnored } from "../../../../archive/locations/ignored-paths.ts";
import { EXACT, type ExactStats, exactStats } from "../../../../platform/files/exact-stats.ts";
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

export const isListedName = (name: string): boolean => isArchiveFile(name.replace(OPEN, ""));
const statOf = (path: string): ExactStats => exactStats(statSync(path, EXACT));
const idOf = ({ dev, ino }: ExactStats): string => `${dev} ${ino}`;
const stampOf = (stats: ExactStats): string => `${idOf(stats)} ${stats.mtimeMs} ${stats.ctimeMs}`;
const below = (folder: string, name: string): string => (folder === "" ? name : `${folder}/${name}`);

interface WaitingFolder {
  readonly folder: string;
  /** Its path without symbolic links, unless it is one itself. */
  readonly expected: string;
  /** The stamps of the folders that lead to it. */
  readonly above: readonly string[];
}

/**
 * Each folder is listed once, under its own name rather than that of a link. Folders are told apart by their real paths,
 * because inode numbers are not unique everywhere: the subvolumes of a btrfs share all have the same.
 *
 * @throws the system's error if the top folder cannot be read
 */
export function* listFolder(listing: FolderListing): Generator<Listed, void> {
  const visited = new Set<string>();
  const waiting: WaitingFolder[] = [{ folder: "", expected: realpathSync.native(listing.root), above: [] }];
  const linked: WaitingFolder[] = [];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop() ?? linked.shift()) {
    listing.onProgress?.();
    try {
      const real = realpathSync.native(`${listing.root}/${next.folder}`);
      if (real !== next.expected) linked.push({ ...next, expected: real });
      else if (!visited.has(real)) yield* visit(listing, next, waiting, visited);
    } catch (error) {
      if (next.folder === "") throw error;
      yield* unreadable(next.folder, error);
    }
  }
}

/** Adds the folder to `visited`, and its subfolders to `waiting`, the next one last. */
function* visit(
  listing: FolderListing,
  { folder, expected, above }: WaitingFolder,
  waiting: WaitingFolder[],
  visited: Set<string>,
): Generator<Listed, void> {
  visited.add(expected);
  const stats = statOf(`${listing.root}/${folder}`);
  // A file server may show its links as folders.
  if (stats.ino !== 0 && above.includes(stampOf(stats))) {
    yield { skipped: folder, reason: "it leads to a folder above it" };
    return;
  }
  const note = yield* entriesOf(listing, folder, stats);
  listing.after.set(folder, note);
  yield* vacancyOf(folder, note, stats);
  const stamps = [...above, stampOf(stats)];
  for (const name of note.folders.toSorted().reverse())
    waiting.push({ folder: below(folder, name), expected: join(expected, name), above: stamps });
}

function vacancyOf(folder: string, { id, isUnmounted }: FolderNote, stats: ExactStats): readonly Listed[] {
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

function* entriesOf(listing: FolderListing, folder: string, stats: ExactStats): Generator<Listed, FolderNote> {
  const id = idOf(stats);
  const stamp = stampOf(stats);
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
function mountOf(path: string, { dev }: ExactStats, known?: FolderNote): Pick<FolderNote, "mount" | "isUnmounted"> {
  if (statOf(`${path}/..`).dev !== dev) return { mount: path };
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
  const isWanted = isListedName(name);
  if (!isWanted && !isFollowed) return undefined;
  const path = below(folder, name);
  if (!entry.isFile() && !isFollowed) return { skipped: path, reason: "not a regular file" };
  try {
    const stats = statSync(`${listing.root}/${path}`, EXACT);
    if (stats.isDirectory()) return void note.folders.push(name);
    return isWanted ? fileOf(listing, { folder, name, isLink: isFollowed }, stats) : undefined;
  } catch (error) {
    return isFollowed ? { skipped: path, reason: "the target of the link cannot be read" } : unreadable(path, error)[0];
  }
}

function fileOf(
  { root, nowMs }: FolderListing,
  { folder, name, isLink }: { readonly folder: string; readonly name: string; readonly isLink: boolean },
  stats: BigIntStats,
): Listed | undefined {
  if (!stats.isFile()) return { skipped: below(folder, name), reason: "not a regular file" };
  const exact = exactStats(stats);
  const { size, ino, mtimeMs, birthtimeMs } = exact;
  const isRecent = Math.abs(nowMs() - mtimeMs) < SETTLED_MS;
  if (size === 0 && !isRecent) return undefined;
  const path = `${root}/${below(folder, name)}`;
  const version = versionOf(exact);
  const target = isLink ? realpathSync.native(path) : undefined;
  const id = ino === 0 ? target : idOf(exact);
  return {
    folder,
    name,
    size,
    version,
    identity: ino === 0 ? null : `${ino} ${mtimeMs} ${birthtimeMs}`,
    isGrowing: isRecent || OPEN.test(name) || OPEN.test(target ?? "") || isUnfilled(path, exact, nowMs()),
    ...(id !== undefined && (isLink || stats.nlink > 1) && { link: { file: `${id} ${version}`, target } }),
  };
}
