/**
 * The proxy through which the browser reaches the web. It requires a generated password, so no other client can use it.
 * It terminates HTTPS with its own certificate and passes each request to the handler that belongs to its password.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { createServer as createTlsServer, type Server as TlsServer } from "node:tls";
import type { KeyAndCertificate } from "../../federation/identity/certificate.ts";
import type { SiteRequest } from "../safety/read-requests.ts";

/** Limit for one request body. */
const MAX_SENT_BYTES = 16 * 1024 ** 2;
/** Limit for the bodies of all requests in progress. */
const MAX_HELD_BYTES = 4 * MAX_SENT_BYTES;
const SERVER_OPTIONS = { maxHeaderSize: 64 * 1024, requestTimeout: 0, headersTimeout: 0 };
const USER = "browser";

export interface ProxiedRequest extends SiteRequest {
  /** It was sent while the crawl tried the page's controls. */
  readonly isOfControl?: boolean;
  /** A press has caused it, and it asks for a page or data. So robots.txt and the delay apply. */
  readonly isPolite?: boolean;
  /** It was sent while the crawl used the site's search, and may contain the typed words. */
  readonly isOfSearch?: boolean;
}

/** Handles a browser request. If it throws, the connection is closed. */
export type ProxyHandler = (request: ProxiedRequest, response: ServerResponse) => Promise<void>;

export interface ProxyCredentials {
  readonly username: string;
  readonly password: string;
}

export interface ProxyLogin extends ProxyCredentials {
  /** Also closes its connections. */
  readonly revoke: () => void;
}

interface Client {
  /** The value of its `Proxy-Authorization`. */
  readonly credentials: string;
  readonly handler: ProxyHandler;
  readonly tunnels: TlsServer;
}

export class RecordingProxy {
  readonly #certificate: KeyAndCertificate;
  readonly #clients = new Set<Client>();
  readonly #outer: Server;
  readonly #sockets = new Set<Socket>();
  readonly #owners = new WeakMap<Socket, Client>();
  /** Total body size of the requests in progress. */
  #held = 0;

  constructor(certificate: KeyAndCertificate) {
    this.#certificate = certificate;
    this.#outer = createServer(SERVER_OPTIONS, (request, response) => {
      const client = this.#authenticate(request);
      if (client === undefined) refuse(response);
      else void this.#handle(client, request, response, request.url ?? "");
    });
    this.#outer.on("connect", (request: IncomingMessage, socket: Socket) => {
      socket.on("error", () => socket.destroy());
      const client = this.#authenticate(request);
      if (client === undefined) {
        socket.end('HTTP/1.1 407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm="crawl"\r\n\r\n');
        return;
      }
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      client.tunnels.emit("connection", socket);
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

  addLogin(handler: ProxyHandler): ProxyLogin {
    const password = randomBytes(24).toString("base64url");
    const inner = createServer(SERVER_OPTIONS, (request, response) => {
      void this.#handle(client, request, response, `https://${request.headers.host}${request.url}`);
    });
    const { key, certificate: cert } = this.#certificate;
    const tunnels = createTlsServer({ key, cert, ALPNProtocols: ["http/1.1"] }, (socket) => {
      inner.emit("connection", socket);
    });
    tunnels.on("tlsClientError", (_error, socket) => socket.destroy());
    const client: Client = { credentials: `Basic ${btoa(`${USER}:${password}`)}`, handler, tunnels };
    this.#clients.add(client);
    const revoke = (): void => {
      this.#clients.delete(client);
      for (const socket of this.#sockets) if (this.#owners.get(socket) === client) socket.destroy();
    };
    return { username: USER, password, revoke };
  }

  #authenticate({ headers, socket }: IncomingMessage): Client | undefined {
    const given = Buffer.from(headers["proxy-authorization"] ?? "");
    const client = [...this.#clients].find(
      ({ credentials }) => given.length === credentials.length && timingSafeEqual(given, Buffer.from(credentials)),
    );
    if (client !== undefined) this.#owners.set(socket, client);
    return client;
  }

  async #handle(client: Client, incoming: IncomingMessage, response: ServerResponse, url: string): Promise<void> {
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
      if (incoming.headers.authorization === client.credentials) incoming.headers.authorization = undefined;
      const headers = headersOf(incoming);
      await client.handler({ method: incoming.method ?? "GET", url, headers, body }, response);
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
