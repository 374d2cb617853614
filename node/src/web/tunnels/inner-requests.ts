/**
 * Restricts the requests on inner connections: those that arrive through a tunnel, in the reverse direction or through a
 * relay. No proxy of this archive has seen them, and their address says nothing about where a reader is.
 */
import type { IncomingMessage } from "node:http";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { TUNNEL } from "../../protocol/tunnel.ts";
import { HttpProblem } from "../responses/problem.ts";

/** What proxies and read replicas report, and the logins of browsers. */
const IGNORED_HEADER = /^(?:x-forwarded-.*|forwarded|x-real-ip|via|archive-(?:reader|member)-.*|cookie)$/;

const innerRequests = new WeakSet<IncomingMessage>();

/** Call it before an app sees the request. */
export function markAsInner(request: IncomingMessage): void {
  innerRequests.add(request);
  for (const name of Object.keys(request.headers)) if (IGNORED_HEADER.test(name)) delete request.headers[name];
}

export function isInnerRequest({ raw }: Pick<FastifyRequest, "raw">): boolean {
  return innerRequests.has(raw);
}

/** Call it before routes are added. It checks the route and not the URL, which could be encoded in many ways. */
export function restrictInnerRequests(app: FastifyInstance): void {
  app.addHook("onRequest", async (request) => {
    if (!isInnerRequest(request)) return;
    const { url = "" } = request.routeOptions;
    if (url.startsWith(`${FEDERATION_PATH}/`) && url !== `${FEDERATION_PATH}${TUNNEL.path}`) return;
    throw new HttpProblem("not-found", `this connection serves only the calls of peers below ${FEDERATION_PATH}`);
  });
}
