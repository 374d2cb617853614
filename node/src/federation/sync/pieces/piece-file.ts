/**
 * A file whose pieces arrive in any order. A footer after the content marks each written piece, so that the transfer
 * can resume after a crash. On resume, marked pieces are hashed again, because a mark may reach the disk before its
 * piece.
 */
import { hash } from "node:crypto";
import { constants, type FileHandle, open } from "node:fs/promises";
import { hashFile } from "../../../archive/storage/part-file.ts";
import { openFileSource, reusedChunks } from "../../../archive/warc/index.ts";
import type { PieceDigests } from "../../../protocol/piece-list.ts";
import { DIGEST_BYTES, pieceBytesOf } from "../../../protocol/pieces.ts";
import type { PieceSet, Run } from "./piece-plan.ts";

/** Flush after this many bytes, so that the final flush is short. */
const FLUSH_BYTES = 64 * 1024 ** 2;
const HERE = Uint8Array.of(1);

export class PieceFile implements AsyncDisposable {
  readonly path: string;
  readonly #file: FileHandle;
  readonly #list: SignedList;
  readonly #here: PieceSet;
  #unflushed = 0;
  #flushing: Promise<void> = Promise.resolve();

  private constructor(path: string, file: FileHandle, list: SignedList, here: PieceSet) {
    this.path = path;
    this.#file = file;
    this.#list = list;
    this.#here = here;
  }

  /**
   * Opens or creates the file.
   *
   * @param refuted - called for each marked piece that does not match the list
   */
  static async open(
    path: string,
    list: SignedList,
    refuted: (piece: number, digest: Uint8Array) => void,
    signal: AbortSignal,
  ): Promise<PieceFile> {
    const file = await open(path, constants.O_RDWR | constants.O_CREAT);
    try {
      const here = await marked(path, file, list);
      const opened = new PieceFile(path, file, list, here);
      for (const [piece, isMarked] of here.entries()) {
        if (isMarked === 0) continue;
        signal.throwIfAborted();
        const digest = hash("sha256", await opened.#read(piece), "buffer");
        if (opened.#isValid(piece, digest)) continue;
        here[piece] = 0;
        refuted(piece, digest);
      }
      await file.truncate(list.size);
      await writeAt(file, footerOf(list, here), list.size);
      return opened;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Size of the whole file, bytes. */
  get size(): number {
    return this.#list.size;
  }

  /** Pieces that are downloaded and verified. */
  get here(): PieceSet {
    return this.#here;
  }

  /** The byte range of a run of pieces, inclusive as in HTTP. */
  bytesOf({ first, count }: Run): { readonly start: number; readonly end: number } {
    const pieceBytes = pieceBytesOf(this.#list.size);
    return { start: first * pieceBytes, end: Math.min(this.#list.size, (first + count) * pieceBytes) - 1 };
  }

  /** Writes a piece if it matches the list. @returns its digest if it does not */
  async write(piece: number, content: Uint8Array): Promise<Uint8Array | undefined> {
    const found = hash("sha256", content, "buffer");
    if (!this.#isValid(piece, found)) return found;
    const { start, end } = this.bytesOf({ first: piece, count: 1 });
    await writeAt(this.#file, [content], start);
    await writeAt(this.#file, [HERE], this.#list.size + piece);
    this.#here[piece] = 1;
    await this.#flushAfter(end + 1 - start);
    return undefined;
  }

  /**
   * Reads from `start` to `end`, both inclusive. Each chunk is valid until the next iteration.
   *
   * @returns `undefined` when some of these bytes are not here
   */
  read(start: number, end: number): AsyncIterable<Uint8Array> | undefined {
    const pieceBytes = pieceBytesOf(this.#list.size);
    const inRange = this.#here.subarray(Math.floor(start / pieceBytes), Math.floor(end / pieceBytes) + 1);
    return inRange.includes(0) ? undefined : readChunks(this.path, start, end);
  }

  /**
   * Removes the footer and flushes the file.
   *
   * @returns the hash of the whole file, hex
   */
  async finish(signal: AbortSignal): Promise<string> {
    await this.#flushing;
    await this.#file.truncate(this.#list.size);
    await this.#file.sync();
    return (await hashFile(this.#file, signal)).hash.digest("hex");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#flushing.catch(() => undefined);
    await this.#file.close();
  }

  async #read(piece: number): Promise<Uint8Array> {
    const { start, end } = this.bytesOf({ first: piece, count: 1 });
    const { buffer, bytesRead } = await this.#file.read(new Uint8Array(end + 1 - start), 0, end + 1 - start, start);
    return buffer.subarray(0, bytesRead);
  }

  #isValid(piece: number, digest: Uint8Array): boolean {
    return Buffer.compare(digest, this.#list.digests.subarray(piece * DIGEST_BYTES, (piece + 1) * DIGEST_BYTES)) === 0;
  }

  /** One flush runs in the background while more pieces arrive. */
  async #flushAfter(bytes: number): Promise<void> {
    this.#unflushed += bytes;
    if (this.#unflushed < FLUSH_BYTES) return;
    this.#unflushed = 0;
    await this.#flushing;
    this.#flushing = this.#file.datasync();
    // An error is thrown by the next call that waits for the flush.
    this.#flushing.catch(() => undefined);
  }
}

/** The pieces that may be present: the marked ones, or in a file without a footer, all that fit in its length. */
async function marked(path: string, file: FileHandle, { hash: of, size, digests }: SignedList): Promise<PieceSet> {
  const kept = await storedPieces(path, of);
  if (kept?.list.size === size) return new Uint8Array(kept.marks);
  const count = digests.length / DIGEST_BYTES;
  const { size: length } = await file.stat();
  const whole = length === size ? count : Math.min(count, Math.floor(length / pieceBytesOf(size)));
  return new Uint8Array(count).fill(1, 0, whole);
}

/** Uses a separate file handle, because the transfer may end while a peer is still reading. */
async function* readChunks(path: string, start: number, end: number): AsyncGenerator<Uint8Array, void> {
  yield* reusedChunks(await openFileSource(path), start, end);
}

async function writeAt(file: FileHandle, content: readonly Uint8Array[], position: number): Promise<void> {
  const length = content.reduce((sum, chunk) => sum + chunk.length, 0);
  const { bytesWritten } = await file.writev(content, position);
  if (bytesWritten === length) return;
  const whole = Buffer.concat(content);
  for (let at = bytesWritten; at < length;) {
    at += (await file.write(whole, at, length - at, position + at)).bytesWritten;
  }
}

/** A piece list and its signer. */
export interface SignedList extends PieceDigests {
  /** Node id. */
  readonly voucher: string;
}

/** The signer, the file size, and a SHA-256 over these and the digests to detect torn writes. */
const END_BYTES = 32 + 8 + 32;

/**
 * The footer holds one mark per piece and the piece list used to verify them, so that the list is available after a
 * restart even if its signer is offline.
 *
 * @param marks - one byte for each piece
 */
function footerOf({ size, digests, voucher }: SignedList, marks: Uint8Array): readonly Uint8Array[] {
  const sizeBytes = Buffer.alloc(8);
  sizeBytes.writeBigUInt64BE(BigInt(size));
  const checked = [digests, Buffer.from(voucher, "hex"), sizeBytes];
  return [marks, ...checked, hash("sha256", Buffer.concat(checked), "buffer")];
}

export interface StoredPieces {
  readonly list: SignedList;
  readonly marks: Uint8Array;
}

/** @returns `undefined` if the file does not exist or has no valid footer */
export async function storedPieces(path: string, of: string): Promise<StoredPieces | undefined> {
  try {
    await using file = await open(path, "r");
    const { size: length } = await file.stat();
    const read = async (bytes: number, at: number) => (await file.read(Buffer.alloc(bytes), 0, bytes, at)).buffer;
    if (length < END_BYTES) return undefined;
    const end = await read(END_BYTES, length - END_BYTES);
    const size = Number(end.readBigUInt64BE(32));
    const count = Math.ceil(size / pieceBytesOf(size));
    if (length !== size + count * (1 + DIGEST_BYTES) + END_BYTES) return undefined;
    const digests = await read(count * DIGEST_BYTES, size + count);
    const checked = hash("sha256", Buffer.concat([digests, end.subarray(0, 40)]), "buffer");
    if (!checked.equals(end.subarray(40))) return undefined;
    const list = { hash: of, size, digests, voucher: end.toString("hex", 0, 32) };
    return { list, marks: (await read(count, size)).map((mark) => (mark === 1 ? 1 : 0)) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

export function isSameList(one: PieceDigests, other: PieceDigests): boolean {
  return one.size === other.size && Buffer.compare(one.digests, other.digests) === 0;
}
