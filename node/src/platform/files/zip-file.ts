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

/** The caller must close it. @throws {Error} it is not a ZIP file, or cannot be read */
export async function openZip(path: string): Promise<ZipFile> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    return await fromRandomAccessReaderPromise(new BoundedReader(path, file, size), size, { autoClose: false });
  } catch (error) {
    await file.close();
    throw error;
  }
}
