/** Compresses replayed text. The archive's script is compressed once, and spliced into the gzip stream of each page. */
import { Readable } from "node:stream";
import { promisify } from "node:util";
import { brotliCompressSync, constants, crc32, createGzip, deflateRawSync, gzip } from "node:zlib";
import type { Compression } from "../archive/services/page-service.ts";

/** Fast levels that still keep real scripts within 1.2 times the size that their sites send. */
const GZIP = { level: 3 } as const;
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } };
/** Without a name or a time (RFC 1952). */
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);
/** Ends at a byte boundary and without a final block, so that other blocks can follow. */
const UNFINISHED = { finishFlush: constants.Z_SYNC_FLUSH } as const;

export interface CodedBody {
  /** The body in order. The code of the archive's script is a part of its own, which all pages share. */
  readonly parts: readonly Uint8Array[];
  readonly compressed?: { readonly coding: Compression; readonly originalLength: number | undefined };
}

export const isShared = ({ buffer }: Uint8Array): boolean => buffer instanceof SharedArrayBuffer;
export const lengthOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, part) => sum + part.length, 0);

/** Blocks the thread. A body with a shared part always gets gzip, because Brotli streams cannot be spliced. */
export function compressParts(parts: readonly Uint8Array[], wanted: Compression): CodedBody {
  const coding = parts.some(isShared) ? "gzip" : wanted;
  return {
    parts: coding === "gzip" ? gzipMember(parts) : [copyOf([brotliCompressSync(Buffer.concat(parts), BROTLI)])],
    compressed: { coding, originalLength: lengthOf(parts) },
  };
}

/** One member, because browsers ignore any further ones. */
function gzipMember(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const result: Uint8Array[] = [];
  let own: Uint8Array[] = [GZIP_HEADER];
  let checksum = 0;
  for (const part of parts.filter(({ length }) => length > 0)) {
    checksum = crc32(part, checksum);
    if (isShared(part)) {
      result.push(copyOf(own), sharedBlocksOf(part));
      own = [];
    } else own.push(deflateRawSync(part, { ...GZIP, ...UNFINISHED }));
  }
  // An empty final block, and the trailer.
  const end = Buffer.from([3, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  end.writeUInt32LE(checksum, 2);
  end.writeUInt32LE(lengthOf(parts), 6);
  return [...result, copyOf([...own, end])];
}

const sharedBlocks = new WeakMap<Uint8Array, Uint8Array>();

function sharedBlocksOf(part: Uint8Array): Uint8Array {
  const known = sharedBlocks.get(part);
  if (known !== undefined) return known;
  const blocks = deflateRawSync(part, UNFINISHED);
  const shared = Buffer.from(new SharedArrayBuffer(blocks.length));
  shared.set(blocks);
  sharedBlocks.set(part, shared);
  return shared;
}

/** In a buffer of its own. zlib returns parts of larger ones, which a cached body would keep. */
function copyOf(parts: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(Buffer.concat(parts));
}

/** Works in Node's thread pool. */
export async function gzipBytes(bytes: Uint8Array): Promise<CodedBody> {
  const parts = [copyOf([await promisify(gzip)(bytes, GZIP)])];
  return { parts, compressed: { coding: "gzip", originalLength: bytes.length } };
}

export async function* gzipStream(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const input = Readable.from(body, { highWaterMark: 1 });
  const output = createGzip(GZIP);
  input.on("error", (error) => output.destroy(error));
  try {
    yield* input.pipe(output) as AsyncIterable<Buffer>;
  } finally {
    input.destroy();
  }
}
