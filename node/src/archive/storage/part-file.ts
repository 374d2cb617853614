/**
 * A file that is being fetched from a peer or a source. It is kept across restarts, so that the transfer can resume.
 * Its content is hashed again then, because a crash may have damaged it.
 */
import { createHash, type Hash } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";

const READ_BYTES = 1 << 20;
/** The file is flushed after this many bytes, so that the last flush is short and little is lost when the power fails. */
const FLUSH_BYTES = 64 * 1024 ** 2;

/** Path of a partial download from a peer. */
export function partPath(folder: string, hash: string): string {
  return join(folder, `${hash}.part`);
}

export interface PartFileOptions {
  /** Called before more is written, once per `FLUSH_BYTES`. */
  readonly checkRoom: () => Promise<void>;
}

export class PartFile implements AsyncDisposable {
  readonly path: string;
  readonly #file: FileHandle;
  readonly #options: PartFileOptions;
  #hash: Hash;
  #size: number;
  /** One flush runs concurrently with the next writes. Waiting for the disk here would hold up the transfer. */
  #flushing: Promise<void> = Promise.resolve();
  #flushedAt: number;
  #flushedSize: number;

  private constructor(
    path: string,
    file: FileHandle,
    held: { readonly hash: Hash; readonly size: number },
    options: PartFileOptions,
  ) {
    this.path = path;
    this.#file = file;
    this.#hash = held.hash;
    this.#size = held.size;
    this.#flushedAt = held.size;
    this.#flushedSize = held.size;
    this.#options = options;
  }

  /** Opens or creates the file, and hashes what it contains. */
  static async open(path: string, options: PartFileOptions, signal: AbortSignal): Promise<PartFile> {
    const file = await open(path, "a+");
    try {
      return new PartFile(path, file, await hashFile(file, signal), options);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Bytes received so far. */
  get size(): number {
    return this.#size;
  }

  /** How many of these bytes are durable. */
  get flushedSize(): number {
    return this.#flushedSize;
  }

  /** The chunk may be reused when this returns. After an error, the file must be reopened. */
  async append(chunk: Uint8Array): Promise<void> {
    // Another thread writes it while this one hashes it.
    const writing = this.#write(chunk);
    this.#hash.update(chunk);
    await writing;
    this.#size += chunk.length;
    if (this.#size - this.#flushedAt >= FLUSH_BYTES) await this.#flushInBackground();
  }

  /** Discards the content. */
  async clear(): Promise<void> {
    await this.#file.truncate(0);
    this.#hash = createHash("sha256");
    this.#size = 0;
    this.#flushedAt = 0;
    this.#flushedSize = 0;
  }

  /** Everything appended is on disk when it returns. @returns the hash of the whole, hex */
  async finish(): Promise<string> {
    await this.#flushing;
    await this.#file.sync();
    return this.#hash.copy().digest("hex");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#flushing.catch(() => undefined);
    await this.#file.close();
  }

  async #write(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length;) at += (await this.#file.write(chunk, at)).bytesWritten;
  }

  /** Starts a background flush. Returns when the previous one has finished. */
  async #flushInBackground(): Promise<void> {
    this.#flushedAt = this.#size;
    await this.#flushing;
    this.#flushing = this.#flush();
    // The error is thrown by the next call that waits for the flush.
    this.#flushing.catch(() => undefined);
  }

  async #flush(): Promise<void> {
    const size = this.#size;
    await this.#file.datasync();
    this.#flushedSize = size;
    await this.#options.checkRoom();
  }
}

/** Hashes a file from its beginning. @returns the hash, to which more can be added, and the bytes read */
export async function hashFile(
  file: FileHandle,
  signal: AbortSignal,
): Promise<{ readonly hash: Hash; readonly size: number }> {
  const hash = createHash("sha256");
  const buffer = new Uint8Array(READ_BYTES);
  for (let size = 0; ;) {
    signal.throwIfAborted();
    const { bytesRead } = await file.read(buffer, 0, READ_BYTES, size);
    if (bytesRead === 0) return { hash, size };
    hash.update(buffer.subarray(0, bytesRead));
    size += bytesRead;
  }
}
