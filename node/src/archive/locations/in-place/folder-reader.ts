/** Reads the files of a folder in place. Each read is followed by a check that the file has not been written. */
import { createHash } from "node:crypto";
import { constants, type Stats } from "node:fs";
import { type FileHandle, open, realpath } from "node:fs/promises";
import { join } from "node:path";
import { StorageError } from "../../storage/errors.ts";
import { type FileSource, fileSource, isCompressed } from "../../warc/byte-source.ts";
import type { ByteSource } from "../../warc/record.ts";
import { SourceError } from "../errors.ts";
import type { SiteFile, SiteReader } from "./place.ts";

const SAMPLE_BYTES = 1 << 16;
export const CHANGED = "it was changed, moved or deleted";

/** Without the inode number, which some file systems assign anew at each mount. */
export const versionOf = ({ size, mtimeMs, ctimeMs }: Stats): string => `${size} ${mtimeMs} ${ctimeMs}`;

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

/** @param isConfined - see {@link openConfined} */
export function folderReader(root: string, isConfined: boolean): SiteReader {
  const reader: SiteReader = {
    open: async (file) => {
      const path = join(root, file.path);
      // Opening a named pipe would block.
      const opening = isConfined ? openConfined(path) : open(path, constants.O_RDONLY | constants.O_NONBLOCK);
      const handle = await explained(file, opening);
      try {
        return await explained(file, guarded(file, path, handle));
      } catch (error) {
        await handle.close();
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

/** @throws {SourceError} `NOT_ALLOWED` if a part of the path is a symbolic link */
export async function openConfined(path: string): Promise<FileHandle> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    // Linux names the file that was opened, so that no link can be swapped in between.
    const real = await realpath(process.platform === "linux" ? `/proc/self/fd/${file.fd}` : path);
    if (real === path && (await file.stat()).isFile()) return file;
    throw new SourceError("NOT_ALLOWED", { reason: `${path} is no longer a regular file in its folder` });
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function guarded(file: SiteFile, path: string, handle: FileHandle): Promise<FileSource> {
  const changed = () => new StorageError("SOURCE_UNAVAILABLE", { source: file.source, reason: CHANGED });
  const source = fileSource(path, handle, file.size);
  const version = versionOf(await handle.stat());
  if (version !== file.version) {
    const mayBeSame = file.sample !== undefined && contentPart(version) === contentPart(file.version);
    if (!mayBeSame || (await sampleOf(source)) !== file.sample) throw changed();
  }
  const checked = async <T>(reading: Promise<T>): Promise<T> => {
    const result = await reading;
    if (versionOf(await handle.stat()) !== version) throw changed();
    return result;
  };
  return {
    ...source,
    // Only its ends were compared, so an earlier verification does not apply.
    ...(version !== file.version && { version }),
    read: (position, length) => explained(file, checked(source.read(position, length))),
    readInto: (position, buffer) => explained(file, checked(source.readInto(position, buffer))),
  };
}

/** Readers see the reason, so it has no path. */
async function explained<T>({ source }: SiteFile, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof StorageError) throw error;
    const { code = "it cannot be read" } = error as NodeJS.ErrnoException;
    const reason = { ENOENT: "it is not in its folder", EACCES: "permission denied" }[code] ?? code;
    throw new StorageError("SOURCE_UNAVAILABLE", { source, reason }, { cause: error });
  }
}
