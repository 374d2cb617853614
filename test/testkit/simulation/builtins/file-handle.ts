/** The result of `open` from `node:fs/promises`. */
import fs, { type ReadStream, type StatOptions, type WriteStream } from "node:fs";
import { createInterface, type Interface } from "node:readline";
import { callbackify } from "node:util";
import type { WorkKind } from "../core/event-loop.ts";
import { later } from "../core/simulation.ts";
import { systemError } from "./replace.ts";

export type Content = string | Uint8Array | Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>;

export class FileHandle implements AsyncDisposable {
  fd: number;
  readonly #running = new Set<Promise<unknown>>();

  constructor(fd: number) {
    this.fd = fd;
  }

  read(target: Buffer | { readonly buffer: Buffer }, ...range: []): Promise<object> {
    if (!ArrayBuffer.isView(target)) return this.read(target.buffer, ...([target] as unknown as []));
    return this.#call(() => ({ bytesRead: fs.readSync(this.fd, target, ...range), buffer: target }));
  }

  write(buffer: Buffer, ...range: []): Promise<object> {
    return this.#call(() => ({ bytesWritten: fs.writeSync(this.fd, buffer, ...range), buffer }));
  }

  writev(buffers: Buffer[], position?: number): Promise<object> {
    return this.#call(() => ({ bytesWritten: fs.writevSync(this.fd, buffers, position), buffers }));
  }

  async writeFile(content: Content, encoding?: BufferEncoding): Promise<void> {
    const chunks = typeof content === "string" || ArrayBuffer.isView(content) ? [content] : content;
    for await (const chunk of chunks) await this.#call(() => fs.writeFileSync(this.fd, chunk, encoding));
  }

  appendFile(content: Content): Promise<void> {
    return this.writeFile(content);
  }

  readFile(...options: []): Promise<string | Buffer> {
    return this.#call(() => fs.readFileSync(this.fd, ...options));
  }

  stat(options?: StatOptions): Promise<object> {
    return this.#call(() => fs.fstatSync(this.fd, options));
  }

  truncate(size?: number): Promise<void> {
    return this.#call(() => fs.ftruncateSync(this.fd, size));
  }

  chmod(mode: number): Promise<void> {
    return this.#call(() => fs.fchmodSync(this.fd, mode));
  }

  sync(): Promise<void> {
    return this.#call(() => {}, "flush");
  }

  datasync(): Promise<void> {
    return this.sync();
  }

  createReadStream(options?: object): ReadStream {
    return fs.createReadStream("", { ...options, fd: this.fd, fs: { read: fs.read, close: this.#closeStream } });
  }

  createWriteStream(options?: object): WriteStream {
    return fs.createWriteStream("", { ...options, fd: this.fd, fs: { write: fs.write, close: this.#closeStream } });
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Number.POSITIVE_INFINITY });
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#running);
    await later("file", () => {
      if (this.fd >= 0) fs.closeSync(this.fd);
      this.fd = -1;
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  readonly #closeStream = callbackify((_fd: number) => this.close());

  #call<T>(work: () => T, kind: WorkKind = "file"): Promise<T> {
    const result = later(kind, () => {
      this.#running.delete(result);
      if (this.fd < 0) throw systemError("read", "EBADF");
      return work();
    });
    this.#running.add(result);
    return result;
  }
}
