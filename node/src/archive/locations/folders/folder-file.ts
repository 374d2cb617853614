/** An open file in the folder of a source. Its bytes come from another thread, through shared memory. */
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { perThread } from "../../../platform/threads/this-thread.ts";
import { type ByteSource, type FileSource, READ_BYTES } from "../../warc/index.ts";
import { callFolder } from "./folder-access.ts";
import { CALLS_PER_FOLDER } from "./folder-gate.ts";
import { copyBytes, sharedMemory } from "./shared-memory.ts";
import type { InputOf } from "./system-calls.ts";

export interface FolderFile {
  readonly source: FileSource & Required<ByteSource>;
  /** When it was opened. */
  readonly version: string;
}

/** Reads that wait for their turn take no memory. */
const turns = perThread(() => new Semaphore(CALLS_PER_FOLDER));

/**
 * It and its reads throw as `callFolder`.
 *
 * @param changed - what a read throws if the file has changed since it was opened
 */
export async function openFolderFile(input: InputOf<"open">, changed?: () => Error): Promise<FolderFile> {
  const { root, path } = input;
  const { fd, size, version } = await callFolder("open", input);
  let isClosed = false;
  let readers = 0;

  const readPart = async (position: number, target: Uint8Array): Promise<number> => {
    using _turn = await turns().acquire(root);
    const length = Math.min(target.length, READ_BYTES);
    const result = await sharedMemory.use(async (shared) => {
      const read = await callFolder("read", { root, path, fd, position, length, memory: shared.buffer });
      copyBytes(shared, target, read.bytesRead);
      return read;
    });
    if (changed !== undefined && result.version !== version) throw changed();
    return result.bytesRead;
  };
  /** The system gives the number of a closed file to the next one, so reads must end first. */
  const closeIfUnused = (): void => {
    // Nobody waits for this, and a file that was only read loses nothing if it cannot be closed.
    if (isClosed && readers === 0) callFolder("close", { root, path, fd }).catch(() => undefined);
  };
  const readInto = async (position: number, buffer: Uint8Array): Promise<number> => {
    if (isClosed) throw new Error(`${path} is closed`);
    const wanted = Math.min(buffer.length, size - position);
    let filled = 0;
    readers += 1;
    try {
      while (filled < wanted) {
        const bytesRead = await readPart(position + filled, buffer.subarray(filled, wanted));
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return filled;
    } finally {
      readers -= 1;
      closeIfUnused();
    }
  };
  const read = async (position: number, length: number): Promise<Uint8Array> => {
    const buffer = Buffer.allocUnsafeSlow(Math.max(0, Math.min(length, size - position)));
    return buffer.subarray(0, await readInto(position, buffer));
  };
  const close = async (): Promise<void> => {
    if (isClosed) return;
    isClosed = true;
    closeIfUnused();
  };
  return { version, source: { path, size, isReusable: true, read, readInto, [Symbol.asyncDispose]: close } };
}
