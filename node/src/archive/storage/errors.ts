/** Failures of the volume and of the index files on it. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface StorageErrorDetails {
  /** An index file is corrupt. */
  readonly INDEX_DAMAGED: { readonly file: string; readonly reason: string };
  /** A later version of the program wrote the index file, in a form this one does not know. */
  readonly INDEX_NEWER: { readonly file: string; readonly version: number; readonly known: number };
  /** Another program holds a lock on an index file. */
  readonly INDEX_LOCKED: { readonly file: string; readonly reason: string };
  /** No space is left, or less than the node keeps in reserve. */
  readonly DISK_FULL: { readonly reason: string };
  /** The volume refuses writes. */
  readonly DISK_READ_ONLY: { readonly reason: string };
  /** The volume returns I/O errors. */
  readonly DISK_FAILED: { readonly reason: string };
  /** The process or the machine has reached its limit of open files. */
  readonly HANDLES_EXHAUSTED: { readonly reason: string };
  /** The index names a file that the volume does not have. */
  readonly BLOB_MISSING: { readonly hash: string };
  /** The bytes are only in a bucket, and reading them failed. */
  readonly BUCKET_FAILED: { readonly hash: string; readonly reason: string };
  /** The bytes were only in a bucket, and the object was replaced or deleted. */
  readonly BUCKET_LOST: { readonly hash: string };
  /** The file stays at its source, and cannot be read there now. That does not make it lost. */
  readonly SOURCE_UNAVAILABLE: { readonly source: string; readonly reason: string };
  /** The file stayed at its source, and a check found that it was deleted or replaced there. */
  readonly SOURCE_LOST: { readonly hash: string; readonly source: string };
  /** The file of this hash does not hold a record where the index has one: it changed after it was stored. */
  readonly BLOB_DAMAGED: { readonly hash: string; readonly offset: number; readonly reason: string };
  /** The file of this hash has other content, or cannot be read. */
  readonly BLOB_CORRUPT: { readonly hash: string; readonly reason: string };
  /** The index is intact but did not respond in time. */
  readonly INDEX_SLOW: { readonly afterMs: number };
}
export type StorageErrorCode = keyof StorageErrorDetails;

const MESSAGES: { readonly [C in StorageErrorCode]: (details: StorageErrorDetails[C]) => string } = {
  INDEX_DAMAGED: ({ file, reason }) =>
    `${file} is damaged (${reason}): stop the node and run archive-node rebuild --data DIR; no archived file is lost`,
  INDEX_NEWER: ({ file, version, known }) =>
    `${file} was written by a later version of archive-node (schema ${version}, this one knows up to ${known}): run that` +
    " version, or rebuild the index with archive-node rebuild --data DIR; no archived file is lost",
  INDEX_LOCKED: ({ file, reason }) =>
    `${file} is locked by another program (${reason}): stop the program that reads or copies it, then try again`,
  DISK_FULL: ({ reason }) => `not enough space on the node's volume (${reason}): free space or grow the volume`,
  DISK_READ_ONLY: ({ reason }) => `the node's volume cannot be written (${reason}): check the volume and its owner`,
  DISK_FAILED: ({ reason }) => `the node's volume is failing (${reason}): check the volume`,
  HANDLES_EXHAUSTED: ({ reason }) =>
    `too many files are open (${reason}): raise the limit of open files, check the number of connections`,
  BLOB_MISSING: ({ hash }) =>
    `the archived file ${hash} is not on the volume: upload it again, or restore it from a backup`,
  BUCKET_FAILED: ({ hash, reason }) =>
    `the archived file ${hash} is in the bucket of the object store, which cannot be read now: ${reason}`,
  BUCKET_LOST: ({ hash }) =>
    `the bucket of the object store no longer has the archived file ${hash}, or its content differs: check that objectStore names the same bucket and prefix as before; otherwise upload the file again, or restore it from a backup`,
  SOURCE_UNAVAILABLE: ({ source, reason }) =>
    `a file of the source "${source}" cannot be read now (${reason}): see the status of the source`,
  SOURCE_LOST: ({ hash, source }) =>
    `the archived file ${hash} was deleted or changed at the source "${source}": put it back there, or withdraw it`,
  BLOB_DAMAGED: ({ hash, offset, reason }) =>
    `the archived file ${hash} is damaged at byte ${offset} (${reason}): restore it from a backup`,
  BLOB_CORRUPT: ({ hash, reason }) =>
    `the archived file ${hash} is damaged (${reason}): upload it again, or restore it from a backup`,
  INDEX_SLOW: ({ afterMs }) =>
    `the index did not respond within ${Math.round(afterMs / 1000)} s: check the volume and what else uses it`,
};

export const StorageError = errorKind<StorageErrorDetails>("StorageError", MESSAGES);
export type StorageError<C extends StorageErrorCode = StorageErrorCode> = CodedErrorOf<StorageErrorDetails, C>;

const FILE_FAULTS: ReadonlySet<StorageErrorCode> = new Set([
  "BLOB_MISSING",
  "BLOB_DAMAGED",
  "BLOB_CORRUPT",
  "BUCKET_LOST",
  "SOURCE_LOST",
  "DISK_FAILED",
]);

/** Whether reading a stored file failed because of that file, and not because a bucket or the node is unavailable. */
export function isFileFault(error: unknown): error is StorageError {
  return error instanceof StorageError && FILE_FAULTS.has(error.code);
}

/** Codes of failures that a file and a reason describe. */
type Described =
  | "INDEX_DAMAGED"
  | "INDEX_LOCKED"
  | "DISK_FULL"
  | "DISK_READ_ONLY"
  | "DISK_FAILED"
  | "HANDLES_EXHAUSTED";

const BY_SYSTEM_CODE: ReadonlyMap<unknown, Described> = new Map([
  ["ENOSPC", "DISK_FULL"],
  ["EDQUOT", "DISK_FULL"],
  ["EFBIG", "DISK_FULL"],
  ["EROFS", "DISK_READ_ONLY"],
  ["EACCES", "DISK_READ_ONLY"],
  ["EPERM", "DISK_READ_ONLY"],
  ["EIO", "DISK_FAILED"],
  ["EMFILE", "HANDLES_EXHAUSTED"],
  ["ENFILE", "HANDLES_EXHAUSTED"],
]);
/** SQLite's primary result codes: <https://www.sqlite.org/rescode.html>. */
const BY_SQLITE_CODE: ReadonlyMap<number, Described> = new Map([
  [5, "INDEX_LOCKED"],
  [6, "INDEX_LOCKED"],
  [8, "DISK_READ_ONLY"],
  [10, "DISK_FAILED"],
  [11, "INDEX_DAMAGED"],
  [13, "DISK_FULL"],
  [14, "DISK_FAILED"],
  [26, "INDEX_DAMAGED"],
]);

/** The storage failure behind a system or SQLite error; `undefined` when it is something else. */
export function storageErrorOf(error: unknown, file: string): StorageError | undefined {
  if (error instanceof StorageError) return error;
  if (!(error instanceof Error)) return undefined;
  const { code, errcode } = error as { readonly code?: unknown; readonly errcode?: unknown };
  const found = typeof errcode === "number" ? BY_SQLITE_CODE.get(errcode & 0xff) : BY_SYSTEM_CODE.get(code);
  return found && new StorageError(found, { file, reason: error.message }, { cause: error });
}
