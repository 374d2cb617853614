/** Decides whose `X-Forwarded-For` header each listener trusts. Pure. */

import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { type AddressTest, inNetworks } from "./networks.ts";

/** A function recognises the listed proxies. `undefined`: the header is never trusted. */
export type ForwardedBy = "any-proxy" | "local-proxy" | AddressTest | undefined;

export interface Forwarders {
  /** Of `web` and `replay`. */
  readonly web: ForwardedBy;
  readonly federation: ForwardedBy;
}

/**
 * Clients that bypass the proxy could claim any address and use up another client's limits. Without `behindProxy`, only
 * a proxy on the node's own machine is trusted.
 */
export function forwardersOf(config: Pick<NodeConfig, "behindProxy" | "tlsEndsAt" | "trustedProxies">): Forwarders {
  const { behindProxy, tlsEndsAt, trustedProxies } = config;
  const nearest = behindProxy === false ? "local-proxy" : "any-proxy";
  const web = trustedProxies === undefined ? nearest : inNetworks(trustedProxies);
  return { web, federation: tlsEndsAt === "proxy" ? web : undefined };
}
