/** Reads a stream chunk by chunk. Unlike the stream's own iterator, it keeps what arrived before an error. */
import type { Readable } from "node:stream";

const MAX_QUEUED_BYTES = 256 * 1024;
const LF = 0x0a;

export class ByteReader {
  /** Why it has ended; `undefined` for a normal end. */
  error: unknown;
  /** Whether it ended because a read took too long. */
  isTimedOut = false;
  readonly #stream: Readable;
  readonly #chunks: Buffer[] = [];
  #queuedBytes = 0;
  #hasEnded = false;
  #wake: () => void = () => undefined;

  constructor(stream: Readable) {
    this.#stream = stream;
    stream.on("data", (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#queuedBytes += chunk.length;
      if (this.#queuedBytes > MAX_QUEUED_BYTES) stream.pause();
      this.#wake();
    });
    stream.on("error", (error) => this.#end(error));
    stream.on("end", () => this.#end(undefined)).on("close", () => this.#end(undefined));
    stream.resume();
  }

  /** Whether the stream is open, and everything that it sent has been read. */
  get isDrained(): boolean {
    return !this.#hasEnded && this.#chunks.length === 0;
  }

  /** @returns `undefined` at the end, which includes errors and silence */
  async read(silenceMs: number): Promise<Buffer | undefined> {
    if (this.isDrained) {
      const timer = setTimeout(() => this.timeOut(), silenceMs);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        this.#stream.resume();
      });
      clearTimeout(timer);
    }
    const chunk = this.#chunks.shift();
    this.#queuedBytes -= chunk?.length ?? 0;
    return chunk;
  }

  /** @returns a line without its end; `undefined` if it is incomplete or too long */
  async readLine(maxBytes: number, silenceMs: number): Promise<string | undefined> {
    for (let line = ""; line.length <= maxBytes;) {
      const chunk = await this.read(silenceMs);
      if (chunk === undefined) return undefined;
      const end = chunk.subarray(0, maxBytes).indexOf(LF);
      line += chunk.toString("latin1", 0, end === -1 ? maxBytes + 1 : end);
      if (end === -1) continue;
      this.unread(chunk.subarray(end + 1));
      return line.trimEnd();
    }
    return undefined;
  }

  /** Returns bytes, so that they are read next. */
  unread(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#chunks.unshift(bytes);
    this.#queuedBytes += bytes.length;
  }

  timeOut(): void {
    this.isTimedOut ||= !this.#hasEnded;
    this.destroy();
  }

  destroy(): void {
    this.#end(undefined);
    this.#stream.destroy();
  }

  #end(error: unknown): void {
    if (!this.#hasEnded) this.error = error;
    this.#hasEnded = true;
    this.#wake();
  }
}
