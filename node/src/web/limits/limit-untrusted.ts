/**
 * Limits for callers that are neither trusted peers nor token holders. Expensive requests are rate-limited by address.
 * All others, such as the images of an archived page, share the node (`fair-share.ts`), because many readers can have
 * one address.
 */
import type { ServerResponse } from "node:http";
import { callbackify } from "node:util";
import rateLimit, { type FastifyRateLimitStore } from "@fastify/rate-limit";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { isKnown } from "../../archive/caller.ts";
import type { CallerOf } from "../requests/authenticate.ts";
import { requestSignal } from "../requests/request-signal.ts";
import { requestState } from "../requests/request-state.ts";
import { HttpProblem } from "../responses/problem.ts";
import type { RequestCount, RequestCounts } from "./request-counts.ts";
import type { UntrustedLimits } from "./untrusted-slots.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** Whether a request is expensive: it queries peers, or lists or exports a lot. */
    readonly isCostly?: (request: FastifyRequest) => boolean;
  }
}

/** The `config` of a route whose requests are all expensive. */
export const COSTLY = { isCostly: () => true } as const;

/** Per address. */
const COSTLY_PER_MINUTE = 3_000;
const WINDOW_MS = 60_000;

const releases = requestState<ServerResponse, () => void>();

/** Applies to all routes that are registered after it in the same scope. */
export async function limitUntrusted(
  app: FastifyInstance,
  callerOf: CallerOf,
  { share, costly }: Pick<UntrustedLimits, "share" | "costly">,
): Promise<void> {
  await app.register(rateLimit, {
    max: COSTLY_PER_MINUTE,
    timeWindow: WINDOW_MS,
    store: storeOf(costly),
    allowList: (request) => !isCostly(request) || isKnown(callerOf(request)),
    errorResponseBuilder: (_request, { max, after, ttl }) =>
      new HttpProblem("rate-limited", `the limit of ${max} such requests is reached; retry in ${after}`, {
        retryAfterMs: ttl,
      }),
  });
  app.addHook("onRequest", async (request, reply) => {
    if (isCostly(request) || isKnown(callerOf(request))) return;
    const release = await share.take(request.ip, requestSignal(request));
    if (release === undefined)
      throw new HttpProblem("overloaded", "too many requests from this network are already waiting");
    releases.set(reply.raw, release);
    if (reply.raw.destroyed) release();
    else reply.raw.once("close", release);
  });
  app.addHook("onSend", async (_request, reply) => releaseShare(reply.raw));
}

/**
 * Releases the slot as soon as the response starts, so that others do not wait for a slow download. Handlers that use
 * `reply.hijack()` must call it themselves.
 */
export function releaseShare(response: ServerResponse): void {
  releases.get(response)?.();
}

/** The plugin takes its store as a class. */
function storeOf(counts: RequestCounts, prefix = ""): new () => FastifyRateLimitStore {
  return class {
    incr(address: string, done: (error: Error | null, count?: RequestCount) => void, windowMs: number): void {
      callbackify(() => counts.add(prefix + address, windowMs))(done);
    }

    /** A route with its own limit, such as the login, counts separately. */
    child(route: object): FastifyRateLimitStore {
      const { routeInfo } = route as { readonly routeInfo: { readonly url: string } };
      const Store = storeOf(counts, `${routeInfo.url} `);
      return new Store();
    }
  };
}

function isCostly(request: FastifyRequest): boolean {
  return request.routeOptions.config.isCostly?.(request) ?? false;
}
