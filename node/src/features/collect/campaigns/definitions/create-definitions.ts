/** Connects the definitions of campaigns to the archive and its peers. */

import { ownerPeers } from "../../../../federation/mirrors/owner/owner-peers.ts";
import type { Core } from "../../../feature.ts";
import { type CampaignsParts, connectCampaigns } from "../campaigns.ts";
import type { CampaignPeers } from "./campaign-peers.ts";

export type DefinitionNeeds = Pick<
  Core,
  "services" | "changes" | "identity" | "ownIds" | "peers" | "documents" | "gossip" | "state" | "logger"
>;

export function createDefinitions(needs: DefinitionNeeds, given: Pick<CampaignsParts, "hasAllEntries" | "measured">) {
  const { services, changes, identity, ownIds, peers, documents, state, logger } = needs;
  const members = campaignPeers(needs);
  const { peersChanged, ...campaigns } = connectCampaigns({
    ...{ ...given, changes, ownIds },
    settings: services.settings,
    edits: services.edits,
    keys: identity.keys,
    fence: state.fence,
    peers: members,
    links: peers.links,
    watches: documents.watches,
    admitGuests: peers.admitGuests,
    report: state.reporter("campaign-blocked"),
    failed: (error) => logger.warn({ err: error }, "could not update a campaign"),
  });
  documents.serve(campaigns.server.tags);
  peers.onTrustChange(peersChanged);
  peers.table.onChange(({ kind, entry }) => {
    if ((kind === "record" || members.isPlain(entry.nodeId)) && peers.trust.isNamed(entry.nodeId)) peersChanged();
  });
  return { ...campaigns, peers: members };
}

function campaignPeers(parts: DefinitionNeeds): CampaignPeers {
  const { identity, peers, gossip } = parts;
  const nodeId = () => identity.keys().nodeId;
  const isTrusted = (id: string) => peers.trust.isNamed(id);
  const ofOwner = ownerPeers(parts, isTrusted);
  return {
    nodeId,
    current: ofOwner.current,
    isTrusted,
    approvedIn: ofOwner.approvedIn,
    mayBeTrusted: ofOwner.isTrusted,
    isPlain: peers.table.isPlain,
    isBlocked: (id) => id !== nodeId() && !isTrusted(id) && peers.trust.admits(id).kind === "refused",
    addressesOf: ofOwner.addressesOf,
    nameOf: peers.names.forReaders,
    latestTimeMs: (ids) => peers.links.latestTimeMs(ids),
    possibleOwners: () => {
      const known = gossip.directory.known();
      // A peer that was just added is not in the directory yet.
      const added = parts.services.settings.entries("peers").map(({ key }) => ofOwner.current(key));
      const trusted = [...known.flatMap((peer) => (peer.isTrusted ? peer.nodeId : [])), ...added.filter(isTrusted)];
      return [...new Set(trusted)].filter((id) => id !== nodeId() && !peers.table.isPlain(id));
    },
  };
}
