/** Reads a file from its storage, for checks and audits. Bytes in a cache say nothing about those that are stored. */
import { constants, type FileHandle, open } from "node:fs/promises";
import type { StoredState } from "../locations/file-locations.ts";
import { storageErrorOf } from "../storage/errors.ts";
import { type FileSource, READ_BYTES, reusedChunks } from "../warc/index.ts";

/** Direct I/O needs positions, lengths and memory that are aligned to the blocks of the device. */
const BLOCK_BYTES = 4_096;

/** Like `reusedChunks`. @param state - of the file, from before it was opened */
export async function* uncachedChunks(
  source: FileSource,
  state: StoredState | undefined,
  start: number,
  end: number,
): AsyncGenerator<Uint8Array, void> {
  source.dropCache?.();
  const isOnVolume = state !== undefined && state.source === undefined && state.version === source.version;
  await using handle = isOnVolume ? await openDirect(source.path) : undefined;
  yield* reusedChunks(handle === undefined ? source : directSource(source, handle), start, end);
}

/** @returns `undefined` if the system or the file system cannot bypass its page cache */
async function openDirect(path: string): Promise<FileHandle | undefined> {
  if (process.platform !== "linux") return undefined;
  return open(path, constants.O_RDONLY | constants.O_DIRECT).catch(() => undefined);
}

/** Its `readInto` allows one call at a time. */
function directSource(source: FileSource, handle: FileHandle): FileSource {
  const wholeBlocks = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
  const capacity = wholeBlocks(Math.min(source.size + 1, READ_BYTES));
  // V8 maps a resizable buffer at the start of a page.
  const aligned = new Uint8Array(new ArrayBuffer(capacity, { maxByteLength: capacity }));
  const read = async (position: number, length: number): Promise<Uint8Array> => {
    const skipped = position % BLOCK_BYTES;
    const wanted = Math.min(capacity, wholeBlocks(skipped + length));
    try {
      const { bytesRead } = await handle.read(aligned, 0, wanted, position - skipped);
      return aligned.subarray(skipped, Math.min(bytesRead, skipped + length));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EINVAL") return source.read(position, length);
      throw storageErrorOf(error, source.path) ?? error;
    }
  };
  return {
    ...source,
    readInto: async (position, buffer) => {
      if (buffer.length === 0) return 0;
      const bytes = await read(position, buffer.length);
      buffer.set(bytes);
      return bytes.length;
    },
  };
}
