/** The address at which readers open an archive, if the spec states or implies it. */
import { advertisedHost } from "../../../cluster/peer-address.ts";
import type { EffectiveNode } from "../effective.ts";

const HTTPS_PORT = 443;

/**
 * A route does not say whether its listener has TLS, nor on which port. So its host is used only if the route is
 * attached to port 443, and that port is not the one that passes TLS through for peers.
 */
export function publicUrlOf({ spec }: Pick<EffectiveNode, "spec">): string | undefined {
  const { publicURL, archivedSites, gateway, advertised = "" } = spec.endpoint ?? {};
  // The node itself falls back to `archivedSites.archive`.
  if (publicURL !== undefined || archivedSites !== undefined) return publicURL;
  const host = advertisedHost(spec)?.name;
  const isOnHttpsPort = gateway?.parentRefs.some(({ port }) => port === HTTPS_PORT) === true;
  const isPortOfPeers = URL.parse(advertised)?.port === "";
  return host !== undefined && isOnHttpsPort && !isPortOfPeers ? `https://${host}` : undefined;
}
