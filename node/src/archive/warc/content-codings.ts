/** Detects from its first bytes that a body lacks the content coding that it is labelled with. Pure. */
import { brotliDecompressSync, constants, gunzipSync, inflateRawSync, type ZlibOptions } from "node:zlib";

/** Enough to distinguish text from compressed data. */
export const PROBE_BYTES = 512;
const MAX_PROBED_BYTES = 1 << 20;

const GZIP = "1f8b";
const ZSTD = /^(?:28b52ffd|5.2a4d18)/;
/** Magic numbers of other file types that browsers load, in hex. */
const KNOWN_FILES = [
  "89504e47", // PNG
  "ffd8ff", // JPEG
  "47494638", // GIF
  "52494646", // WebP and WAV
  "774f4646", // WOFF
  "774f4632", // WOFF2
  "4f54544f", // OpenType
  "4f676753", // Ogg
  "494433", // MP3
  "1a45dfa3", // WebM
  "25504446", // PDF
  "504b0304", // ZIP
  "0061736d", // WebAssembly
  "fffe", // UTF-16
  "feff", // UTF-16
  GZIP, // gzip
  "28b52ffd", // Zstandard
];
const MP4 = /^000000..66747970/;
/** Tab, line ends, form feed, and the escape character of ISO-2022-JP. */
const IN_TEXTS: ReadonlySet<number> = new Set([0x09, 0x0a, 0x0c, 0x0d, 0x1b]);

/** @param first - at least `PROBE_BYTES` of the body, unless it is shorter */
export function lacksCoding(first: Uint8Array, coding: string): boolean {
  const start = Buffer.from(first.subarray(0, 8)).toString("hex");
  switch (coding) {
    case "gzip":
    case "x-gzip":
      return !start.startsWith(GZIP.slice(0, 2));
    case "zstd":
      return !ZSTD.test(start);
    case "br":
      return isPlain(first, start, brotliDecompressSync);
    case "deflate":
      return isPlain(first, start, inflateRawSync);
    default:
      return false;
  }
}

/** Whether a body that is labelled with gzip twice is compressed only once, as when a proxy repeats the header. */
export function lacksSecondGzip(first: Uint8Array, codings: readonly string[]): boolean {
  if (codings.slice(-2).join() !== "gzip,gzip") return false;
  try {
    const inner = gunzipSync(first.subarray(0, PROBE_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
    return inner.length > 0 && lacksCoding(inner, "gzip");
  } catch {
    return false;
  }
}

/** For codings without a magic number, whose first bytes can look like text. */
function isPlain(
  first: Uint8Array,
  start: string,
  decode: (bytes: Uint8Array, options: ZlibOptions) => unknown,
): boolean {
  if (KNOWN_FILES.some((known) => start.startsWith(known)) || MP4.test(start)) return true;
  const isText = first.subarray(0, PROBE_BYTES).every((byte) => byte >= 0x20 || IN_TEXTS.has(byte));
  if (!isText) return false;
  try {
    decode(first, { maxOutputLength: MAX_PROBED_BYTES });
    return false;
  } catch {
    return true;
  }
}
