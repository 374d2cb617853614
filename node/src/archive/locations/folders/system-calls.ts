/** The system calls on the folders of sources and buckets. Each may block its thread while a file server hangs. */

import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { CodedError, codedErrorOf } from "../../../contract/coded-error.ts";
import { EXACT, type ExactStats, exactStats } from "../../../platform/files/exact-stats.ts";
import { SourceError } from "../errors.ts";
import { OBJECT_CALLS } from "./object-calls.ts";
import { type Ownership, ownershipOf } from "./object-permissions.ts";
import { isUnfilled } from "./unfilled-file.ts";

export interface FolderPath {
  /** The folder of the source or the bucket. */
  readonly root: string;
  /** The root, or a path that begins with it. */
  readonly path: string;
}

export interface FolderEntry {
  readonly name: string;
  readonly isFolder: boolean;
  readonly isFile: boolean;
}

interface Descriptor extends FolderPath {
  readonly fd: number;
}

interface ReadInput extends Descriptor {
  readonly position: number;
  readonly length: number;
  readonly memory: SharedArrayBuffer;
}

/** Without the inode number, which some file systems assign anew at each mount. */
export const versionOf = ({ size, mtimeMs, ctimeMs }: Pick<ExactStats, "size" | "mtimeMs" | "ctimeMs">): string =>
  `${size} ${mtimeMs} ${ctimeMs}`;

const CALLS = {
  ...OBJECT_CALLS,
  realPath: ({ path }: FolderPath): string => realpathSync.native(path),
  list: ({ path }: FolderPath): readonly FolderEntry[] =>
    readdirSync(path, { withFileTypes: true }).map((entry) => ({
      name: entry.name,
      isFolder: entry.isDirectory(),
      isFile: entry.isFile(),
    })),
  stat: ({ path }: FolderPath): ExactStats => exactStats(statSync(path, EXACT)),
  ownership: ({ path }: FolderPath): Ownership => ownershipOf(path),
  checkReadable: ({ path }: FolderPath): void => accessSync(path, constants.R_OK),
  isUnfilled: ({ path, stats, nowMs }: FolderPath & { readonly stats: ExactStats; readonly nowMs: number }): boolean =>
    isUnfilled(path, stats, nowMs),
  open,
  /** The version is that after the read. */
  read: ({ fd, position, length, memory }: ReadInput): { readonly bytesRead: number; readonly version: string } => ({
    bytesRead: readSync(fd, new Uint8Array(memory), 0, length, position),
    version: versionOf(fstatSync(fd)),
  }),
  close: ({ fd }: Descriptor): void => closeSync(fd),
};

export type CallName = keyof typeof CALLS;
export type InputOf<N extends CallName> = Parameters<(typeof CALLS)[N]>[0];
export type ResultOf<N extends CallName> = ReturnType<(typeof CALLS)[N]>;
export type FolderCall = { [N in CallName]: { readonly name: N; readonly input: InputOf<N> } }[CallName];

/** Plain data, because an error loses its code on the way to another thread. */
export type Outcome =
  | { readonly value: unknown }
  | { readonly coded: Pick<CodedError, "name" | "code" | "details" | "message"> }
  | { readonly system: Pick<NodeJS.ErrnoException, "message" | "code" | "syscall"> };

export function perform({ name, input }: FolderCall): Outcome {
  try {
    return { value: CALLS[name](input as never) };
  } catch (error) {
    return failureOf(error);
  }
}

export function failureOf(error: unknown): Outcome {
  if (error instanceof CodedError) {
    const { name, code, details, message } = error as CodedError;
    return { coded: { name, code, details, message } };
  }
  const { message, code, syscall } = error as NodeJS.ErrnoException;
  return { system: { message, ...(code !== undefined && { code }), ...(syscall !== undefined && { syscall }) } };
}

export function unwrap(outcome: Outcome): unknown {
  if ("value" in outcome) return outcome.value;
  if ("coded" in outcome) throw codedErrorOf(outcome.coded);
  throw Object.assign(new Error(outcome.system.message), outcome.system);
}

/** @throws {SourceError} `NOT_ALLOWED` if the file is confined, and a part of its path is a symbolic link */
function open({ path, isConfined }: FolderPath & { readonly isConfined: boolean }) {
  // Opening a named pipe would block.
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | (isConfined ? constants.O_NOFOLLOW : 0));
  try {
    const stats = fstatSync(fd);
    // Linux names the file that was opened, so that no link can be swapped in between.
    const opened = process.platform === "linux" ? `/proc/self/fd/${fd}` : path;
    if (isConfined && !(stats.isFile() && realpathSync.native(opened) === path))
      throw new SourceError("NOT_ALLOWED", { reason: `${path} is no longer a regular file in its folder` });
    return { fd, size: stats.size, version: versionOf(stats) };
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}
