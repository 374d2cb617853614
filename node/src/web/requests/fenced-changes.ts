/**
 * Makes routes that change data fail while the primary is unconfirmed, that is, while it cannot be sure that no replica has
 * replaced it. A new request is refused, and one that is already running gets an error in place of its response. See
 * docs/internals/fencing.md.
 */
import type { FastifyInstance, FastifyRequest, RouteOptions } from "fastify";
import { FenceError, type WriteFence } from "../../platform/lifecycle/write-fence.ts";

const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/**
 * Adds hooks to each route that changes data, which fail the request if `fence` forbids writing before or after its handler.
 * Call this after `enforceRoles`, and before routes are added.
 */
export function fenceChanges(app: FastifyInstance, fence: WriteFence): void {
  /**
   * For each running request that changes data: the names of the response headers that were set before its handler ran. These
   * stay if the response has to be replaced by an error.
   */
  const running = new WeakMap<FastifyRequest, readonly string[]>();
  app.addHook("onRoute", (route) => {
    if (!isFencedRoute(route)) return;
    const { role, withoutPrimary } = route.config ?? {};
    const change = { mayRestrict: role === "administrator" };
    route.preHandler = [
      ...[route.preHandler ?? []].flat(),
      (request, reply, done) => {
        if (fence.mayWrite()) {
          running.set(request, Object.keys(reply.getHeaders()));
          done();
        } else if (withoutPrimary === undefined) done(new FenceError("CHANGE_REFUSED", change));
        else void withoutPrimary(request, reply);
      },
    ];
    route.onError = [
      ...[route.onError ?? []].flat(),
      (request, _reply, _error, done) => {
        running.delete(request);
        done();
      },
    ];
    route.onSend = [
      ...[route.onSend ?? []].flat(),
      (request, reply, payload, done) => {
        const earlier = running.get(request);
        if (earlier === undefined || fence.mayWrite()) return done(null, payload);
        // The primary lost its right to write during the request, so it must not report success. The headers that the handler
        // has set are removed, because some, such as `Upload-Offset`, tell the client that data was stored. `Set-Cookie`
        // stays, so that a logout still deletes its cookie.
        for (const name of Object.keys(reply.getHeaders()))
          if (!earlier.includes(name) && name !== "set-cookie") reply.removeHeader(name);
        return done(new FenceError("CHANGE_UNACKNOWLEDGED", change));
      },
    ];
  });
}

function isFencedRoute({ method, config }: Pick<RouteOptions, "method" | "config">): boolean {
  return config?.isFenced ?? (config?.runsOn === "primary" && [method].flat().some((one) => !SAFE_METHODS.has(one)));
}
