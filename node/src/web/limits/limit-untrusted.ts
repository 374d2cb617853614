/**
 * Limits for callers that are neither trusted peers nor token holders. Expensive requests are rate-limited by address,
 * and share a short queue (`fair-share.ts`). All others, such as the images of an archived page, have a long queue and no
 * rate limit, because many readers can have one address.
 */
import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { callbackify } from "node:util";
import rateLimit, { type FastifyRateLimitStore } from "@fastify/rate-limit";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { isKnown, isKnownOrMember } from "../../archive/caller.ts";
import { appearanceOf } from "../requests/appearance.ts";
import type { CallerOf } from "../requests/authenticate.ts";
import { requestSignal } from "../requests/request-signal.ts";
import { requestState } from "../requests/request-state.ts";
import { HttpProblem } from "../responses/problem.ts";
import type { FairShare } from "./fair-share.ts";
import type { RequestCount, RequestCounts } from "./request-counts.ts";
import type { UntrustedLimits } from "./untrusted-slots.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** Whether a request is expensive: it queries peers, or lists or exports a lot. */
    readonly isCostly?: (request: FastifyRequest) => boolean;
    /** Whose expensive requests wait in the queue. */
    readonly queues?: "untrusted" | "everyone" | "nobody";
  }
}

/** The `config` of a route whose requests are all expensive. */
export const COSTLY = { isCostly: () => true, queues: "untrusted" } as const;

const WINDOW_MS = 60_000;
/** A flood delays a request that has a slot by at most this many turns of the event loop. */
const MAX_TURNS = 256;
/** An expensive request keeps its slot this long after its client has left, because a thread cannot drop a running call. */
const ABANDONED_MS = 1_000;

const releases = requestState<ServerResponse, () => void>();

/** Applies to all routes that are registered after it in the same scope. */
export async function limitUntrusted(
  app: FastifyInstance,
  callerOf: CallerOf,
  { queues, counts }: Pick<UntrustedLimits, "queues" | "counts">,
): Promise<void> {
  await app.register(rateLimit, {
    max: (request) => appearanceOf(request).rateLimit,
    timeWindow: WINDOW_MS,
    store: storeOf(counts),
    allowList: (request) => !isCostly(request) || isKnown(callerOf(request)),
    errorResponseBuilder: (_request, { max, after, ttl }) =>
      new HttpProblem("rate-limited", `the limit of ${max} such requests is reached; retry in ${after}`, {
        retryAfterMs: ttl,
      }),
  });
  app.addHook("onRequest", async (request, reply) => {
    if (isCostly(request) || isKnown(callerOf(request))) return;
    await takeShare(reply, request.method === "GET" || request.method === "HEAD" ? queues.reads : queues.bodies);
  });
  let arrivals = 0;
  // By now the body has arrived, its signature has identified a peer, and the rate limit has been checked.
  app.addHook("preHandler", async (request, reply) => {
    if (!isCostly(request)) return;
    const { queues: whom = "untrusted" } = request.routeOptions.config;
    const waits = whom === "untrusted" ? !isKnownOrMember(callerOf(request)) : whom === "everyone";
    if (!waits) return;
    arrivals += 1;
    const position = arrivals;
    await takeShare(reply, queues.costly);
    if (arrivals > position) await drainBacklog(() => arrivals);
  });
  app.addHook("onSend", async (_request, reply) => releaseShare(reply.raw));
}

/**
 * Yields while further requests arrive. Node accepts one connection in each turn of the event loop. If each turn also
 * rendered a page, a swarm would wait in the kernel's backlog instead of being refused, and staff would wait behind it.
 */
async function drainBacklog(arrivals: () => number): Promise<void> {
  for (let turns = 0, seen = -1; turns < MAX_TURNS && seen !== arrivals(); turns += 2) {
    seen = arrivals();
    // One turn accepts a connection, and the next reads its request.
    await nextTurn();
    await nextTurn();
  }
}

async function takeShare({ request, raw }: FastifyReply, queue: FairShare): Promise<void> {
  const release = await queue.take(request.ip, requestSignal(request));
  if (release === undefined)
    throw new HttpProblem("overloaded", "too many requests are already waiting; try again soon");
  let isReleased = false;
  const end = (): void => {
    if (isReleased) return;
    isReleased = true;
    if (requestSignal(request).aborted && isCostly(request)) setTimeout(release, ABANDONED_MS).unref();
    else release();
  };
  releases.set(raw, end);
  if (raw.destroyed) release();
  else raw.once("close", end);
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
