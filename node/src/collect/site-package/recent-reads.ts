/**
 * Keeps the files of one export open, and their latest bytes in memory. Each record is opened several times in a row: to
 * check it, to copy it, to find its request, and to read what it names. For one reader at a time.
 */
import type { FileSource } from "../../archive/warc/index.ts";
import type { OpenFile } from "../../replay/wacz/record-digests.ts";

const MAX_FILES = 8;
const MAX_RANGES = 512;
const MAX_BYTES = 8 * 1024 ** 2;

interface Range {
  readonly hash: string;
  readonly start: number;
  readonly bytes: Uint8Array;
}

export class RecentReads implements AsyncDisposable {
  readonly #open: OpenFile;
  /** Both begin with the oldest. */
  readonly #files = new Map<string, FileSource>();
  readonly #ranges: Range[] = [];
  #bytes = 0;

  constructor(open: OpenFile) {
    this.#open = open;
  }

  readonly open: OpenFile = async (hash) => {
    const { path, size } = await this.#file(hash);
    const read = async (position: number, length: number): Promise<Uint8Array> => {
      const parts: Uint8Array[] = [];
      for (let at = position, end = Math.min(size, position + length); at < end;) {
        const part = await this.#part(hash, at, end);
        if (part.length === 0) break;
        parts.push(part);
        at += part.length;
      }
      return Buffer.concat(parts);
    };
    return { path, size, read, [Symbol.asyncDispose]: async () => {} };
  };

  async [Symbol.asyncDispose](): Promise<void> {
    for (const file of this.#files.values()) await file[Symbol.asyncDispose]();
  }

  /** The bytes from `start` on that are in memory, or else those up to the next that are. */
  async #part(hash: string, start: number, end: number): Promise<Uint8Array> {
    let limit = end;
    for (const range of this.#ranges) {
      if (range.start >= limit || range.start + range.bytes.length <= start || range.hash !== hash) continue;
      if (range.start <= start) return range.bytes.subarray(start - range.start, end - range.start);
      limit = range.start;
    }
    const bytes = await (await this.#file(hash)).read(start, limit - start);
    this.#ranges.push({ hash, start, bytes });
    this.#bytes += bytes.length;
    while (this.#bytes > MAX_BYTES || this.#ranges.length > MAX_RANGES)
      this.#bytes -= this.#ranges.shift()?.bytes.length ?? 0;
    return bytes;
  }

  async #file(hash: string): Promise<FileSource> {
    const file = this.#files.get(hash) ?? (await this.#open(hash));
    this.#files.delete(hash);
    this.#files.set(hash, file);
    for (const [oldest, one] of this.#files) {
      if (this.#files.size <= MAX_FILES) break;
      this.#files.delete(oldest);
      await one[Symbol.asyncDispose]();
    }
    return file;
  }
}
