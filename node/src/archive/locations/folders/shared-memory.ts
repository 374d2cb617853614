/** Memory through which bytes reach or leave a thread of a folder. A message would copy them into new buffers twice. */
import { MemoryPool } from "../../../platform/lifecycle/memory-pool.ts";

/** The work of one call, which a slow share must finish within the time limit of `FolderGate`. */
export const PIECE_BYTES = 2 * 1024 ** 2;

export const sharedMemory = new MemoryPool(() => Buffer.from(new SharedArrayBuffer(PIECE_BYTES)));

/** `copy` and `set` go through shared memory byte by byte unless both sides are aligned. `fill` uses `memcpy`. */
export function copyBytes(from: Uint8Array, to: Uint8Array, length: number): Buffer {
  const target = Buffer.from(to.buffer, to.byteOffset, length);
  return length === 0 ? target : target.fill(from);
}
