/** Turns the bytes of a list into text. Nothing is guessed: see `saved-text.ts`. Pure. */
import { gunzipSync } from "node:zlib";
import { EncodingError, evidentEncoding, NAME_THE_ENCODING } from "../../contract/input/saved-text.ts";
import { isZip } from "./zip-in-memory.ts";

/** Decompressed. A million URLs take half of it. */
export const MAX_FILE_BYTES = 256 * 1024 ** 2;

/** Text has no three zero bytes in a row, not even in UTF-16. */
export function isBinary(content: Uint8Array): boolean {
  const start = Buffer.from(content.subarray(0, 1_024)).toString("latin1");
  return isZip(content) || start.startsWith("%PDF-") || start.includes("\0\0\0");
}

/** Whether the list can be read only with a named encoding. @param content - not compressed */
export const needsEncoding = (content: Uint8Array): boolean =>
  evidentEncoding(content) === undefined && !isBinary(content);

/** @throws if the compressed data is damaged or too large */
export function unpacked(bytes: Uint8Array, maxOutputLength = MAX_FILE_BYTES): Uint8Array {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  // The last four bytes have the size, so that the result need not be joined from chunks.
  const size = Buffer.from([...bytes.subarray(-4), 0, 0]).readUInt32LE();
  return gunzipSync(bytes, { maxOutputLength, chunkSize: Math.max(16 * 1024, Math.min(size, maxOutputLength) + 1) });
}

/**
 * Converts a list from the encoding that the user has named. One whose bytes tell their encoding stays as it is.
 *
 * @throws {EncodingError}; as `unpacked`
 */
export function inUnicode(bytes: Uint8Array, encoding: string | undefined, maxBytes?: number): Uint8Array {
  if (!encoding) return bytes;
  const decoder = decoderOf(encoding);
  const content = unpacked(bytes, maxBytes);
  if (!needsEncoding(content)) return content;
  try {
    return Buffer.from(decoder.decode(content));
  } catch (cause) {
    throw new EncodingError(`it is not in the encoding ${decoder.encoding}`, { cause });
  }
}

function decoderOf(encoding: string): InstanceType<typeof TextDecoder> {
  try {
    return new TextDecoder(encoding, { fatal: true });
  } catch (cause) {
    throw new EncodingError(`"${encoding}" is no encoding: use a name such as windows-1252`, { cause });
  }
}

/**
 * The text in pieces of at least this many bytes. A piece does not end between CR and LF.
 *
 * @throws {EncodingError}
 */
export function* textPieces(bytes: Uint8Array, pieceBytes: number): Generator<string, void> {
  const encoding = evidentEncoding(bytes);
  if (encoding === undefined) throw new EncodingError(NAME_THE_ENCODING);
  const decoder = new TextDecoder(encoding);
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const lineFeed = Buffer.from({ "utf-8": [10], "utf-16le": [10, 0], "utf-16be": [0, 10] }[encoding]);
  for (let from = 0, to = 0; from < bytes.length; from = to) {
    const found = view.indexOf(lineFeed, from + pieceBytes);
    to = found === -1 ? bytes.length : found + lineFeed.length;
    // A stream would take UTF-8 off its fast path, and its pieces are whole lines.
    yield decoder.decode(bytes.subarray(from, to), { stream: encoding !== "utf-8" && to < bytes.length });
  }
}

/** The encoding that releases before 0.3 have guessed for a list, and that it keeps. Empty if the list needs none. */
export function formerGuess(list: Uint8Array): string {
  if (!needsEncoding(list)) return "";
  return list[0] === 0 ? "utf-16be" : list[1] === 0 ? "utf-16le" : "windows-1252";
}
