/**
 * Handles requests with a method that a known path does not support: 405 with `Allow`, and for `OPTIONS` the list of
 * supported methods.
 */

import type { FastifyInstance } from "fastify";
import { HttpProblem } from "../responses/problem.ts";
import { memberForUnknown } from "./declarations.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** The route adds methods to some of the paths of another route, which answers for all other methods. */
    readonly extendsPath?: boolean;
  }
}

/** No route supports TRACE. It stands for every method that is not listed. */
const METHODS = ["DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT", "TRACE"];

/** Node parses 35 methods. Routes that reject each of them on each path would slow down a node's start. */
export function routableMethod(method = "GET"): string {
  return METHODS.includes(method) ? method : "TRACE";
}

/** Tracks routes as they are added. Call the returned function after the last one. */
export function watchMethods(app: FastifyInstance): () => void {
  const supported = new Map<string, Set<string>>();
  app.addHook("onRoute", ({ url, method, config }) => {
    if (config?.extendsPath === true) return;
    const methods = supported.get(url) ?? new Set<string>();
    for (const one of Array.isArray(method) ? method : [method]) methods.add(one);
    supported.set(url, methods);
  });
  return () => {
    for (const [url, methods] of [...supported]) refuseOthers(app, url, new Set(methods));
  };
}

function refuseOthers(app: FastifyInstance, url: string, supported: ReadonlySet<string>): void {
  const allow = [...supported, "OPTIONS"].sort().join(", ");
  app.route({
    url,
    method: METHODS.filter((method) => !supported.has(method)),
    config: { role: "anyone", runsOn: memberForUnknown },
    schema: { hide: true } as object,
    // Runs before the body is parsed.
    onRequest: async (request, reply) => {
      reply.header("allow", allow);
      if (request.method !== "OPTIONS") throw new HttpProblem("method-not-allowed", `use ${allow}`);
      return reply.code(204).header("access-control-allow-methods", "GET, HEAD").send();
    },
    handler: () => {
      throw new HttpProblem("method-not-allowed", `use ${allow}`);
    },
  });
}
