/** Reads the files of a folder in place. Each read is followed by a check that the file has not been written. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { StorageError } from "../../storage/errors.ts";
import { type ByteSource, type FileSource, isCompressed } from "../../warc/index.ts";
import { isNotResponding, NOT_RESPONDING } from "../errors.ts";
import { type FolderFile, openFolderFile } from "../folders/folder-file.ts";
import type { SiteFile, SiteReader } from "./place.ts";

const SAMPLE_BYTES = 1 << 16;
export const CHANGED = "it was changed, moved or deleted";

/** Renaming a file, linking it or changing its permissions leaves this part of a version as it is. */
const contentPart = (version: string): string => version.slice(0, version.lastIndexOf(" "));

/**
 * A digest of both ends of a compressed file. Together with the checksums of its records, it lets the file be served
 * after a change of its metadata alone, until it has been read again.
 *
 * @returns `undefined` if the file is not compressed
 */
async function sampleOf(file: ByteSource): Promise<string | undefined> {
  const start = await file.read(0, SAMPLE_BYTES);
  if (!isCompressed(start.subarray(0, 4))) return undefined;
  const end = await file.read(Math.max(0, file.size - SAMPLE_BYTES), SAMPLE_BYTES);
  return createHash("sha256").update(start).update(end).digest("base64url").slice(0, 22);
}

/** @param isConfined - no part of a path may be a symbolic link */
export function folderReader(root: string, isConfined: boolean): SiteReader {
  const reader: SiteReader = {
    open: async (file) => {
      const path = join(root, file.path);
      const opened = await explained(
        file,
        openFolderFile({ root, path, isConfined }, () => changed(file)),
      );
      try {
        return await explained(file, guarded(file, opened));
      } catch (error) {
        await opened.source[Symbol.asyncDispose]();
        throw error;
      }
    },
    sampleOf: async (file) => {
      await using source = await reader.open(file);
      return await sampleOf(source);
    },
    [Symbol.asyncDispose]: async () => undefined,
  };
  return reader;
}

const changed = ({ source }: SiteFile): Error => new StorageError("SOURCE_UNAVAILABLE", { source, reason: CHANGED });

async function guarded(file: SiteFile, { source, version }: FolderFile): Promise<FileSource> {
  if (version !== file.version) {
    const mayBeSame = file.sample !== undefined && contentPart(version) === contentPart(file.version);
    if (!mayBeSame || (await sampleOf(source)) !== file.sample) throw changed(file);
  }
  return {
    ...source,
    // Only its ends were compared, so an earlier verification does not apply.
    ...(version !== file.version && { version }),
    read: (position, length) => explained(file, source.read(position, length)),
    readInto: (position, buffer) => explained(file, source.readInto(position, buffer)),
  };
}

/** Readers see the reason, so it has no path. */
async function explained<T>({ source }: SiteFile, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof StorageError) throw error;
    if (isNotResponding(error)) throw new StorageError("SOURCE_UNAVAILABLE", { source, reason: NOT_RESPONDING });
    const { code = "it cannot be read" } = error as NodeJS.ErrnoException;
    const reason = { ENOENT: "it is not in its folder", EACCES: "permission denied" }[code] ?? code;
    throw new StorageError("SOURCE_UNAVAILABLE", { source, reason }, { cause: error });
  }
}
