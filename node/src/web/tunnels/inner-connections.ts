/**
 * Serves a peer's TLS connection over any byte stream: a tunnel, a call in the reverse direction, or one through a relay.
 * `inner-requests.ts` says what such a connection may do.
 */
import { addAbortListener, once } from "node:events";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { createServer, type TLSSocket } from "node:tls";
import type { FastifyInstance } from "fastify";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { TUNNEL } from "../../protocol/tunnel.ts";
import { type AppTls, createApp, HTTP_LIMITS, tlsOptions } from "../app.ts";
import { OpenConnections } from "../limits/open-connections.ts";
import { NO_HTTP_METRICS } from "../metrics.ts";
import { markAsInner } from "./inner-requests.ts";

/** Half of a listener's connections, so that tunnels leave room for readers. */
const MAX_CONNECTIONS = HTTP_LIMITS.connections / 2;
/** Longer than a listener announces, because opening a tunnel takes two TLS handshakes. */
const KEEP_ALIVE_MS = 90_000;
/** For a request that is already on its way. No load balancer reuses these connections. */
const KEEP_ALIVE_MARGIN_MS = 1_000;

/** Which limit closed a connection. */
export type InnerLimit = "connections" | "unauthenticated";

export interface InnerConnectionsParts {
  readonly logger: Logger;
  /** The node's current certificate. */
  readonly tls: () => AppTls;
  /** Whether a peer has authenticated a request on this connection. */
  readonly isAuthenticated: (connection: Socket) => boolean;
  readonly onLimit: (limit: InnerLimit) => void;
  /** Overrides the defaults. */
  readonly limits?: { readonly connections: number; readonly unauthenticatedMs: number };
}

export interface InnerApps {
  readonly federation: FastifyInstance;
  /** Serves the connections that present a client certificate. Absent: none is requested. */
  readonly mtls?: { readonly app: FastifyInstance; readonly hasCertificate: (connection: TLSSocket) => boolean };
}

interface InnerConnection {
  readonly stream: Duplex;
  /** Set after the TLS handshake. */
  socket?: TLSSocket;
}

export class InnerConnections implements Component {
  readonly name = "tunnels";
  readonly #parts: InnerConnectionsParts;
  readonly #connections = new OpenConnections<InnerConnection>();
  readonly #responses = new Set<ServerResponse>();
  #apps: InnerApps | undefined;
  #http: Server | undefined;
  #isOpen = false;

  constructor(parts: InnerConnectionsParts) {
    this.#parts = parts;
  }

  /** Between `start` and `stop`. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  get size(): number {
    return this.#connections.size;
  }

  /** The apps must be ready before `start`. */
  serve(apps: InnerApps): void {
    this.#apps = apps;
  }

  async start(): Promise<void> {
    this.#isOpen = true;
  }

  /** Requests that are still running when `signal` aborts are terminated. */
  async stop(signal: AbortSignal): Promise<void> {
    this.#isOpen = false;
    const connections = [...this.#connections.all()];
    const busy = new Set([...this.#responses].map(({ req }) => req.socket));
    const closed = connections.map(({ stream }) => once(stream, "close").catch(() => undefined));
    for (const { stream, socket } of connections) if (socket === undefined || !busy.has(socket)) stream.destroy();
    using _late = addAbortListener(signal, () => {
      for (const { stream } of connections) stream.destroy();
    });
    await Promise.all(closed);
    this.#http?.close();
  }

  /**
   * Takes over a stream whose other end starts a TLS handshake. Over the limit, another connection is closed: one of the
   * address that has the most, and an unauthenticated one first. Refusing instead would let one client lock out all others.
   *
   * @param clientAddress - the IP address against which the requests count in rate limits
   */
  accept(stream: Duplex, clientAddress: string): void {
    const apps = this.#apps;
    if (!this.#isOpen || apps === undefined || stream.destroyed) {
      stream.destroy();
      return;
    }
    const connection: InnerConnection = { stream };
    this.#applyLimits(connection, clientAddress);
    const tls = { ...this.#parts.tls(), requestsClientCertificate: apps.mtls !== undefined };
    // One server for each stream, because Node does not tell which stream a TLS socket runs on.
    const server = createServer({ ...tlsOptions(tls), ALPNProtocols: ["http/1.1"] }, (socket) => {
      connection.socket = socket;
      Object.defineProperty(socket, "remoteAddress", { value: clientAddress });
      this.#http ??= this.#createHttpServer(apps);
      this.#http.emit("connection", socket);
    });
    server.on("tlsClientError", () => stream.destroy());
    server.emit("connection", stream);
  }

  #applyLimits(connection: InnerConnection, clientAddress: string): void {
    const { onLimit, limits } = this.#parts;
    const isAuthenticated = ({ socket }: InnerConnection) =>
      socket !== undefined && this.#parts.isAuthenticated(socket);
    if (this.#connections.size >= (limits?.connections ?? MAX_CONNECTIONS)) {
      this.#connections.evictOne(isAuthenticated)?.stream.destroy();
      onLimit("connections");
    }
    const remove = this.#connections.add(connection, clientAddress);
    const timer = setTimeout(() => {
      if (isAuthenticated(connection)) return;
      connection.stream.destroy();
      onLimit("unauthenticated");
    }, limits?.unauthenticatedMs ?? TUNNEL.unauthenticatedMs);
    connection.stream.once("close", () => {
      clearTimeout(timer);
      remove();
    });
  }

  /** A server with the limits of a listener, but without a port and routes. */
  #createHttpServer({ federation, mtls }: InnerApps): Server {
    const { logger } = this.#parts;
    const { server } = createApp({
      logger,
      metrics: NO_HTTP_METRICS,
      listener: this.name,
    });
    server.keepAliveTimeout = KEEP_ALIVE_MS;
    server.keepAliveTimeoutBuffer = KEEP_ALIVE_MARGIN_MS;
    server.removeAllListeners("request");
    server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      this.#responses.add(response);
      response.once("close", () => {
        this.#responses.delete(response);
        if (!this.#isOpen) request.socket.destroySoon();
      });
      markAsInner(request);
      const app = mtls?.hasCertificate(request.socket as TLSSocket) === true ? mtls.app : federation;
      app.server.emit("request", request, response);
    });
    // Node starts to check for slow headers on this event.
    server.emit("listening");
    return server;
  }
}
