/**
 * Recognises a file that a copy program has created at its final size, and not filled yet. Its modification time does not
 * tell: the copy may pause, and some programs keep that time in the past until they are done.
 */
import { closeSync, constants, openSync, readSync } from "node:fs";
import type { ExactStats } from "../../../platform/files/exact-stats.ts";

/** No complete WARC, ARC or ZIP file ends with this many zero bytes. */
const TAIL_BYTES = 16;
/** After this time the zeros count as padding or damage, and the rest of the file is read. */
const PATIENCE_MS = 7 * 86_400_000;

export const UNFILLED = "it ends with zeros, as an unfinished copy does; it is read when it is filled, or after a week";

/** It blocks its thread. A file that cannot be read is left to its reader, which reports why. */
export function isUnfilled(path: string, { size, mtimeMs, ctimeMs, birthtimeMs }: ExactStats, nowMs: number): boolean {
  const isRecent = [mtimeMs, birthtimeMs || ctimeMs].some((ms) => Math.abs(nowMs - ms) < PATIENCE_MS);
  if (!isRecent || size < TAIL_BYTES) return false;
  try {
    using opened = new DisposableStack();
    const fd = opened.adopt(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), closeSync);
    const tail = new Uint8Array(TAIL_BYTES);
    return readSync(fd, tail, 0, TAIL_BYTES, size - TAIL_BYTES) === TAIL_BYTES && tail.every((byte) => byte === 0);
  } catch {
    return false;
  }
}
