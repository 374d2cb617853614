/** Connects the definitions of campaigns to the archive and its peers. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Peering } from "../../../federation/create-peering.ts";
import type { NodeIdentity } from "../../../federation/identity/node-identity.ts";
import { ownerPeers } from "../../../federation/mirrors/owner/owner-peers.ts";
import type { PeerDirectory } from "../../../federation/peers/peer-calls.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { CAMPAIGNS_FEATURE } from "../../../protocol/limits.ts";
import { type CampaignsParts, connectCampaigns } from "../campaigns.ts";
import type { CampaignPeers } from "./campaign-peers.ts";

interface Parts extends Pick<CampaignsParts, "changes" | "ownIds" | "hasAllEntries" | "measured"> {
  readonly services: ArchiveServices;
  readonly identity: NodeIdentity;
  readonly peers: Peering;
  readonly directory: PeerDirectory;
  readonly state: NodeState;
  readonly logger: Logger;
}

export function createCampaigns(parts: Parts) {
  const { services, identity, peers, state, logger } = parts;
  const members = campaignPeers(parts);
  const { peersChanged, server, ...campaigns } = connectCampaigns({
    ...parts,
    settings: services.settings,
    edits: services.edits,
    keys: identity.keys,
    peers: members,
    links: peers.links,
    admitGuests: peers.admitGuests,
    report: state.reporter("campaign-blocked"),
    failed: (error) => logger.warn({ err: error }, "could not update a campaign"),
  });
  peers.onTrustChange(peersChanged);
  peers.table.onChange(({ kind, entry }) => {
    if (kind === "record" && peers.trust.isNamed(entry.nodeId)) peersChanged();
  });
  return { ...campaigns, peers: members, routes: { server, draining: state.draining } };
}

function campaignPeers(parts: Parts): CampaignPeers {
  const { identity, peers, directory, ownIds } = parts;
  const nodeId = () => identity.keys().nodeId;
  const isTrusted = (id: string) => peers.trust.isNamed(id);
  const ofOwner = ownerPeers(parts, isTrusted);
  return {
    nodeId,
    current: (id) => (ownIds().includes(id) ? nodeId() : ofOwner.current(id)),
    isTrusted,
    mayBeTrusted: ofOwner.isTrusted,
    isBlocked: (id) => id !== nodeId() && !isTrusted(id) && peers.trust.admits(id).kind === "refused",
    addressesOf: ofOwner.addressesOf,
    nameOf: peers.names.forReaders,
    possibleOwners: () => {
      const known = directory.known();
      const features = new Map(known.map((peer) => [peer.nodeId, peer.features ?? []]));
      // A peer that was just added is not in the directory yet.
      const added = parts.services.settings.entries("peers").map(({ key }) => ofOwner.current(key));
      const trusted = [...known.flatMap((peer) => (peer.isTrusted ? peer.nodeId : [])), ...added.filter(isTrusted)];
      const mayOwn = (listed: readonly string[] = []) => listed.length === 0 || listed.includes(CAMPAIGNS_FEATURE);
      return [...new Set(trusted)].filter((id) => id !== nodeId() && mayOwn(features.get(id)));
    },
  };
}
