/** Determines where a request comes from, behind any number of proxies. */
import { isIP } from "node:net";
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
const PROXY_HEADERS = ["x-forwarded-for", "x-forwarded-proto", "x-forwarded-host", "x-real-ip", "forwarded", "via"];

/** For Fastify. Without a list, only the entry that the nearest proxy appended is trusted. */
export function proxyTrust(forwardedBy: ForwardedBy): false | ((address: string, hop: number) => boolean) {
  if (forwardedBy === undefined) return false;
  if (typeof forwardedBy === "function") return forwardedBy;
  return (address, hop) => hop === 0 && (forwardedBy === "any-proxy" || LOOPBACK.test(address));
}

/** The nearest sender that is no trusted proxy. It has no address if such a proxy names no client. */
function senderOf({ headers, server, socket }: FastifyRequest): ClientAddress & { readonly isProxy: boolean } {
  const forwardedBy = server.proxies?.forwardedBy;
  const isForwarded = PROXY_HEADERS.some((name) => headers[name] !== undefined);
  // Without a list, a sender on this machine is a proxy only if its request says so.
  const withoutList = forwardedBy !== undefined && isForwarded ? "local-proxy" : undefined;
  const isTrusted = proxyTrust(typeof forwardedBy === "function" ? forwardedBy : withoutList);
  const chain = String(headers["x-forwarded-for"] ?? "")
    .split(",")
    .flatMap((entry) => entry.trim() || []);
  const hops = [socket.remoteAddress ?? "", ...chain.toReversed()];
  const at = hops.findIndex((address, hop) => isTrusted === false || !isTrusted(address, hop));
  return { address: hops[at], isProxy: at === 0 ? isForwarded : at > 0 && at < chain.length };
}

/** For reading rooms, which no other proxy enters. Rate limits use `request.ip`. */
export function clientAddressOf(request: FastifyRequest): ClientAddress {
  const { address, isProxy } = senderOf(request);
  return isProxy || address === undefined ? {} : { address };
}

interface ReportParts {
  readonly access: Pick<AccessPolicy, "hasReadingRooms">;
  readonly state: Pick<NodeState, "check">;
  readonly logger: Logger;
}

/** Any client can cause this note, so it quotes only a valid address, and ends by itself. */
export function reportUnlistedProxies(app: FastifyInstance, { access, state, logger }: ReportParts): void {
  let [untilMs, note] = [0, ""];
  state.check("proxy-unlisted", () => (performance.now() < untilMs ? note : undefined));
  app.addHook("onRequest", (request, _reply, done) => {
    const mayMatter = access.hasReadingRooms && request.headers[READER_PROTOCOL_HEADER] === undefined;
    const { address = "", isProxy = false } = mayMatter ? senderOf(request) : {};
    if (isProxy && isIP(address) !== 0) {
      note = `requests that ${address} forwards enter no reading room. If this proxy is yours, list all your proxies in trustedProxies`;
      if (performance.now() >= untilMs) logger.warn({ proxy: address }, note);
      untilMs = performance.now() + REPORTED_MS;
    }
    done();
  });
}
