/**
 * The `admin` listener. It uses mutual TLS, and its first hook refuses every client certificate without the operator's
 * name.
 */

import type { TLSSocket } from "node:tls";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { ANONYMOUS, type Caller } from "../../archive/caller.ts";
import { ADMIN_CLIENT_NAME } from "../../contract/admin/admin-api.ts";
import { type AdminRoutesOptions, adminRoutes } from "../../features/operate/operator-api/api.ts";
import { type AppOptions, createApp } from "../../web/app.ts";
import { enforceRoles, requireOperator } from "../../web/requests/enforce-roles.ts";
import { watchMethods } from "../../web/requests/wrong-methods.ts";

/** Read once per connection: later reads of a socket's certificate can come back empty. */
const clients = new WeakMap<TLSSocket, string>();

export async function createAdminApp(
  options: AppOptions & { readonly admin: AdminRoutesOptions },
): Promise<FastifyInstance> {
  const app = createApp(options);
  const refuseOtherMethods = watchMethods(app);
  app.server.on("secureConnection", (socket: TLSSocket) => {
    const { subject } = socket.getPeerCertificate();
    if (socket.authorized && typeof subject?.CN === "string") clients.set(socket, subject.CN);
  });
  // Also for paths that have no route.
  app.addHook("onRequest", async (request) => requireOperator(callerOf(request)));
  enforceRoles(app, { callerOf });
  await app.register(adminRoutes, options.admin);
  refuseOtherMethods();
  return app;
}

function callerOf(request: FastifyRequest): Caller {
  return clients.get(request.raw.socket as TLSSocket) === ADMIN_CLIENT_NAME ? { kind: "operator" } : ANONYMOUS;
}
