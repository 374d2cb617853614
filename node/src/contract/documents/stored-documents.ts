/**
 * Encodes a trust or federation document for storage in Kubernetes. A Secret or ConfigMap holds 1 MiB, which a few
 * thousand peers with keys and policies exceed, so a large document is compressed. It is then stored under a different
 * file name, because pods of releases without compression fail to start with a file that they cannot read. Without the
 * file they use their own copy, and receive newer documents by PUT.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";

/** Below 1 MiB, with room for the other keys of the object. */
const MAX_PLAIN_BYTES = 1_000_000;
/** Limit after decompression, so that a damaged file cannot exhaust memory. */
const MAX_TEXT_BYTES = 256 * 2 ** 20;
/** Uses the largest window, because the same node ids occur in many lists, far apart. */
const COMPRESSION = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 5, [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS },
};

/** @param text - JSON */
export function toStoredText(text: string): string {
  if (Buffer.byteLength(text) <= MAX_PLAIN_BYTES) return text;
  return brotliCompressSync(text, COMPRESSION).toString("base64");
}

/** The name under which a stored text is kept. @param file - that of the document as JSON */
export function storedFile(file: string, stored: string): string {
  return isPlain(stored) ? file : compressedFile(file);
}

/** The file name of a compressed document. */
export function compressedFile(file: string): string {
  return `${file}.br`;
}

/** A JSON document starts with a brace, which Base64 never contains. */
function isPlain(stored: string): boolean {
  return stored === "" || stored.trimStart().startsWith("{");
}

/** @throws {Error} a compressed text is damaged */
export function fromStoredText(stored: string): string {
  if (isPlain(stored)) return stored;
  return brotliDecompressSync(Buffer.from(stored, "base64"), { maxOutputLength: MAX_TEXT_BYTES }).toString();
}
