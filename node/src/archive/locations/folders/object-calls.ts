/**
 * The system calls on a folder that serves as a bucket. Each step is short and leaves no file open, so that its time limit
 * tells a share that hangs from a large file.
 */
import {
  closeSync,
  constants,
  existsSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmdirSync,
  type Stats,
  statSync,
  unlinkSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { NO_FOLDER_FLUSH } from "../../../platform/files/folder-sync.ts";
import { copiedNameOf, DRAFTS, fileNameOf, MARKER, segmentOf } from "./object-names.ts";
import { denialOf, denialText, fileMode, folderMode, isAllowed, shareWithGroup } from "./object-permissions.ts";

interface Target {
  readonly root: string;
  /** Identifies the object at the gate. */
  readonly path: string;
  readonly key: string;
}

interface Draft extends Target {
  /** Its name in `DRAFTS`. */
  readonly draft: string;
}

interface Reading extends Target {
  readonly position: number;
  readonly length: number;
  /** Ask the file server, and not this machine's cache, where the file system allows it. */
  readonly isDirect: boolean;
  /** Gets the bytes in place of a new buffer. */
  readonly memory?: Uint8Array<SharedArrayBuffer> | undefined;
}

/** The `code` of the error that every step throws without the marker. */
export const NO_MARKER = "NO_MARKER";
/** The `code` of an error whose message names the permissions that are in the way, and their repair. */
export const DENIED = "DENIED";

const MARKER_TEXT = "archive-node keeps files or backups in this folder, and uses it only while this file exists.\n";
/** Far more than the clocks of two machines differ. */
const ABANDONED_MS = 24 * 3_600_000;
/** FAT has the coarsest times. */
const TIME_STEP_MS = 2_000;
/** Folders such as `files/NODE-ID` stay when they are empty, because another object may be about to arrive. */
const LASTING_LEVELS = 2;
const ABSENT = ["ENOENT", "ENOTDIR"];

export const OBJECT_CALLS = {
  writeMarker: ({ root }: Target): boolean => explainingDenials(root, () => writeMarker(root)),
  listKeys: marked(listKeys),
  statObjects: marked(({ root, keys }: Target & { readonly keys: readonly string[] }) =>
    keys.flatMap((key) => {
      const stats = statOf(pathOf(root, key));
      return stats?.isFile() === true ? [{ key, sizeBytes: stats.size, etag: etagOf(stats) }] : [];
    }),
  ),
  readObject: marked((input: Reading) => ignoring(ABSENT, () => readObject(input))),
  writeDraft: marked(writeDraft),
  commitDraft: marked(commitDraft),
  discardDraft: ({ root, draft }: Draft): void => remove(join(root, DRAFTS, draft)),
  discardAbandoned: marked(({ root, nowMs }: Target & { readonly nowMs: number }): void => {
    for (const name of ignoring(ABSENT, () => readdirSync(join(root, DRAFTS))) ?? []) {
      const stats = statOf(join(root, DRAFTS, name));
      if (stats?.isFile() === true && stats.mtimeMs < nowMs - ABANDONED_MS) remove(join(root, DRAFTS, name));
    }
  }),
  deleteObject: marked(deleteObject),
};

/**
 * It does not create the folder, which may be missing because its share is not mounted.
 *
 * @returns false if the folder had a marker already
 */
export function writeMarker(root: string): boolean {
  if (statOf(join(root, MARKER)) !== undefined) return false;
  withNewFile(root, join(root, MARKER), (fd) => {
    // If root marks the folder, its owner must still be able to copy all of it.
    isAllowed(() => fchownSync(fd, statSync(root).uid, -1));
    writeFileSync(fd, MARKER_TEXT);
    fsyncSync(fd);
  });
  flushFolder(root);
  return true;
}

/** Also checks afterwards, because "no such file" means nothing if the share was unmounted meanwhile. */
function marked<Input extends Target, Result>(step: (input: Input) => Result): (input: Input) => Result {
  const check = ({ root }: Input): void => {
    if (statOf(join(root, MARKER)) === undefined) throw Object.assign(new Error("no marker"), { code: NO_MARKER });
  };
  return (input) =>
    explainingDenials(input.root, () => {
      check(input);
      try {
        return step(input);
      } finally {
        check(input);
      }
    });
}

function explainingDenials<T>(root: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    const denial = ignoring(ABSENT, () => denialOf(root, error as NodeJS.ErrnoException));
    throw denial === undefined ? error : Object.assign(new Error(denialText(denial)), { code: DENIED });
  }
}

/** The keys with this beginning, up to and including their next slash, in order. */
function listKeys({ root, key: beginning }: Target): readonly string[] {
  const parent = beginning.slice(0, beginning.lastIndexOf("/") + 1);
  const folder = parent === "" ? root : pathOf(root, parent.slice(0, -1));
  const keys = (ignoring(ABSENT, () => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const segment = segmentOf(entry.name);
    const key = `${parent}${segment}`;
    if (segment === undefined || key === MARKER || !key.startsWith(beginning)) return [];
    return (entry.isSymbolicLink() ? statSync(join(folder, entry.name)) : entry).isDirectory() ? `${key}/` : key;
  });
  return [...new Set(keys)].sort();
}

/** The size and the `etag` are those after the read. */
function readObject({ root, key, position, length, isDirect, memory }: Reading) {
  const read = (flags: number) =>
    withFile(pathOf(root, key), constants.O_RDONLY | constants.O_NONBLOCK | flags, (fd) => {
      const wanted = Math.max(0, Math.min(length, fstatSync(fd).size - position));
      const bytes = memory ?? new Uint8Array(wanted);
      const bytesRead = readSync(fd, bytes, 0, wanted, position);
      const stats = fstatSync(fd);
      return { bytes: bytes.subarray(0, bytesRead), sizeBytes: stats.size, etag: etagOf(stats) };
    });
  // Local disks refuse direct reads that are not aligned.
  return (isDirect ? ignoring(["EINVAL"], () => read(constants.O_DIRECT)) : undefined) ?? read(0);
}

/** Flushes each piece, because flushing a whole file could take minutes. */
function writeDraft(input: Draft & { readonly position: number; readonly bytes: Uint8Array }): void {
  const { root, draft, position, bytes } = input;
  const write = (fd: number): void => {
    for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at, bytes.length - at, position + at);
    fsyncSync(fd);
  };
  if (position === 0) {
    ensureFolder(root, join(root, DRAFTS));
    withNewFile(root, join(root, DRAFTS, draft), write);
  } else withFile(join(root, DRAFTS, draft), "r+", write);
}

function commitDraft({ root, key, draft, sizeBytes }: Draft & { readonly sizeBytes: number }): void {
  const [from, to] = [join(root, DRAFTS, draft), pathOf(root, key)];
  const [written, previous] = [statSync(from), statOf(to)];
  if (written.size !== sizeBytes) throw new Error(`it has stored ${written.size} of ${sizeBytes} bytes`);
  // The `etag` must change, also within one tick of the server's clock. Some shares let only an owner set times.
  if (previous?.size === sizeBytes && written.mtimeMs <= previous.mtimeMs) {
    ignoring(["EPERM"], () => utimesSync(from, written.atime, new Date(previous.mtimeMs + TIME_STEP_MS)));
  }
  for (const folder of foldersOf(root, key).toReversed()) ensureFolder(root, folder);
  renameSync(from, to);
  for (const folder of [...foldersOf(root, key), root]) flushFolder(folder);
}

function deleteObject({ root, key }: Target): void {
  const path = pathOf(root, key);
  remove(path);
  ignoring(ABSENT, () => flushFolder(dirname(path)));
  for (const folder of foldersOf(root, key).slice(0, -LASTING_LEVELS)) {
    ignoring([...ABSENT, "ENOTEMPTY", "EEXIST", "EBUSY"], () => rmdirSync(folder));
  }
}

function pathOf(root: string, key: string): string {
  return key.split("/").reduce((folder, segment) => {
    const copied = join(folder, copiedNameOf(segment));
    return segment.includes(":") && existsSync(copied) ? copied : join(folder, fileNameOf(segment));
  }, root);
}

/** The folders between the root and an object, innermost first. */
function foldersOf(root: string, key: string): readonly string[] {
  return [...key.matchAll(/\//g)].map(({ index }) => pathOf(root, key.slice(0, index))).reverse();
}

/** Without the inode number and the change time, which a new mount or a new owner can change. */
const etagOf = ({ size, mtimeMs }: Stats): string => `"${size}@${mtimeMs}"`;
const statOf = (path: string): Stats | undefined => ignoring(ABSENT, () => statSync(path));
const remove = (path: string): void => ignoring(ABSENT, () => unlinkSync(path));
const flushFolder = (path: string): void => ignoring([...NO_FOLDER_FLUSH], () => withFile(path, "r", fsyncSync));

function ensureFolder(root: string, path: string): void {
  if (statOf(path) !== undefined) return;
  const top = statSync(root);
  ignoring(["EEXIST"], () => {
    mkdirSync(path, folderMode(top));
    // Another member of the group could have put a link in its place.
    withFile(path, constants.O_DIRECTORY | constants.O_NOFOLLOW, (fd) => shareWithGroup(fd, top));
  });
}

function withNewFile(root: string, path: string, write: (fd: number) => void): void {
  const top = statSync(root);
  const shareAndWrite = (fd: number): void => {
    shareWithGroup(fd, top);
    write(fd);
  };
  withFile(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, shareAndWrite, fileMode(top));
}

function withFile<T>(path: string, flags: string | number, use: (fd: number) => T, mode?: number): T {
  const fd = openSync(path, flags, mode);
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}

function ignoring<T>(codes: readonly unknown[], call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code)) return undefined;
    throw error;
  }
}
