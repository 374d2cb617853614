/** An unconfirmed primary neither begins nor acknowledges a change. See docs/internals/fencing.md. */
import type { FastifyInstance, FastifyRequest, RouteOptions } from "fastify";
import { FenceError, type WriteFence } from "../../platform/lifecycle/write-fence.ts";

const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/** Call it after `enforceRoles`, and before routes are added. */
export function fenceChanges(app: FastifyInstance, fence: WriteFence): void {
  /** For each running change, the names of the response headers that were set before its handler. */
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
        // Remove the headers that the handler has set, because some, such as `Upload-Offset`, are acknowledgements too.
        // `Set-Cookie` stays, so that a logout still deletes its cookie.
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
