/** Sends requests over one HTTP/2 connection, many at a time. */
import { STATUS_CODES } from "node:http";
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from "node:http2";
import type { Socket } from "node:net";
import { ByteReader } from "./byte-reader.ts";
import {
  type Connection,
  type Deadlines,
  type Field,
  hasBody,
  KEEP_ALIVE_MS,
  MAX_HEAD_BYTES,
  type WireRequest,
  type WireResponse,
} from "./exchange.ts";
import { endedFailure, siteFailure } from "./site-failure.ts";

/**
 * A response gets a half to a whole window per round trip, and may hold a window in memory. One size applies to all responses of a
 * connection. So only a few connections are wide, while they carry a download and little else, and their responses divide `wide`.
 * One counts as wide until those responses have ended, because they keep what they have received.
 * The window of the connection holds no memory; it must not be the limit.
 */
const WINDOW_BYTES = { stream: 256 * 1024, wide: 32 * 1024 ** 2, connection: 64 * 1024 ** 2 };
const MAX_WIDE = { connections: 2, responses: 2 };
const wide = new Set<ClientHttp2Session>();
const MAX_FIELDS = 2_000;
const HTTP1_ONLY = /^(?:host|connection|keep-alive|proxy-connection|transfer-encoding|upgrade|te|http2-settings)$/;
/** With these codes, the server states that it has not processed the request. */
const UNPROCESSED: readonly unknown[] = [constants.NGHTTP2_REFUSED_STREAM, constants.NGHTTP2_HTTP_1_1_REQUIRED];

export class Http2Connection implements Connection {
  readonly #session: ClientHttp2Session;
  readonly #avoid: () => void;
  #isUsed = false;
  readonly #running = new Set<ClientHttp2Stream>();
  /** Those that have had a wide window. */
  readonly #widened = new Set<ClientHttp2Stream>();
  #windowBytes = WINDOW_BYTES.stream;
  #idleTimer: NodeJS.Timeout | undefined;

  /** @param avoid - called when the site is to be asked with HTTP/1.1 from now on */
  constructor(socket: Socket, url: URL, avoid: () => void) {
    this.#avoid = avoid;
    this.#session = connect(url.origin, {
      createConnection: () => socket,
      maxHeaderListPairs: MAX_FIELDS,
      maxSessionMemory: 64,
      settings: { enablePush: false, initialWindowSize: WINDOW_BYTES.stream, maxHeaderListSize: MAX_HEAD_BYTES },
    });
    // Its streams get the error too.
    this.#session.on("error", () => undefined);
    this.#session.once("connect", () => {
      if (!this.#session.destroyed) this.#session.setLocalWindowSize(WINDOW_BYTES.connection);
    });
  }

  get isReady(): boolean {
    return !this.#session.closed && !this.#session.destroyed;
  }

  async send(request: WireRequest, deadlines: Deadlines, signal: AbortSignal): Promise<WireResponse | undefined> {
    signal.throwIfAborted();
    const wasUsed = this.#isUsed;
    const stream = this.#open(request, signal);
    const reader = new ByteReader(stream);
    const timer = setTimeout(() => reader.timeOut(), deadlines.headMs);
    const raw = await new Promise<readonly string[] | undefined>((resolve) => {
      stream.once("response", (_headers: unknown, _flags: unknown, rawHeaders?: string[]) => resolve(rawHeaders));
      stream.once("close", () => resolve(undefined));
    });
    clearTimeout(timer);
    if (raw === undefined) {
      signal.throwIfAborted();
      return this.#unanswered(request, stream, reader, wasUsed);
    }
    this.#isUsed = true;
    const all = Array.from({ length: raw.length / 2 }, (_, at): Field => [raw[2 * at] ?? "", raw[2 * at + 1] ?? ""]);
    const field = (wanted: string) => all.find(([name]) => name === wanted)?.[1];
    const status = Number(field(":status"));
    const length = hasBody(request.method, status) ? Number(field("content-length")) : 0;
    const fields = all.filter(([name]) => !name.startsWith(":"));
    const body = bodyOf({ stream, reader, length, onLong: () => this.#widen() }, deadlines.silenceMs, signal);
    return { version: "1.1", status, statusText: STATUS_CODES[status] ?? "", fields, protocol: "h2", body };
  }

  #open({ method, target, headers, body }: WireRequest, signal: AbortSignal): ClientHttp2Stream {
    const fields = Object.fromEntries(Object.entries(headers).filter(([name]) => !HTTP1_ONLY.test(name)));
    const stream = this.#session.request(
      { ":method": method, ":authority": headers["host"], ":scheme": "https", ":path": target, ...fields },
      { endStream: body === undefined, signal },
    );
    if (body !== undefined) stream.end(body);
    this.#running.add(stream);
    this.#narrow();
    if (this.#windowBytes > WINDOW_BYTES.stream) this.#widened.add(stream);
    clearTimeout(this.#idleTimer);
    stream.once("close", () => {
      this.#running.delete(stream);
      this.#widened.delete(stream);
      if (this.#widened.size === 0) wide.delete(this.#session);
      if (this.#running.size > 0) return;
      this.#idleTimer = setTimeout(() => this.#session.destroy(), KEEP_ALIVE_MS).unref();
      this.#narrow();
    });
    return stream;
  }

  get #allowedBytes(): number {
    const mayBeWide = this.#running.size > 0 && this.#running.size <= MAX_WIDE.responses;
    return mayBeWide ? WINDOW_BYTES.wide / this.#running.size : WINDOW_BYTES.stream;
  }

  #widen(): void {
    const hasRoom = wide.has(this.#session) || wide.size < MAX_WIDE.connections;
    // A server that does not confirm settings would otherwise get more than Node allows.
    if (hasRoom && this.#allowedBytes > this.#windowBytes && this.isReady && !this.#session.pendingSettingsAck)
      this.#resize();
  }

  #narrow(): void {
    if (this.#allowedBytes < this.#windowBytes) this.#resize();
  }

  #resize(): void {
    this.#windowBytes = this.#allowedBytes;
    if (this.#windowBytes > WINDOW_BYTES.stream) {
      wide.add(this.#session);
      for (const stream of this.#running) this.#widened.add(stream);
    }
    if (this.isReady) this.#session.settings({ initialWindowSize: this.#windowBytes });
  }

  /** The HTTP/2 library refuses some responses that browsers accept, so HTTP/1.1 gets a chance too. */
  #unanswered({ method }: WireRequest, stream: ClientHttp2Stream, reader: ByteReader, wasUsed: boolean): undefined {
    if (reader.isTimedOut) {
      // The connection may be dead. Other responses on it can still finish.
      this.#session.close();
      throw siteFailure("response-timeout", "it got the request, but did not respond in time");
    }
    const isStale = wasUsed && !this.isReady;
    if (!isStale) this.#avoid();
    this.#session.close();
    if (method === "GET" || method === "HEAD" || UNPROCESSED.includes(stream.rstCode)) return undefined;
    throw endedFailure(reader.error);
  }
}

interface Incoming {
  readonly stream: ClientHttp2Stream;
  readonly reader: ByteReader;
  /** As stated; `NaN` if it is not. */
  readonly length: number;
  /** Called for each chunk of a body that needs more than two windows. */
  readonly onLong: () => void;
}

async function* bodyOf(
  { stream, reader, length, onLong }: Incoming,
  silenceMs: number,
  signal: AbortSignal,
): WireResponse["body"] {
  let size = 0;
  try {
    for (let chunk = await reader.read(silenceMs); chunk !== undefined; chunk = await reader.read(silenceMs)) {
      size += chunk.length;
      if (Math.max(size, length || 0) > 2 * WINDOW_BYTES.stream) onLong();
      yield chunk;
    }
    if (size === length) return undefined;
    signal.throwIfAborted();
    if (reader.isTimedOut) return "time";
    return size < length || reader.error !== undefined || stream.rstCode ? "disconnect" : undefined;
  } finally {
    reader.destroy();
  }
}
