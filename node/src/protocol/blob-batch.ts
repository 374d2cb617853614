/**
 * Messages of `POST /blobs`, which returns many small files in one response. It has one frame per file, in request
 * order: the hash (32 bytes), the size (4 bytes, big-endian), the length of the name (2 bytes), the name, and the bytes
 * of the file.
 */
import Type from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { BatchError } from "./errors.ts";

export const BLOB_BATCH = {
  path: "/blobs",
  /** In peer records. */
  feature: "batch",
  type: "application/vnd.asfp.blobs",
  /** Maximum files per request. */
  files: 256,
  /** Larger files are fetched one by one. */
  fileBytes: 1024 ** 2,
  requestBytes: 32 * 1024,
} as const;

export const BlobBatchRequestSchema = Type.Object({
  hashes: Type.Array(Sha256Hex, { minItems: 1, maxItems: BLOB_BATCH.files }),
});

const HASH_BYTES = 32;
const HEAD_BYTES = HASH_BYTES + 4 + 2;
/** The size value for a file that the server does not return, because it lacks the file or the file is too large. */
const NOT_RETURNED = 0xffffffff;
const LONGEST_NAME_BYTES = 1_024;

export interface BatchedFile {
  readonly hash: string;
  /** The name given by the original uploader. */
  readonly filename: string | undefined;
  /** `undefined` if the server does not return the file. */
  readonly bytes: Uint8Array | undefined;
}

/** The header of a file's frame. */
export function frameHead({ hash, filename = "", bytes }: BatchedFile): Uint8Array {
  const name = Buffer.from(filename);
  const sentName = name.length > LONGEST_NAME_BYTES ? Buffer.alloc(0) : name;
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(hash, "hex");
  head.writeUInt32BE(bytes?.length ?? NOT_RETURNED, HASH_BYTES);
  head.writeUInt16BE(sentName.length, HASH_BYTES + 4);
  return Buffer.concat([head, sentName]);
}

/**
 * Parses a response, holding at most one file in memory.
 *
 * @param maxFiles - the number of files requested; anything after them is not read
 * @throws {BatchError} a file is too large, or the response ends within a frame
 */
export async function* readFrames(
  chunks: AsyncIterable<Uint8Array>,
  maxFiles = Number.POSITIVE_INFINITY,
): AsyncGenerator<BatchedFile, void> {
  const bytes = new Pending(chunks[Symbol.asyncIterator]());
  for (let read = 0; read < maxFiles; read += 1) {
    const head = await bytes.take(HEAD_BYTES, true);
    if (head === undefined) return;
    const size = head.readUInt32BE(HASH_BYTES);
    const nameBytes = head.readUInt16BE(HASH_BYTES + 4);
    if (nameBytes > LONGEST_NAME_BYTES || (size > BLOB_BATCH.fileBytes && size !== NOT_RETURNED)) {
      throw new BatchError("BAD_FRAME", { reason: "a file or a name is too long" });
    }
    const name = (await bytes.take(nameBytes))?.toString("utf8");
    const hash = head.toString("hex", 0, HASH_BYTES);
    yield {
      hash,
      filename: name === "" ? undefined : name,
      bytes: size === NOT_RETURNED ? undefined : await bytes.take(size),
    };
  }
}

/** Buffers received bytes until they are taken. */
class Pending {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #held: Uint8Array[] = [];
  #length = 0;

  constructor(chunks: AsyncIterator<Uint8Array>) {
    this.#chunks = chunks;
  }

  /** @param mayEnd - whether the response may end here, in which case `undefined` is returned */
  async take(length: number, mayEnd = false): Promise<Buffer | undefined> {
    while (this.#length < length) {
      const next = await this.#chunks.next();
      if (next.done === true && mayEnd && this.#length === 0) return undefined;
      if (next.done === true) throw new BatchError("BAD_FRAME", { reason: "the response ended within a file" });
      this.#held.push(next.value);
      this.#length += next.value.length;
    }
    const all = this.#held.length === 1 ? this.#held[0] : Buffer.concat(this.#held);
    const whole = Buffer.from(all?.buffer ?? new ArrayBuffer(0), all?.byteOffset, all?.byteLength);
    this.#held = [whole.subarray(length)];
    this.#length -= length;
    return whole.subarray(0, length);
  }
}
