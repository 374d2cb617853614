/**
 * Keeps responses to logged-in users and reading rooms out of caches. Unlike `Authorization`, a cookie does not stop a
 * shared cache from storing the response. The same applies to responses whose route says nothing about caching, because
 * proxies may give those a default lifetime, even if the request had a token or a peer's signature.
 */

import type { FastifyInstance } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { Logins } from "./logins.ts";

/** Value of `Cache-Control`. */
export const PRIVATE = "private, no-store";

/**
 * Applies to all routes, including responses that a read replica forwards. Whole files bypass this hook and are always
 * `private`.
 */
export function keepResponsesPrivate(
  app: FastifyInstance,
  logins: Pick<Logins, "sessionOf">,
  access: Pick<AccessPolicy, "isInReadingRoom">,
): void {
  app.addHook("onSend", (request, reply, _payload, done) => {
    const isUndeclared = !reply.hasHeader("cache-control");
    const isPrivate = isUndeclared || logins.sessionOf(request) !== undefined || access.isInReadingRoom(request.ip);
    if (isPrivate) reply.header("cache-control", PRIVATE);
    done();
  });
}
