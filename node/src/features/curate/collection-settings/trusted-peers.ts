/** The peers that can be chosen as custodians and holders. */
import type { FeatureOptions } from "../../options.ts";

export function trustedPeers({ federation }: Pick<FeatureOptions, "federation">): readonly string[] {
  return federation.peers.list().flatMap(({ node_id, admission }) => (admission === "approved" ? node_id : []));
}
