/**
 * The proxy through which the browser reaches the web. It requires a password that is generated at each start, so no
 * other client can use it. It terminates HTTPS with its own certificate and passes each request to one handler.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import type { KeyAndCertificate } from "../../federation/identity/certificate.ts";
import type { SiteRequest } from "../safety/read-requests.ts";

/** Limit for one request body. */
const MAX_SENT_BYTES = 16 * 1024 ** 2;
/** Limit for the bodies of all requests in progress. */
const MAX_HELD_BYTES = 4 * MAX_SENT_BYTES;
const MAX_HEADER_BYTES = 64 * 1024;
const USER = "browser";

export interface ProxiedRequest extends SiteRequest {
  /** It was sent while the crawl tried the page's controls. */
  readonly isOfControl?: boolean;
  /** It was sent while the crawl used the site's search, and may contain the typed words. */
  readonly isOfSearch?: boolean;
}

/** Handles a browser request. If it throws, the connection is closed. */
export type ProxyHandler = (request: ProxiedRequest, response: ServerResponse) => Promise<void>;

export interface ProxyCredentials {
  readonly username: string;
  readonly password: string;
}

export class RecordingProxy {
  readonly username = USER;
  readonly password = randomBytes(24).toString("base64url");
  readonly #handler: ProxyHandler;
  readonly #outer: Server;
  readonly #sockets = new Set<Socket>();
  /** Total body size of the requests in progress. */
  #held = 0;

  constructor({ key, certificate }: KeyAndCertificate, handler: ProxyHandler) {
    this.#handler = handler;
    const options = { maxHeaderSize: MAX_HEADER_BYTES, requestTimeout: 0, headersTimeout: 0 };
    const inner = createServer(options, (request, response) => {
      void this.#handle(request, response, `https://${request.headers.host}${request.url}`);
    });
    const tls = createTlsServer({ key, cert: certificate, ALPNProtocols: ["http/1.1"] }, (socket) => {
      inner.emit("connection", socket);
    });
    tls.on("tlsClientError", (_error, socket) => socket.destroy());
    this.#outer = createServer(options, (request, response) => {
      if (!this.#isAllowed(request)) refuse(response);
      else void this.#handle(request, response, request.url ?? "");
    });
    this.#outer.on("connect", (request: IncomingMessage, socket: Socket) => {
      socket.on("error", () => socket.destroy());
      if (!this.#isAllowed(request)) {
        socket.end('HTTP/1.1 407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm="crawl"\r\n\r\n');
        return;
      }
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      tls.emit("connection", socket);
    });
    this.#outer.on("connection", (socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
    });
  }

  /** @returns the port on the loopback address */
  async start(): Promise<number> {
    this.#outer.listen(0, "127.0.0.1");
    await once(this.#outer, "listening");
    return (this.#outer.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    const closed = once(this.#outer, "close");
    this.#outer.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  get #credentials(): string {
    return `Basic ${Buffer.from(`${this.username}:${this.password}`).toString("base64")}`;
  }

  #isAllowed({ headers }: IncomingMessage): boolean {
    const expected = Buffer.from(this.#credentials);
    const given = Buffer.from(headers["proxy-authorization"] ?? "");
    return given.length === expected.length && timingSafeEqual(given, expected);
  }

  async #handle(incoming: IncomingMessage, response: ServerResponse, url: string): Promise<void> {
    response.on("error", () => response.destroy());
    let held = 0;
    const hold = (bytes: number) => {
      held += bytes;
      this.#held += bytes;
      if (held > MAX_SENT_BYTES || this.#held > MAX_HELD_BYTES)
        throw new Error("the request bodies of a page exceed the limit");
    };
    try {
      // WebSocket traffic could not be replayed.
      if (!/^https?:\/\//.test(url) || !URL.canParse(url) || incoming.headers.upgrade !== undefined) {
        response.writeHead(501).end();
        return;
      }
      const body = await bodyOf(incoming, hold);
      // Playwright gives the password of the proxy to every site that asks for one.
      if (incoming.headers.authorization === this.#credentials) incoming.headers.authorization = undefined;
      const headers = headersOf(incoming);
      await this.#handler({ method: incoming.method ?? "GET", url, headers, body }, response);
    } catch {
      // The browser sees a failed connection, as it would without the proxy.
      response.destroy();
    } finally {
      this.#held -= held;
    }
  }
}

function refuse(response: ServerResponse): void {
  response.writeHead(407, { "proxy-authenticate": 'Basic realm="crawl"' }).end();
}

const HOP_BY_HOP =
  /^(?:proxy-.*|connection|keep-alive|transfer-encoding|te|trailer|upgrade|expect|host|content-length)$/;

function headersOf({ headers }: IncomingMessage): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      value === undefined || HOP_BY_HOP.test(name) ? [] : [[name, Array.isArray(value) ? value.join(", ") : value]],
    ),
  );
}

/** @param hold - called with the size of each chunk; throws when the limit is exceeded */
async function bodyOf(incoming: IncomingMessage, hold: (bytes: number) => void): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    hold(chunk.length);
    chunks.push(chunk);
  }
  return chunks.length === 0 ? undefined : Buffer.concat(chunks);
}
