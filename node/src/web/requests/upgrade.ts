/**
 * Routes requests of peers for another protocol like any other request, so that hooks, roles and error responses apply.
 * The handler then takes the connection.
 */
import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { REVERSE } from "../../protocol/reverse.ts";

const PROTOCOLS: ReadonlySet<string> = new Set(["websocket", REVERSE.upgrade]);

const upgrading = new WeakSet<IncomingMessage>();

/** The server's `shouldUpgradeCallback`. In all other requests, such as one that offers HTTP/2, `Upgrade` is ignored. */
export function isPeerUpgrade({ method, url = "", headers }: IncomingMessage): boolean {
  const hasBody = headers["content-length"] !== undefined || headers["transfer-encoding"] !== undefined;
  const [path = ""] = url.split("?", 1);
  return (
    method === "GET" &&
    !hasBody &&
    PROTOCOLS.has(headers.upgrade?.toLowerCase() ?? "") &&
    path.includes(FEDERATION_PATH)
  );
}

export function routeUpgrades(server: Server): void {
  server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
    // The server no longer watches this connection.
    for (const event of ["error", "timeout"]) socket.on(event, () => socket.destroy());
    if (head.length > 0) socket.unshift(head);
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    try {
      response.assignSocket(socket);
    } catch {
      // The client did not wait for the response to its previous request.
      socket.destroy();
      return;
    }
    response.once("finish", () => socket.destroySoon());
    upgrading.add(request);
    server.emit("request", request, response);
  });
}

/** The protocol that a request asks for, in lower case; `undefined` for an ordinary request. */
export function upgradeOf({ raw }: FastifyRequest): string | undefined {
  return upgrading.has(raw) ? raw.headers.upgrade?.toLowerCase() : undefined;
}

/** Ends the request without a response, and returns its connection. The caller writes the status 101. */
export function takeUpgrade(reply: FastifyReply): Socket {
  const { socket } = reply.request.raw;
  reply.hijack();
  reply.raw.detachSocket(socket);
  // Releases what the request holds.
  if (!socket.closed) reply.raw.emit("close");
  return socket;
}
