/**
 * Uploads stored files to a bucket in parts. An object appears only once all of its bytes were sent and had the right
 * hash.
 */
import { createHash } from "node:crypto";
import { MemoryPool } from "../../platform/lifecycle/memory-pool.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { Bucket } from "./bucket.ts";
import { BucketError } from "./errors.ts";

const MIB = 1024 ** 2;
/**
 * Two are held in memory for each file that is being sent. A service accepts at most 10,000 parts, and only the last
 * may be below 5 MiB.
 */
export const PART_BYTES = 8 * MIB;
const MAX_PARTS = 10_000;

const chunkMemory = new MemoryPool(() => Buffer.allocUnsafe(2 * MIB));
const partMemory = new MemoryPool((): Buffer[] => []);

export interface SentFile {
  readonly key: string;
  /** SHA-256 of its bytes, hex. */
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
}

/**
 * @throws {BucketError} `NOT_THE_FILE` if the content does not match; what the bucket and the content throw. Nothing is
 * stored then
 */
export async function sendFile(
  bucket: Pick<Bucket, "write">,
  { key, hash, size }: SentFile,
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const verified = verifyingHash(content, hash);
  await partMemory.use((buffers) => bucket.write(key, inParts(verified, partBytesOf(size), buffers), signal));
}

/** @throws as `sendFile` */
export function sendStoredFile(
  bucket: Pick<Bucket, "write">,
  file: SentFile,
  stored: Pick<StoredFiles, "read">,
  signal: AbortSignal,
): Promise<void> {
  return chunkMemory.use(async (memory) => sendFile(bucket, file, await stored.read(file.hash, memory), signal));
}

/** Bytes of each part but the last of a file of this size. The `ETag` of stored objects depends on it. */
export const partBytesOf = (size: number): number => Math.max(PART_BYTES, Math.ceil(size / MAX_PARTS / MIB) * MIB);

/** @throws {BucketError} `NOT_THE_FILE` instead of ending, if the content does not match */
async function* verifyingHash(content: AsyncIterable<Uint8Array>, hash: string): AsyncGenerator<Uint8Array, void> {
  const digest = createHash("sha256");
  for await (const chunk of content) {
    digest.update(chunk);
    yield chunk;
  }
  if (digest.digest("hex") !== hash) throw new BucketError("NOT_THE_FILE", { hash });
}

/**
 * The `ETag` that a service without encryption gives these bytes when `sendFile` uploads them: their MD5, or that of
 * the MD5s of the parts. MD5 is enough here, because it is compared after the SHA-256 of the same bytes.
 *
 * @returns hex digits, and the SHA-256 of all bytes
 */
export async function fingerprint(
  content: AsyncIterable<Uint8Array>,
  size: number,
  signal?: AbortSignal,
): Promise<{ readonly etag: string; readonly sha256: string }> {
  const whole = createHash("sha256");
  const partBytes = partBytesOf(size);
  const parts: Buffer[] = [];
  let part = createHash("md5");
  let held = 0;
  for await (const chunk of cutAtParts(content, partBytes)) {
    // Large files take minutes, and a node that stops would wait for them.
    signal?.throwIfAborted();
    whole.update(chunk);
    part.update(chunk);
    held += chunk.length;
    if (held < partBytes) continue;
    parts.push(part.digest());
    part = createHash("md5");
    held = 0;
  }
  if (held > 0) parts.push(part.digest());
  const [first = part.digest(), ...others] = parts;
  const joined = () => `${createHash("md5").update(Buffer.concat(parts)).digest("hex")}-${parts.length}`;
  return { etag: others.length === 0 ? first.toString("hex") : joined(), sha256: whole.digest("hex") };
}

/**
 * For `Bucket.write`. A part is overwritten when the next but one is requested. The content may reuse its chunks too.
 *
 * @param buffers - the two that alternate; they are added when they are needed
 */
export async function* inParts(
  content: AsyncIterable<Uint8Array>,
  partBytes: number,
  buffers: Buffer[] = [],
): AsyncGenerator<Buffer, void> {
  let [turn, size] = [0, 0];
  let part: Buffer = Buffer.alloc(0);
  for await (const chunk of cutAtParts(content, partBytes)) {
    const kept = buffers[turn];
    part = kept?.length === partBytes ? kept : Buffer.allocUnsafe(partBytes);
    buffers[turn] = part;
    part.set(chunk, size);
    size += chunk.length;
    if (size < partBytes) continue;
    yield part;
    [turn, size] = [1 - turn, 0];
  }
  if (size > 0) yield part.subarray(0, size);
}

/** The same bytes, in chunks that each lie within one part. */
async function* cutAtParts(content: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Uint8Array, void> {
  let position = 0;
  for await (const chunk of content) {
    for (let at = 0; at < chunk.length;) {
      const cut = chunk.subarray(at, at + partBytes - (position % partBytes));
      at += cut.length;
      position += cut.length;
      yield cut;
    }
  }
}
