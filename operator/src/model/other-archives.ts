/** FederationPeers that speak Memento or CDX, and the entries that each ArchiveNode gets for them. Pure. */
import type { ArchiveNode, FederationPeer } from "@archivestream/crds";
import {
  entryProblem,
  MAX_OTHER_ARCHIVES,
  type OtherArchiveSetting,
  type OtherProtocol,
} from "@archivestream/node/contract";
import { selects } from "./resolved-peers.ts";

export type OtherArchivePeer = FederationPeer & { readonly spec: { readonly protocol: OtherProtocol } };

export function isOtherArchive(peer: FederationPeer): peer is OtherArchivePeer {
  return (peer.spec.protocol ?? "asfp") !== "asfp";
}

export function otherArchiveEntry({ metadata, spec }: OtherArchivePeer): OtherArchiveSetting {
  const { protocol, url = "", displayName, replayURL, requestsPerMinute } = spec;
  return {
    ...{ id: metadata.name, protocol, url },
    ...(displayName !== undefined && { name: displayName }),
    ...(replayURL !== undefined && { replayUrl: replayURL }),
    ...(requestsPerMinute !== undefined && { requestsPerMinute }),
  };
}

/** Only those that are switched on. The oldest come first, so that a new one never displaces another. */
export function otherArchivesOf(node: ArchiveNode, peers: readonly OtherArchivePeer[]): readonly OtherArchiveSetting[] {
  const order = ({ metadata }: FederationPeer) => `${metadata.creationTimestamp ?? ""} ${metadata.name}`;
  return peers
    .filter((peer) => (peer.spec.admission ?? "Approved") === "Approved" && peer.spec.suspend !== true)
    .filter((peer) => selects(peer, node))
    .sort((one, other) => (order(one) < order(other) ? -1 : 1))
    .map(otherArchiveEntry)
    .filter((entry) => entryProblem("otherArchives", entry) === undefined)
    .slice(0, MAX_OTHER_ARCHIVES);
}
