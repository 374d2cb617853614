/** Both ends of a tunnel's WebSocket as a byte stream, with back pressure and pings. */
import type { IncomingMessage } from "node:http";
import { createRequire } from "node:module";
import { Duplex } from "node:stream";
import type { ClientOptions, ServerOptions, WebSocket } from "ws";
import { TUNNEL } from "../../protocol/tunnel.ts";
import { withUserAgent } from "./user-agent.ts";

const require = createRequire(import.meta.url);
/** Loaded for the first tunnel, because most nodes never have one. */
const ws = () => require("ws") as typeof import("ws");

const LIMITS = {
  maxPayload: TUNNEL.messageBytes,
  maxFragments: 256,
  // Ciphertext does not compress.
  perMessageDeflate: false,
  closeTimeout: 5_000,
} as const;

/** The server answered the request for a WebSocket with another status than 101. */
export class UpgradeRefused extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`status ${status}`);
    this.status = status;
  }
}

/**
 * Opens a WebSocket over a connection, which it then owns. Destroy the connection to abort.
 *
 * @param socket - a TLS connection to the host of `url`
 * @throws {UpgradeRefused} @throws what the connection throws
 */
export function connectWebSocket(socket: Duplex, url: string): Promise<Duplex> {
  const { promise, resolve, reject } = Promise.withResolvers<Duplex>();
  const webSocket = new (ws().WebSocket)(url, TUNNEL.subprotocol, {
    ...LIMITS,
    headers: withUserAgent(),
    createConnection: (() => socket) as unknown as NonNullable<ClientOptions["createConnection"]>,
    // With a mask of zeros, neither end copies or changes the bytes. Why that is safe here:
    // docs/internals/decisions/federation.md#routes.
    generateMask: (mask) => mask.fill(0),
  });
  webSocket.on("error", reject);
  webSocket.once("unexpected-response", (_request, { statusCode = 0 }) => {
    reject(new UpgradeRefused(statusCode));
    webSocket.terminate();
  });
  webSocket.once("open", () => resolve(new WebSocketStream(webSocket, socket)));
  return promise;
}

/** Completes the upgrade of a request. If it is malformed, responds with 400 and does not call `onOpen`. */
export function acceptWebSocket(request: IncomingMessage, socket: Duplex, onOpen: (stream: Duplex) => void): void {
  const options: ServerOptions = {
    ...LIMITS,
    noServer: true,
    clientTracking: false,
    handleProtocols: () => TUNNEL.subprotocol,
  };
  new (ws().WebSocketServer)(options).handleUpgrade(request, socket, Buffer.alloc(0), (webSocket) =>
    onOpen(new WebSocketStream(webSocket, socket)),
  );
}

/** The close code of a connection that ended without a close frame. */
const BROKEN = 1006;

class WebSocketStream extends Duplex {
  readonly #webSocket: WebSocket;
  readonly #socket: Duplex;
  readonly #pings: NodeJS.Timeout;
  #silentPings = 0;

  constructor(webSocket: WebSocket, socket: Duplex) {
    super({ allowHalfOpen: false, highWaterMark: TUNNEL.messageBytes });
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#pings = setInterval(() => this.#ping(), TUNNEL.pingMs).unref();
    socket.on("data", () => {
      this.#silentPings = 0;
    });
    webSocket.on("message", (data, isBinary) => {
      if (this.destroyed) return;
      if (!isBinary) this.destroy(new Error("the tunnel received a text message"));
      else if (!this.push(data)) webSocket.pause();
    });
    webSocket.on("error", (error) => this.destroy(error));
    webSocket.once("close", (code) => (code === BROKEN ? this.destroy() : this.push(null)));
    // An error may come before the stream has a reader, which learns of it by "close".
    this.on("error", () => undefined);
  }

  override _read(): void {
    if (this.#webSocket.isPaused) this.#webSocket.resume();
  }

  /** Sends the chunks as they are, in one write to the connection. */
  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: (error?: Error | null) => void): void {
    const messages = chunks.flatMap(({ chunk }) => messagesOf(chunk));
    if (messages.length === 0) done();
    this.#socket.cork();
    for (const [index, message] of messages.entries()) {
      this.#webSocket.send(message, index === messages.length - 1 ? done : undefined);
    }
    this.#socket.uncork();
  }

  override _final(done: () => void): void {
    this.#webSocket.close(1000);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearInterval(this.#pings);
    // After an orderly end, closing the connection at once could discard the last bytes on their way.
    if (error === null && this.writableFinished) this.#webSocket.resume();
    else this.#webSocket.terminate();
    done(error);
  }

  #ping(): void {
    // While this end does not read, it cannot hear the other.
    if (!this.#webSocket.isPaused) this.#silentPings += 1;
    if (this.#silentPings > TUNNEL.silentPings) this.destroy(new Error("the other end of the tunnel is silent"));
    else this.#webSocket.ping();
  }
}

function messagesOf(chunk: Buffer): readonly Buffer[] {
  const size = TUNNEL.messageBytes;
  return Array.from({ length: Math.ceil(chunk.length / size) }, (_, at) => chunk.subarray(at * size, (at + 1) * size));
}
