/** The peers that can be chosen as custodians and holders. */
import type { Services } from "../../services.ts";

export function trustedPeers({ federation }: Pick<Services, "federation">): readonly string[] {
  return federation.peers.list().flatMap(({ node_id, admission }) => (admission === "approved" ? node_id : []));
}

/** @param isTrusted - replaces the list of approved peers */
export function custodianTest(
  services: Pick<Services, "federation" | "collectionHolders">,
  isTrusted = (nodeId: string): boolean => trustedPeers(services).includes(nodeId),
): (nodeId: string) => boolean {
  return (nodeId) => isTrusted(nodeId) && !services.collectionHolders.isPlain(nodeId);
}
