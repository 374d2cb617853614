/** Determines where a request comes from, behind any number of proxies. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { ClientAddress } from "../../archive/caller.ts";
import { READER_PROTOCOL_HEADER } from "../../model/replicas/member-api.ts";
import type { ForwardedBy } from "../../platform/config/forwarders.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";

declare module "fastify" {
  interface FastifyInstance {
    readonly proxies?: { readonly forwardedBy: ForwardedBy };
  }
}

/** Without 127.0.0.6, from which an Istio sidecar passes on any client's request without adding to the header. */
const LOOPBACK = /^(::ffff:)?127\.(?!0\.0\.6$)|^::1$/;
const REPORTED_MS = 3_600_000;
const UNLISTED_PROXY =
  "requests come through a proxy that is not in trustedProxies, and open a reading room only if all addresses in " +
  "X-Forwarded-For are inside it. If the proxy is yours, list all your proxies there";

/** For Fastify. Without a list, only the entry that the nearest proxy appended is trusted. */
export function proxyTrust(forwardedBy: ForwardedBy): false | ((address: string, hop: number) => boolean) {
  if (forwardedBy === undefined) return false;
  if (typeof forwardedBy === "function") return forwardedBy;
  return (address, hop) => hop === 0 && (forwardedBy === "any-proxy" || LOOPBACK.test(address));
}

/** For reading rooms. Rate limits use `request.ip`, which a client cannot choose. */
export function clientAddressOf({ headers, ip, server }: FastifyRequest): ClientAddress {
  const chain = String(headers["x-forwarded-for"] ?? "")
    .split(",")
    .flatMap((entry) => entry.trim() || []);
  const isListed = server.proxies?.forwardedBy;
  if (typeof isListed !== "function") return chain.length > 1 ? { address: ip, forwardedFor: chain } : { address: ip };
  // A proxy that names no client may be passing on anybody's request.
  if (isListed(ip)) return {};
  const forwardedFor = chain.filter((address) => address !== ip && !isListed(address));
  return forwardedFor.length > 0 ? { address: ip, forwardedFor } : { address: ip };
}

interface ReportParts {
  readonly access: Pick<AccessPolicy, "hasReadingRooms">;
  readonly state: Pick<NodeState, "check">;
  readonly logger: Logger;
}

/** Any client can cause this note, so it quotes nothing from the request, and ends by itself. */
export function reportUnlistedProxies(app: FastifyInstance, { access, state, logger }: ReportParts): void {
  let untilMs = 0;
  state.check("proxy-unlisted", () => (performance.now() < untilMs ? UNLISTED_PROXY : undefined));
  app.addHook("onRequest", (request, _reply, done) => {
    const { "x-forwarded-for": forwarded, [READER_PROTOCOL_HEADER]: ofReplica } = request.headers;
    const mayMatter = forwarded !== undefined && ofReplica === undefined && access.hasReadingRooms;
    if (mayMatter && clientAddressOf(request).forwardedFor !== undefined) {
      if (performance.now() >= untilMs) logger.warn({ proxy: request.ip.slice(0, 64) }, UNLISTED_PROXY);
      untilMs = performance.now() + REPORTED_MS;
    }
    done();
  });
}
