/**
 * The rules of tus that apply before a request reaches its route, and therefore also on a read replica: the protocol
 * version and the method override.
 *
 * @see https://tus.io/protocols/resumable-upload#core-protocol
 */
import type { IncomingMessage } from "node:http";
import type { FastifyInstance } from "fastify";
import { HttpProblem } from "../responses/problem.ts";

export const TUS_VERSION = "1.0.0";

const TUS_PATH = /^\/api\/v1\/collections\/[^/?]+\/uploads(?:[/?]|$)/;

function isTusPath(path: string): boolean {
  return TUS_PATH.test(path);
}

/** The method by which a request is routed and authorised. Clients that cannot send PATCH or DELETE name it in a header. */
export function intendedMethod({ method, url = "", headers }: IncomingMessage): string | undefined {
  const override = headers["x-http-method-override"];
  if (typeof override !== "string" || !isTusPath(url)) return method;
  const intended = override.toUpperCase();
  // A client that did not send HEAD waits for the body that `Content-Length` announces. GET has the same headers.
  return intended === "HEAD" ? "GET" : intended;
}

/** Add it before hooks that may reject a request, because errors carry the version too. */
export function addTusVersionCheck(app: FastifyInstance): void {
  app.addHook("onRequest", async ({ method, originalUrl, headers }, reply) => {
    if (!isTusPath(originalUrl)) return;
    reply.header("tus-resumable", TUS_VERSION);
    // Clients such as curl name no version.
    const version = headers["tus-resumable"] ?? TUS_VERSION;
    if (method === "OPTIONS" || version === TUS_VERSION) return;
    reply.header("tus-version", TUS_VERSION);
    throw new HttpProblem("upload-version", `send Tus-Resumable: ${TUS_VERSION}`);
  });
}
