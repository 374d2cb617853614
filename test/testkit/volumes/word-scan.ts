/**
 * The judge of erasure: looks for a word in all bytes of folders, without any code of the product. It unpacks gzip, ZIP,
 * Zstandard and encoded HTTP bodies wherever they begin, also inside each other. In SQLite's files and logs it tries
 * deflate at every byte, and so finds compressed texts in deleted rows.
 *
 * It cannot read images, Zstandard with a dictionary, or the part of a compressed value on an overflow page of SQLite.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync, constants, inflateRawSync, inflateSync, zstdDecompressSync } from "node:zlib";
import { DeflateFragments } from "./deflate-fragment.ts";

const MAX_DEPTH = 4;
const UNFINISHED = { finishFlush: constants.Z_SYNC_FLUSH };
const SQLITE_START = /^(?:SQLite format 3|7\x7f.[\x82\x83])/;

/**
 * @param word - ASCII letters, found in any case. Choose one that a stemmer does not shorten, such as `zqxjkvw`.
 * @param options - `inCompressedRows: false` leaves out the compressed values in SQLite's files, which take most of the time
 * @returns the paths of the files that have it, sorted
 * @throws {Error} if a folder does not exist
 */
export function filesWithWord(
  folders: readonly string[],
  word: string,
  { inCompressedRows = true } = {},
): readonly string[] {
  return folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []))
    .filter((path) => hasWord(contentOf(path), word, 0, inCompressedRows))
    .sort();
}

/** The same for the bytes of one file or object. */
export function hasWord(bytes: Buffer, word: string, depth = 0, inCompressedRows = true): boolean {
  const pattern = new RegExp(word, "i");
  const text = bytes.toString("latin1");
  if (pattern.test(text)) return true;
  if (inCompressedRows && SQLITE_START.test(text) && isInFragments(bytes, pattern)) return true;
  if (depth === MAX_DEPTH) return false;
  return FORMATS.some(({ start, unpack }) =>
    [...text.matchAll(start)].some(({ index }) =>
      hasWord(unlessInvalid(unpack, bytes.subarray(index)), word, depth + 1, inCompressedRows),
    ),
  );
}

const FORMATS = [
  { start: signature(0x1f, 0x8b, 8), unpack: gzipMember },
  { start: signature(0x50, 0x4b, 3, 4), unpack: zipEntry },
  { start: signature(0x28, 0xb5, 0x2f, 0xfd), unpack: (bytes: Buffer) => zstdDecompressSync(bytes) },
  { start: /HTTP\/[\d.]+ \d{3}/g, unpack: encodedBody },
];

function signature(...bytes: number[]): RegExp {
  return new RegExp(Buffer.from(bytes).toString("hex").replace(/../g, "\\x$&"), "g");
}

function gzipMember(bytes: Buffer): Buffer {
  const flags = bytes.readUInt8(3);
  let at = flags & 4 ? 12 + bytes.readUInt16LE(10) : 10;
  for (const nameOrComment of [8, 16]) if (flags & nameOrComment) at = bytes.indexOf(0, at) + 1;
  return inflateRawSync(bytes.subarray(at + (flags & 2)), UNFINISHED);
}

function zipEntry(bytes: Buffer): Buffer {
  return inflateRawSync(bytes.subarray(30 + bytes.readUInt16LE(26) + bytes.readUInt16LE(28)), UNFINISHED);
}

/** Undoes the encodings that have no signature. */
function encodedBody(bytes: Buffer): Buffer {
  const start = bytes.indexOf("\r\n\r\n") + 4;
  const head = bytes.toString("latin1", 0, start);
  const joined = /^transfer-encoding: *chunked/im.test(head) ? joinChunks(bytes.subarray(start)) : Buffer.alloc(0);
  const body = joined.length > 0 ? joined : bytes.subarray(start);
  if (/^content-encoding: *br/im.test(head)) return brotliDecompressSync(body);
  return /^content-encoding: *deflate/im.test(head) ? inflateSync(body, UNFINISHED) : joined;
}

function joinChunks(body: Buffer): Buffer {
  const chunks: Buffer[] = [];
  for (let at = 0; ;) {
    const end = body.indexOf("\r\n", at);
    const size = Number.parseInt(body.toString("latin1", at, end), 16);
    if (Number.isNaN(size) || size <= 0) return Buffer.concat(chunks);
    chunks.push(body.subarray(end + 2, end + 2 + size));
    at = end + size + 4;
  }
}

function isInFragments(bytes: Buffer, pattern: RegExp): boolean {
  const fragments = new DeflateFragments(bytes);
  const shortest = pattern.source.length;
  for (let at = 0; at < bytes.length; at += 1) {
    const length = bytes[at] === 0 ? 0 : fragments.decodeAt(at);
    if (length >= shortest && pattern.test(fragments.output.toString("latin1", 0, length))) return true;
  }
  return false;
}

/** A signature also occurs by chance. */
function unlessInvalid(unpack: (bytes: Buffer) => Buffer, bytes: Buffer): Buffer {
  try {
    return unpack(bytes);
  } catch {
    return Buffer.alloc(0);
  }
}

/** A running node may have deleted the file since it was listed. */
function contentOf(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return Buffer.alloc(0);
    throw error;
  }
}
