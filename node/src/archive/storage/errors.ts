/** Failures of the volume and of the index files on it. Codes are log-stable: add, never rename. */

import { errorKind } from "../../contract/coded-error.ts";
import { sizeText } from "../../contract/input/size-input.ts";
import { REPAIR_JOURNAL } from "../../contract/message-phrases.ts";

const DAMAGED_JOURNAL = "the journal is damaged";
const REBUILD = "archive-node rebuild --data DIR (in Kubernetes: kubectl archive rebuild ARCHIVE)";
export const REBUILD_ADVICE = `stop the node and run ${REBUILD}`;

/** Recognises `JOURNAL_DAMAGED` in a stored report, which has no code. So the beginning of its message is a format. */
export const isAboutJournalDamage = (message: string | undefined): boolean =>
  message?.startsWith(DAMAGED_JOURNAL) === true;

export const StorageError = errorKind("StorageError", {
  /** An index file is corrupt. */
  INDEX_DAMAGED: ({ file, reason }: { file: string; reason: string }) =>
    `${file} is damaged (${reason}): ${REBUILD_ADVICE}; no archived file is lost`,
  /** Lines of the journal have changed since they were written. */
  JOURNAL_DAMAGED: ({ reason }: { reason: string }) =>
    `${DAMAGED_JOURNAL} (${reason}), so restrictions could be lost: ${REPAIR_JOURNAL}`,
  /** A later version of the program wrote the index file, in a form this one does not know. */
  INDEX_NEWER: ({ file, version, known }: { file: string; version: number; known: number }) =>
    `${file} was written by a later version of archive-node (schema ${version}, this one knows up to ${known}): run that` +
    ` version, or rebuild the index with ${REBUILD}; no archived file is lost`,
  /** Another program holds a lock on an index file. */
  INDEX_LOCKED: ({ file, reason }: { file: string; reason: string }) =>
    `${file} is locked by another program (${reason}): stop the program that reads or copies it, then try again`,
  /** No space is left, or less than the node keeps in reserve. */
  DISK_FULL: ({ reason }: { reason: string }) =>
    `not enough space on the node's volume (${reason}): free space or grow the volume`,
  /** A copy would take the space that is kept for the archive's own files. */
  NO_ROOM_FOR_COPIES: () =>
    "the rest of the node's volume is kept for the archive's own files: free space or grow the volume",
  /** The file would take its collection beyond its quota. */
  QUOTA_REACHED: ({ collection, quota, leftBytes }: { collection: string; quota: number; leftBytes: number }) =>
    `"${collection}" has ${Math.max(0, leftBytes)} bytes left of its quota of ${sizeText(quota)}: raise the quota, or withdraw files`,
  /** The volume refuses writes. */
  DISK_READ_ONLY: ({ reason }: { reason: string }) =>
    `the node's volume cannot be written (${reason}): check the volume and its owner`,
  /** A file cannot be renamed from one part of the data folder to another. */
  VOLUME_SPLIT: () =>
    "new files cannot be stored, because blobs/ and the rest of the data folder are on different mounts: move them onto one volume; to keep files on a share, set objectStore.folder",
  /** The volume returns I/O errors. */
  DISK_FAILED: ({ reason }: { reason: string }) => `the node's volume is failing (${reason}): check the volume`,
  /** The process or the machine has reached its limit of open files. */
  HANDLES_EXHAUSTED: ({ reason }: { reason: string }) =>
    `too many files are open (${reason}): raise the limit of open files, check the number of connections`,
  /** The index names a file that the volume does not have. */
  BLOB_MISSING: ({ hash }: { hash: string }) =>
    `the archived file ${hash} is not on the volume: upload it again, or restore it from a backup`,
  /** The bytes are only in a bucket, and reading them failed. */
  BUCKET_FAILED: ({ hash, reason }: { hash: string; reason: string }) =>
    `the archived file ${hash} is in the bucket or folder of the object store, which cannot be read now: ${reason}`,
  /** The bytes were only in a bucket, and the object was replaced or deleted. */
  BUCKET_LOST: ({ hash }: { hash: string }) =>
    `the object store no longer has the archived file ${hash}, or its content differs: check that objectStore names the same bucket or folder and prefix as before; otherwise upload the file again, or restore it from a backup`,
  /** The file stays at its source, and cannot be read there now. That does not make it lost. */
  SOURCE_UNAVAILABLE: ({ source, reason }: { source: string; reason: string }) =>
    `a file of the source "${source}" cannot be read now (${reason}): see the status of the source`,
  /** The file stayed at its source, and a check found that it was deleted or replaced there. */
  SOURCE_LOST: ({ hash, source }: { hash: string; source: string }) =>
    `the archived file ${hash} was deleted or changed at the source "${source}": put it back there, or withdraw it`,
  /** The file of this hash does not hold a record where the index has one: it changed after it was stored. */
  BLOB_DAMAGED: ({ hash, offset, reason }: { hash: string; offset: number; reason: string }) =>
    `the archived file ${hash} is damaged at byte ${offset} (${reason}): restore it from a backup`,
  /** The file of this hash has other content, or cannot be read. */
  BLOB_CORRUPT: ({ hash, reason }: { hash: string; reason: string }) =>
    `the archived file ${hash} is damaged (${reason}): upload it again, or restore it from a backup`,
  /** The index is intact but did not respond in time. */
  INDEX_SLOW: ({ afterMs }: { afterMs: number }) =>
    `the index did not respond within ${Math.round(afterMs / 1000)} s: check the volume and what else uses it`,
});
export type StorageError<Code = string> = Extract<typeof StorageError.prototype, { code: Code }>;

export const isJournalDamage = (error: unknown): boolean =>
  error instanceof StorageError && error.code === "JOURNAL_DAMAGED";

const FILE_FAULTS: ReadonlySet<StorageError["code"]> = new Set([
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
  "INDEX_DAMAGED" | "INDEX_LOCKED" | "DISK_FULL" | "DISK_READ_ONLY" | "DISK_FAILED" | "HANDLES_EXHAUSTED";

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
  if (code === "EXDEV") return new StorageError("VOLUME_SPLIT", {}, { cause: error });
  const found = typeof errcode === "number" ? BY_SQLITE_CODE.get(errcode & 0xff) : BY_SYSTEM_CODE.get(code);
  return found && new StorageError(found, { file, reason: error.message }, { cause: error });
}

/** The journal lacks lines that the catalog has applied. */
export function lostEndError(journal: string): Error {
  return new StorageError("INDEX_DAMAGED", {
    file: journal,
    reason: "it is shorter than the offset recorded in the catalog",
  });
}
