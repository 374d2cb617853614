/** Decodes the beginning of a record from its first stored bytes, for readers that need only its heads. Pure. */
import { constants, gunzipSync } from "node:zlib";

/** @returns `undefined` if the record is neither uncompressed WARC nor in an intact gzip member */
export function recordStart(stored: Uint8Array): Buffer | undefined {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  try {
    const start = bytes[0] === 0x1f ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes;
    return start.toString("latin1", 0, 5) === "WARC/" ? start : undefined;
  } catch {
    return undefined;
  }
}
