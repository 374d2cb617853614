/** Recognises files that users mistake for web archives, by their first bytes, and says what to do with them. */
import { constants, gunzipSync } from "node:zlib";
import type { ByteSource } from "./record.ts";

/** Enough for the name in a tar header, and for a gzip header inside a gzip member. */
const HEAD_BYTES = 4_096;
const TAR_MAGIC_AT = 257;
const UNPACK_TAR = "unpack it and give the WARC files in it: tar -xf FILE";

export const CONVERT_HAR = "convert it to WARC first: pip install har2warc; har2warc FILE.har FILE.warc.gz";
export const CONVERT_SITE =
  "convert it to WARC first, with the site's own address: pip install warcit; warcit https://example.org/ FOLDER";

interface Kind {
  readonly advice: string;
  readonly is: (bytes: Buffer) => boolean;
}

const startsWith =
  (...magic: readonly number[]) =>
  (bytes: Uint8Array): boolean =>
    Buffer.from(magic).equals(bytes.subarray(0, magic.length));

const isTar = (bytes: Buffer): boolean => bytes.toString("latin1", TAR_MAGIC_AT, TAR_MAGIC_AT + 5) === "ustar";
const isGzip = startsWith(0x1f, 0x8b, 8);

/** Its only member is `log`. Some programs begin it with a byte order mark, or write UTF-16. */
const isHar = (bytes: Buffer): boolean =>
  /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)?\s*\{\s*"log"\s*:\s*\{/.test(
    bytes.toString("latin1", 0, HEAD_BYTES).replaceAll("\0", ""),
  );

const KINDS: readonly Kind[] = [
  {
    is: (bytes) => isZip(bytes) && /(?:archive|indexes|pages)\/|datapackage/.test(bytes.toString("latin1")),
    advice: "this is a WACZ file: nodes take it as an upload; here, give the WARC files in it: unzip FILE 'archive/*'",
  },
  {
    is: (bytes) => isZip(bytes) && /^(?!.*\.w?arc).*\.htm/is.test(bytes.toString("latin1")),
    advice: `this is a zipped folder with web pages: unpack it, and ${CONVERT_SITE}`,
  },
  { is: isZip, advice: "this is a ZIP file: if it is a WACZ, unpack it and give the WARC files in it: unzip FILE" },
  { is: isTar, advice: `this is a tar file: ${UNPACK_TAR}` },
  {
    is: isText("%pdf-"),
    advice: "this is a PDF file",
  },
  { is: isText("<!doctype html", "<html"), advice: "this is an HTML page" },
  { is: isHar, advice: `this is a HAR file: ${CONVERT_HAR}` },
  { is: (bytes) => isHar(inflated(bytes)), advice: `this is a gzipped HAR file: unpack it, and ${CONVERT_HAR}` },
  { is: startsWith(0x89, 0x50, 0x4e, 0x47), advice: "this is a PNG image" },
  { is: startsWith(0xff, 0xd8, 0xff), advice: "this is a JPEG image" },
  { is: startsWith(0x42, 0x5a, 0x68), advice: "this is a bzip2 file: unpack it first: bunzip2 FILE" },
  { is: startsWith(0xfd, 0x37, 0x7a, 0x58, 0x5a, 0), advice: "this is an xz file: unpack it first: unxz FILE" },
  { is: startsWith(0x37, 0x7a, 0xbc, 0xaf, 0x27, 0x1c), advice: "this is a 7z file: unpack it first: 7z x FILE" },
  { is: (bytes) => isGzip(inflated(bytes)), advice: "this file was gzipped twice: unpack it once: gunzip FILE" },
  { is: (bytes) => isTar(inflated(bytes)), advice: `this is a gzipped tar file: ${UNPACK_TAR}` },
];

/** @param beginnings - in lower case; compared case-insensitively */
function isText(...beginnings: readonly string[]): (bytes: Buffer) => boolean {
  return (bytes) => {
    const text = bytes.toString("latin1").trimStart().toLowerCase();
    return beginnings.some((beginning) => text.startsWith(beginning));
  };
}

/** Checks for a local file header, with which every non-empty ZIP file begins. */
export function isZip(bytes: Uint8Array): boolean {
  return startsWith(0x50, 0x4b, 3, 4)(bytes);
}

/** The first bytes inside a gzip member; empty for anything else. */
function inflated(bytes: Buffer): Buffer {
  if (!isGzip(bytes)) return Buffer.alloc(0);
  try {
    return gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: HEAD_BYTES * 1_024 });
  } catch {
    return Buffer.alloc(0);
  }
}

/** @returns what the file is and what to do with it; `undefined` if the type is not recognised */
export async function describeFileType(source: ByteSource): Promise<string | undefined> {
  if (source.size === 0) return "empty file: nothing was written to it, or its copy failed; fetch it again";
  const bytes = Buffer.from(await source.read(0, HEAD_BYTES));
  return KINDS.find(({ is }) => is(bytes))?.advice;
}
