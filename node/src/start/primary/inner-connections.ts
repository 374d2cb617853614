/** The connections of peers that do not arrive at a listener, and the tunnels that carry some of them. */
import type { Peering } from "../../federation/create-peering.ts";
import { InnerConnections } from "../../web/tunnels/inner-connections.ts";
import { createTunnelMetrics } from "../../web/tunnels/metrics.ts";
import { acceptTunnels } from "../../web/tunnels/tunnel-ends.ts";
import type { Base } from "../base.ts";
import { isMemberProof } from "../control/member-proof.ts";

export function createInnerConnections({ identity, logger, registry }: Base, peers: Peering) {
  const inner: InnerConnections = new InnerConnections({
    logger,
    tls: () => identity.keys().tls,
    isAuthenticated: (connection) => peers.sessions.isAuthenticated(connection),
    onLimit: createTunnelMetrics(registry, () => inner.size),
  });
  return { inner, tunnels: acceptTunnels(inner, (offered) => isMemberProof(offered, identity.keys().tls.key)) };
}
