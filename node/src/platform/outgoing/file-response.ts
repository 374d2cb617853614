/**
 * Downloads files from a peer over dedicated connections that allocate no memory per response (`file-connection.ts`).
 * Implements only the HTTP needed for that: a header followed by `Content-Length` bytes. Other responses fall back to
 * the HTTP library.
 */

import { addAbortListener } from "node:events";
import { validateHeaderValue } from "node:http";
import type { TLSSocket } from "node:tls";
import { ASFP_LIMITS } from "../../protocol/limits.ts";
import { FileConnection, type RingReader } from "./file-connection.ts";

/** Timeout from the request to the response header. */
const SILENCE_MS = 60_000;
/** The peer may close a connection that has been idle for this long. */
const IDLE_MS = 4_000;
/** Limits for draining an unwanted response. Beyond them, a new connection is cheaper. */
const DROPPED = { bytes: 1 << 17, ms: 2_000 } as const;
const HEAD_END = "\r\n\r\n";
const FIELD_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

export interface FileRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface FileResponse {
  readonly status: number;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: FileBody;
}

export class FileConnections {
  readonly #authority: string;
  readonly #dial: (reader: RingReader) => Promise<TLSSocket>;
  readonly #open = new Set<FileConnection>();
  /** Most recently used last. */
  readonly #idle = new Map<FileConnection, NodeJS.Timeout>();
  #isClosed = false;

  /** @param authority - `host:port` for the header `Host` */
  constructor(authority: string, dial: (reader: RingReader) => Promise<TLSSocket>) {
    this.#authority = authority;
    this.#dial = dial;
  }

  /**
   * @returns `undefined` when the response has no `Content-Length`
   * @throws what the connection throws; the signal's reason
   */
  async request(request: FileRequest, signal: AbortSignal): Promise<FileResponse | undefined> {
    const text = requestText(request, this.#authority);
    const connection = await this.#acquire();
    const listening = addAbortListener(signal, () => {
      connection.destroy(signal.reason as Error);
      // Nothing else would release a response that was never read.
      this.#release(connection, false);
    });
    const timeout = setTimeout(() => connection.destroy(new Error(`no response within ${SILENCE_MS} ms`)), SILENCE_MS);
    const end = (isReusable: boolean) => {
      listening[Symbol.dispose]();
      this.#release(connection, isReusable);
    };
    try {
      connection.write(text);
      const { status, headers, rest } = await readHead(connection);
      const length = lengthOf(status, headers);
      if (length === undefined) {
        end(false);
        return undefined;
      }
      const isReusable = !/\bclose\b/i.test(headers["connection"] ?? "");
      const body = new FileBody(connection, { rest, length, end: (isWhole) => end(isWhole && isReusable) });
      return { status, headers, body };
    } catch (error) {
      end(false);
      throw error;
    } finally {
      clearTimeout(timeout);
    }
  }

  /** Closes each connection when its response is complete. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#idle.keys()) this.#release(connection, false);
  }

  /** Aborts running requests. */
  destroy(): void {
    this.#isClosed = true;
    for (const connection of this.#open) this.#release(connection, false);
  }

  async #acquire(): Promise<FileConnection> {
    for (const [connection, timer] of [...this.#idle].reverse()) {
      clearTimeout(timer);
      this.#idle.delete(connection);
      if (connection.isFree) return connection;
      this.#release(connection, false);
    }
    const connection = await FileConnection.open(this.#dial);
    this.#open.add(connection);
    if (this.#isClosed) this.#release(connection, false);
    return connection;
  }

  #release(connection: FileConnection, isReusable: boolean): void {
    clearTimeout(this.#idle.get(connection));
    this.#idle.delete(connection);
    if (isReusable && connection.isFree && !this.#isClosed) {
      this.#idle.set(connection, setTimeout(() => this.#release(connection, false), IDLE_MS).unref());
      return;
    }
    this.#open.delete(connection);
    connection.destroy();
  }
}

interface Content {
  /** Body bytes received with the header. */
  readonly rest: Buffer;
  readonly length: number;
  /** Called once, with whether all of it was read. */
  readonly end: (isWhole: boolean) => void;
}

/** A response body. Each chunk is valid only until the next iteration. */
export class FileBody implements AsyncIterable<Uint8Array> {
  readonly #connection: FileConnection;
  readonly #content: Content;

  constructor(connection: FileConnection, content: Content) {
    this.#connection = connection;
    this.#content = content;
  }

  /**
   * Drains a short remainder so that the connection can be reused. Closes the connection if it is too long or too slow.
   */
  async dump(): Promise<void> {
    const timer = setTimeout(() => this.#connection.destroy(new Error("the response was discarded")), DROPPED.ms);
    try {
      let length = 0;
      for await (const chunk of this) {
        length += chunk.length;
        if (length > DROPPED.bytes) return;
      }
    } catch {
      // A connection that broke is not used again either.
    } finally {
      clearTimeout(timer);
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
    const { rest, length, end } = this.#content;
    let left = length;
    try {
      for (let chunk = rest; ; chunk = await this.#connection.take()) {
        left -= chunk.length;
        if (chunk.length > 0) yield left < 0 ? chunk.subarray(0, left) : chunk;
        if (left <= 0) return;
      }
    } finally {
      // After more bytes than announced, the start of the next response is unknown.
      end(left === 0);
    }
  }
}

function requestText({ method, path, headers }: FileRequest, authority: string): string {
  const fields = Object.entries({ host: authority, ...headers }).map(([name, value]) => {
    validateHeaderValue(name, value);
    return `${name}: ${value}\r\n`;
  });
  return `${method} ${path} HTTP/1.1\r\n${fields.join("")}\r\n`;
}

interface Head {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Bytes after the header. */
  readonly rest: Buffer;
}

/** @throws {Error} the response is not HTTP, or the connection closed */
async function readHead(connection: FileConnection): Promise<Head> {
  for (let held: Buffer = Buffer.alloc(0); ;) {
    const end = held.indexOf(HEAD_END);
    if ((end < 0 ? held.length : end) > ASFP_LIMITS.headerBytes) {
      throw new Error("the response header is too long");
    }
    if (end >= 0) {
      const head = parseHead(held.toString("latin1", 0, end));
      const rest = held.subarray(end + HEAD_END.length);
      if (head.status >= 200) return { ...head, rest };
      // Skip an interim (1xx) response.
      held = rest;
      continue;
    }
    const before = Buffer.from(held);
    held = Buffer.concat([before, await connection.take()]);
  }
}

function parseHead(text: string): Omit<Head, "rest"> {
  const [line = "", ...fields] = text.split("\r\n");
  const status = /^HTTP\/1\.1 (\d{3})(?: |$)/.exec(line)?.[1];
  if (status === undefined) throw new Error("the response is not HTTP/1.1");
  const headers = new Map<string, string>();
  for (const field of fields) {
    // Not a single regular expression: a peer could send whitespace that causes catastrophic backtracking.
    const colon = field.indexOf(":");
    const key = field.slice(0, Math.max(0, colon)).toLowerCase();
    if (!FIELD_NAME.test(key) || /[\r\n]/.test(field)) throw new Error("the response header is malformed");
    const value = field.slice(colon + 1).trim();
    const before = headers.get(key);
    headers.set(key, before === undefined ? value : `${before}, ${value}`);
  }
  return { status: Number(status), headers: Object.fromEntries(headers) };
}

function lengthOf(status: number, headers: Readonly<Record<string, string>>): number | undefined {
  if (status === 204 || status === 304) return 0;
  const length = headers["content-length"] ?? "";
  return headers["transfer-encoding"] === undefined && /^\d{1,15}$/.test(length) ? Number(length) : undefined;
}
