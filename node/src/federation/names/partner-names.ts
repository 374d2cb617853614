/** Decides which peers the home page names. Pure. */
import { shortId } from "../../contract/identity/peer-name.ts";
import { type KnownPeer, maySearch } from "../peers/peer-calls.ts";

/**
 * Only peers that take part in searches, because search results name these to every reader already. Peers that are not
 * trusted are left out, because anyone can create them, and so are those that have no name.
 */
export function partnerNames(
  peers: readonly Pick<KnownPeer, "nodeId" | "isTrusted" | "capabilities" | "roles">[],
  nameForReaders: (nodeId: string) => string,
): readonly string[] {
  return peers
    .filter((peer) => peer.isTrusted && maySearch(peer))
    .flatMap(({ nodeId }) => {
      const name = nameForReaders(nodeId);
      return name === shortId(nodeId) ? [] : name;
    });
}
