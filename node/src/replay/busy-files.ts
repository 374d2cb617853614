/**
 * Keeps a file open for a moment once two requests read it at the same time. Opening and closing it takes three calls
 * to the thread pool, and reading a record only one.
 */
import type { FileSource } from "../archive/warc/index.ts";

/** A file that is deleted or replaced is noticed after this time. The catalog decides what may be read from it. */
const REUSE_MS = 250;
const MAX_FILES = 64;

interface OpenFile {
  readonly source: FileSource;
  readonly timer: NodeJS.Timeout;
  readers: number;
  isBusy: boolean;
}

export class BusyFiles {
  readonly #open: (hash: string) => Promise<FileSource>;
  /** The files that are being opened, and whether another request wants them meanwhile. */
  readonly #opening = new Map<string, { isBusy: boolean }>();
  readonly #reusable = new Map<string, OpenFile>();

  constructor(open: (hash: string) => Promise<FileSource>) {
    this.#open = open;
  }

  async open(hash: string): Promise<FileSource> {
    const known = this.#reusable.get(hash);
    if (known !== undefined) {
      known.isBusy = true;
      return this.#reader(hash, known);
    }
    const opening = this.#opening.get(hash) ?? { isBusy: false };
    opening.isBusy = this.#opening.has(hash);
    this.#opening.set(hash, opening);
    const source = await this.#open(hash).finally(() => this.#opening.delete(hash));
    if (source.isReusable !== true || this.#reusable.has(hash) || this.#reusable.size >= MAX_FILES) return source;
    const timer = setTimeout(() => this.#retire(hash, file), REUSE_MS).unref();
    const file: OpenFile = { source, timer, readers: 0, isBusy: opening.isBusy };
    this.#reusable.set(hash, file);
    return this.#reader(hash, file);
  }

  #reader(hash: string, file: OpenFile): FileSource {
    let isDisposed = false;
    file.readers += 1;
    return {
      ...file.source,
      [Symbol.asyncDispose]: async () => {
        if (isDisposed) return;
        isDisposed = true;
        file.readers -= 1;
        if (!file.isBusy) this.#retire(hash, file);
      },
    };
  }

  /** The file gets no new readers, and the last one closes it. */
  #retire(hash: string, file: OpenFile): void {
    clearTimeout(file.timer);
    file.isBusy = false;
    if (this.#reusable.get(hash) === file) this.#reusable.delete(hash);
    // No response waits for this: a file that was only read loses nothing if it cannot be closed.
    if (file.readers === 0) file.source[Symbol.asyncDispose]().then(undefined, () => undefined);
  }
}
