/** Computes the hash of a file from the reads of its parser, so that the file is read only once. */
import { type ByteSource, READ_BYTES } from "../warc/index.ts";
import { type FileHashes, StartHashes } from "./start-hashes.ts";

/** Memory that a parser thread shares with its caller. */
export class ReadProgress {
  readonly memory: SharedArrayBuffer;
  readonly #numbers: BigInt64Array;

  constructor(memory = new SharedArrayBuffer(16)) {
    this.memory = memory;
    this.#numbers = new BigInt64Array(memory);
  }

  get bytes(): number {
    return Number(Atomics.load(this.#numbers, 0));
  }

  get isCancelled(): boolean {
    return Atomics.load(this.#numbers, 1) !== 0n;
  }

  add(bytes: number): void {
    Atomics.add(this.#numbers, 0, BigInt(bytes));
  }

  cancel(): void {
    Atomics.store(this.#numbers, 1, 1n);
  }
}

/** Reads may overlap, go back and skip. What they skip is read for the hash alone. */
export class HashingSource implements ByteSource {
  readonly size: number;
  readonly #source: ByteSource;
  readonly #progress: Pick<ReadProgress, "add" | "isCancelled">;
  readonly #interrupted: () => Error;
  readonly #digest: StartHashes;

  /** @param interrupted - the error for a cancelled read, and for a file that ends early */
  constructor(
    source: ByteSource,
    startSizes: readonly number[],
    progress: Pick<ReadProgress, "add" | "isCancelled">,
    interrupted: () => Error,
  ) {
    this.#digest = new StartHashes(startSizes);
    this.size = source.size;
    this.#source = source;
    this.#progress = progress;
    this.#interrupted = interrupted;
  }

  async read(position: number, length: number): Promise<Uint8Array> {
    await this.#hashUpTo(position);
    const bytes = await this.#source.read(position, length);
    this.#take(position, bytes);
    return bytes;
  }

  async readInto(position: number, buffer: Uint8Array): Promise<number> {
    await this.#hashUpTo(position);
    return this.#readInto(position, buffer);
  }

  /** Reads what is left. */
  async finish(): Promise<FileHashes> {
    await this.#hashUpTo(this.size);
    return this.#digest.finish();
  }

  get #hashed(): number {
    return this.#digest.hashedBytes;
  }

  async #readInto(position: number, buffer: Uint8Array): Promise<number> {
    let length = await this.#source.readInto?.(position, buffer);
    if (length === undefined) {
      const bytes = await this.#source.read(position, buffer.length);
      buffer.set(bytes);
      length = bytes.length;
    }
    this.#take(position, buffer.subarray(0, length));
    return length;
  }

  async #hashUpTo(position: number): Promise<void> {
    const end = Math.min(position, this.size);
    if (this.#hashed >= end) return;
    const buffer = Buffer.allocUnsafe(Math.min(READ_BYTES, end - this.#hashed));
    while (this.#hashed < end) {
      const length = await this.#readInto(this.#hashed, buffer.subarray(0, end - this.#hashed));
      if (length === 0) throw this.#interrupted();
    }
  }

  #take(position: number, bytes: Uint8Array): void {
    if (this.#progress.isCancelled) throw this.#interrupted();
    if (position > this.#hashed) return;
    const fresh = bytes.subarray(this.#hashed - position);
    this.#digest.update(fresh);
    this.#progress.add(fresh.length);
  }
}
