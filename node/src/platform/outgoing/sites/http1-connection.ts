/** Sends requests over one HTTP/1 connection, one after another, and accepts the responses that browsers accept. */
import type { Socket } from "node:net";
import { ByteReader } from "./byte-reader.ts";
import {
  type Connection,
  type Deadlines,
  KEEP_ALIVE_MS,
  MAX_HEAD_BYTES,
  type ResponseHead,
  type WireRequest,
  type WireResponse,
} from "./exchange.ts";
import {
  type Framing,
  framingOf,
  isKeptAlive,
  parseHead,
  START_BYTES,
  statusLineOffset,
  unframedFields,
} from "./response-head.ts";
import { endedFailure, siteFailure } from "./site-failure.ts";

const MAX_INTERIM_HEADS = 32;
/** For the size of a chunk with its extensions, and for a trailer field. */
const MAX_LINE_BYTES = 16 * 1024;
const MAX_TRAILERS = 100;
const QUOTED_CHARS = 32;
const HEADLESS: ResponseHead = { version: "0.9", status: 200, statusText: "OK", fields: [] };

export class Http1Connection implements Connection {
  readonly #socket: Socket;
  readonly #reader: ByteReader;
  readonly #url: URL;
  /** A new connection is reserved for the request that opened it. */
  #isBusy = true;
  #isUsed = false;
  #idleTimer: NodeJS.Timeout | undefined;

  /** @param url - of the site */
  constructor(socket: Socket, url: URL) {
    this.#socket = socket;
    this.#reader = new ByteReader(socket);
    this.#url = url;
  }

  /** Bytes that nobody asked for would be taken for the next response. */
  get isReady(): boolean {
    return !this.#isBusy && this.#reader.isDrained;
  }

  async send(request: WireRequest, deadlines: Deadlines, signal: AbortSignal): Promise<WireResponse | undefined> {
    this.#isBusy = true;
    clearTimeout(this.#idleTimer);
    const abort = () => this.#reader.destroy();
    signal.addEventListener("abort", abort);
    const finish = (isReusable: boolean) => {
      signal.removeEventListener("abort", abort);
      this.#release(isReusable);
    };
    const timer = setTimeout(() => this.#reader.timeOut(), deadlines.headMs);
    try {
      signal.throwIfAborted();
      this.#write(request);
      const head = await this.#finalHead(deadlines.headMs);
      const framing = framingOf(request.method, head);
      const body = this.#body(framing, deadlines.silenceMs, signal, (isWhole) => finish(isWhole && isKeptAlive(head)));
      return { ...head, fields: unframedFields(head, framing), protocol: `http/${head.version}`, body };
    } catch (error) {
      finish(false);
      signal.throwIfAborted();
      if (error instanceof StaleConnection) return undefined;
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  #write({ method, target, headers, body }: WireRequest): void {
    const { host, ...others } = headers;
    const lines = Object.entries({ host, connection: "keep-alive", ...others }).map((field) => field.join(": "));
    this.#socket.write([`${method} ${target} HTTP/1.1`, ...lines, "", ""].join("\r\n"), "latin1");
    if (body !== undefined) this.#socket.write(body);
  }

  #release(isReusable: boolean): void {
    this.#isBusy = false;
    this.#isUsed = true;
    if (!isReusable || !this.#reader.isDrained || this.#socket.writableLength > 0) this.#reader.destroy();
    else this.#idleTimer = setTimeout(() => this.#reader.destroy(), KEEP_ALIVE_MS).unref();
  }

  async #finalHead(waitMs: number): Promise<ResponseHead> {
    for (let interim = 0; interim < MAX_INTERIM_HEADS; interim += 1) {
      const start = await this.#start(waitMs);
      const offset = statusLineOffset(start.toString("latin1", 0, START_BYTES));
      this.#reader.unread(start.subarray(Math.max(0, offset)));
      if (offset === -1) return this.#withoutHead(start, interim === 0);
      const head = parseHead(await this.#headText(waitMs));
      // The server closed the idle connection with this response.
      if (head.status === 408 && this.#isUsed) throw new StaleConnection();
      if (head.status >= 200) return head;
    }
    throw siteFailure("invalid-response", "it sends nothing but interim responses");
  }

  async #start(waitMs: number): Promise<Buffer> {
    let start: Buffer = Buffer.alloc(0);
    while (start.length < START_BYTES) {
      const chunk = await this.#reader.read(waitMs);
      if (chunk === undefined) break;
      start = start.length === 0 ? chunk : Buffer.concat([start, chunk]);
    }
    if (this.#reader.isTimedOut)
      throw siteFailure("response-timeout", "it got the request, but did not respond in time");
    return start;
  }

  /** HTTP/0.9 has no head. Browsers accept it only on default ports, so that pages cannot read other services. */
  #withoutHead(start: Buffer, isFirst: boolean): ResponseHead {
    if (isFirst && this.#isUsed) throw new StaleConnection();
    if (start.length === 0) throw endedFailure(this.#reader.error);
    const text = start.toString("latin1", 0, QUOTED_CHARS);
    const isShoutcast = this.#url.protocol === "http:" && /^icy/i.test(text);
    if (isFirst && (this.#url.port === "" || isShoutcast)) return HEADLESS;
    throw siteFailure("not-http", `its response is not HTTP, and begins with "${text.replace(/[^ -~]/g, "?")}"`);
  }

  async #headText(waitMs: number): Promise<string> {
    let text = "";
    for (let tail = ""; text.length <= MAX_HEAD_BYTES;) {
      const chunk = await this.#reader.read(waitMs);
      if (chunk === undefined) return this.#unfinishedHead(text);
      const part = chunk.toString("latin1");
      const end = /\n\r?\n/.exec(tail + part);
      if (end !== null) {
        const length = end.index + end[0].length - tail.length;
        this.#reader.unread(chunk.subarray(length));
        return text + part.slice(0, length);
      }
      text += part;
      tail = (tail + part).slice(-2);
    }
    throw siteFailure("invalid-response", `the head of its response exceeds ${MAX_HEAD_BYTES / 1024} KiB`);
  }

  /** Over TLS, browsers refuse it: an attacker could have cut off the attributes of a cookie. */
  #unfinishedHead(text: string): string {
    const { isTimedOut, error } = this.#reader;
    if (isTimedOut) throw siteFailure("response-timeout", "it did not finish the head of its response in time");
    if (error === undefined && this.#url.protocol === "http:") return text;
    throw siteFailure("reset", "it ended the connection within the head of its response", error);
  }

  async *#body(
    framing: Framing,
    silenceMs: number,
    signal: AbortSignal,
    finish: (isWhole: boolean) => void,
  ): WireResponse["body"] {
    const reader = this.#reader;
    let isWhole = false;
    try {
      if (framing === "chunked") isWhole = yield* chunks(reader, silenceMs);
      else isWhole = yield* bytes(reader, framing === "close" ? Number.POSITIVE_INFINITY : framing, silenceMs);
      if (isWhole) return undefined;
      signal.throwIfAborted();
      if (reader.isTimedOut) return "time";
      return framing === "close" && reader.error === undefined ? undefined : "disconnect";
    } finally {
      finish(isWhole);
    }
  }
}

/** A connection that was kept alive turns out to be closed, or to hold the rest of an earlier response. */
class StaleConnection extends Error {}

/** @returns whether all of them arrived */
async function* bytes(reader: ByteReader, count: number, silenceMs: number): AsyncGenerator<Buffer, boolean> {
  for (let left = count; left > 0;) {
    const chunk = await reader.read(silenceMs);
    if (chunk === undefined) return false;
    const wanted = chunk.subarray(0, Math.min(left, chunk.length));
    reader.unread(chunk.subarray(wanted.length));
    left -= wanted.length;
    yield wanted;
  }
  return true;
}

/** @returns whether the last chunk arrived */
async function* chunks(reader: ByteReader, silenceMs: number): AsyncGenerator<Buffer, boolean> {
  const line = () => reader.readLine(MAX_LINE_BYTES, silenceMs);
  for (;;) {
    const digits = /^([\da-f]+)[ \t]*(?:;|$)/i.exec((await line()) ?? "")?.[1];
    if (digits === undefined) return false;
    const size = Number.parseInt(digits, 16);
    if (size === 0) break;
    if (!(yield* bytes(reader, size, silenceMs)) || (await line()) !== "") return false;
  }
  for (let trailers = 0; trailers < MAX_TRAILERS; trailers += 1) if ((await line()) === "") return true;
  // The body is complete, but the next response could not be found.
  reader.destroy();
  return true;
}
