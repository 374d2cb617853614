/** How a crawl connects through a proxy of its own. Pure. */
import type { CrawlProxy } from "../../../contract/config/outgoing-proxy.ts";
import type { OwnProxy } from "../../../platform/outgoing/connection-plan.ts";
import { parseProxyUrl } from "../../../platform/outgoing/proxy-address.ts";
import { type Networks, ruleOfConfigured } from "../../../platform/outgoing/web-client.ts";

export interface CrawlRoute {
  /** Networks that its seeds and its proxy may be in; absent for crawls of the node's operator. */
  readonly networks?: Networks | undefined;
  readonly proxy?: CrawlProxy & { readonly username?: string };
  /** The password that a user entered for the proxy. */
  readonly proxyPassword?: string | undefined;
}

export function ownProxyOf({ proxy, proxyPassword, networks }: CrawlRoute): OwnProxy | undefined {
  if (proxy === undefined) return undefined;
  const { url, credentials, username = "" } = proxy;
  const { host = "", port = 0 } = parseProxyUrl(url) ?? {};
  const userInfo = proxyPassword === undefined ? undefined : `${username}:${proxyPassword}`;
  return { url, credentials, userInfo, rule: ruleOfConfigured(host, port, networks) };
}
