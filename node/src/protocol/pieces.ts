/**
 * Messages of `GET /blob/{hash}/pieces`: the SHA-256 of each piece of a file, concatenated, 32 bytes each. With them
 * the holder of a damaged copy finds out which pieces to fetch again. Only the hash of the whole file proves that the
 * file is right.
 */
import { createHash } from "node:crypto";

export const DIGEST_BYTES = 32;
const MIN_PIECE_BYTES = 1024 ** 2;
export const MAX_PIECES = 8_192;

/** The same for every holder of a file: a mebibyte, doubled until the list is no longer than 256 KiB. */
export function pieceBytesOf(size: number): number {
  let bytes = MIN_PIECE_BYTES;
  while (size > bytes * MAX_PIECES) bytes *= 2;
  return bytes;
}

/** @param chunks - the file from its beginning, in chunks of any size */
export async function* pieceDigests(
  chunks: AsyncIterable<Uint8Array>,
  pieceBytes: number,
): AsyncGenerator<Uint8Array, void> {
  let digest = createHash("sha256");
  let length = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + pieceBytes - length);
      digest.update(part);
      length += part.length;
      at += part.length;
      if (length < pieceBytes) continue;
      yield digest.digest();
      digest = createHash("sha256");
      length = 0;
    }
  }
  if (length > 0) yield digest.digest();
}
