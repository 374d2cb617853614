/** The peers that can be chosen as custodians and holders. */
import type { Services } from "../../services.ts";

export function trustedPeers({ federation }: Pick<Services, "federation">): readonly string[] {
  return federation.peers.list().flatMap(({ node_id, admission }) => (admission === "approved" ? node_id : []));
}
