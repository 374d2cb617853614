/**
 * Keeps the file open from which the last original of a revisit was read, with the bytes around it. The next original is
 * usually nearby, and opening a file takes longer than indexing a page.
 */
import { type ByteSource, type FileSource, SourceWindow } from "../../archive/warc/index.ts";

/** Twice what is read for one record. More would be wasted where the originals are scattered. */
const WINDOW_BYTES = 512 * 1_024;

export class OriginalFiles {
  readonly #open: (hash: string) => Promise<FileSource>;
  #last: { readonly hash: string; readonly file: FileSource; readonly source: ByteSource } | undefined;

  constructor(open: (hash: string) => Promise<FileSource>) {
    this.#open = open;
  }

  /** The source is valid until the next call. */
  async open(hash: string): Promise<ByteSource> {
    if (this.#last?.hash === hash) return this.#last.source;
    await this.close();
    const file = await this.#open(hash);
    this.#last = { hash, file, source: buffered(file) };
    return this.#last.source;
  }

  async close(): Promise<void> {
    const file = this.#last?.file;
    this.#last = undefined;
    await file?.[Symbol.asyncDispose]();
  }
}

function buffered(file: ByteSource): ByteSource {
  const window = new SourceWindow(file, WINDOW_BYTES);
  let last: Promise<unknown> = Promise.resolve();
  const readInto = (position: number, buffer: Uint8Array): Promise<number> => {
    // One at a time, because the window reuses its memory, and an abandoned stream may still be reading.
    const reading = last.then(async () => {
      const bytes = await window.view(position, buffer.length);
      buffer.set(bytes);
      return bytes.length;
    });
    last = reading.catch(() => {});
    return reading;
  };
  const read = async (position: number, length: number): Promise<Uint8Array> => {
    const buffer = Buffer.allocUnsafeSlow(Math.max(0, Math.min(length, file.size - position)));
    return buffer.subarray(0, await readInto(position, buffer));
  };
  return { size: file.size, read, readInto };
}
