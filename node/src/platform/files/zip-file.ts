/**
 * Opens an untrusted ZIP file. The reader of yauzl passes the offsets of a ZIP64 file to Node unchecked, and one beyond 2^53 throws
 * where no caller can catch it.
 */
import { createReadStream, read } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { Readable } from "node:stream";
import { callbackify } from "node:util";
import { fromRandomAccessReaderPromise, RandomAccessReader, type ZipFile } from "yauzl";

type Done = (error: Error | null) => void;

/** Bytes that are not a local file. A read is short only at their end. */
export interface ZipSource extends AsyncDisposable {
  readonly size: number;
  read(position: number, length: number): Promise<Uint8Array>;
}

const CHUNK_BYTES = 1 << 17;

class SourceReader extends RandomAccessReader {
  readonly #source: ZipSource;

  constructor(source: ZipSource) {
    super();
    this.#source = source;
  }

  override read(...[buffer, offset, length, position, done]: Parameters<RandomAccessReader["read"]>): void {
    callbackify(async () => {
      const bytes = await this.#source.read(Math.min(position, this.#source.size), length);
      buffer.set(bytes, offset);
      return bytes.length;
    })(done);
  }

  override createReadStream({ start, end }: { readonly start: number; readonly end: number }): Readable {
    return Readable.from(this.#chunks(start, end), { objectMode: false });
  }

  override close(done: Done): void {
    callbackify(async () => this.#source[Symbol.asyncDispose]())(done);
  }

  async *#chunks(start: number, end: number): AsyncGenerator<Uint8Array, void> {
    for (let at = start; at < end; at += CHUNK_BYTES) yield this.#source.read(at, Math.min(CHUNK_BYTES, end - at));
  }
}

class BoundedReader extends RandomAccessReader {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #sizeBytes: number;

  constructor(path: string, file: FileHandle, sizeBytes: number) {
    super();
    this.#path = path;
    this.#file = file;
    this.#sizeBytes = sizeBytes;
  }

  override read(...[buffer, offset, length, position, done]: Parameters<RandomAccessReader["read"]>): void {
    read(this.#file.fd, buffer, offset, length, Math.min(position, this.#sizeBytes), done);
  }

  /** yauzl has checked the range. A stream closes its descriptor, so it has its own. */
  override createReadStream({ start, end }: { readonly start: number; readonly end: number }): Readable {
    return start === end ? Readable.from([]) : createReadStream(this.#path, { start, end: end - 1 });
  }

  override close(done: Done): void {
    callbackify(() => this.#file.close())(done);
  }
}

/** The caller must close it, which closes a source too. @throws {Error} it is not a ZIP file, or cannot be read */
export async function openZip(from: string | ZipSource): Promise<ZipFile> {
  await using opened = new AsyncDisposableStack();
  const { reader, size } =
    typeof from === "string"
      ? await readerOf(from, opened.use(await open(from)))
      : { reader: new SourceReader(opened.use(from)), size: from.size };
  const zip = await fromRandomAccessReaderPromise(reader, size, { autoClose: false });
  opened.move();
  return zip;
}

async function readerOf(path: string, file: FileHandle): Promise<{ reader: RandomAccessReader; size: number }> {
  const { size } = await file.stat();
  return { reader: new BoundedReader(path, file, size), size };
}
