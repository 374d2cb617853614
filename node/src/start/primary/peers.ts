/** The second stage of a primary: which archives it knows and trusts, and its connections to them. */

import { AuditLog } from "../../archive/edits/audit-log.ts";
import { endsOf } from "../../contract/identity/moves.ts";
import { createGossip } from "../../federation/create-gossip.ts";
import { createPeering, type PeeringParts } from "../../federation/create-peering.ts";
import { createReverse } from "../../federation/create-reverse.ts";
import { PeerChecks } from "../../federation/diagnosis/peer-checks.ts";
import { createDocuments } from "../../federation/documents/create-documents.ts";
import { Invitations } from "../../federation/invitations/invitations.ts";
import { createEditors } from "../../federation/settings/editors.ts";
import { FederationSettings } from "../../federation/settings/federation-settings.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Base } from "../base.ts";
import { PeerObjects } from "../operator-settings/peer-objects.ts";
import { createInnerConnections } from "./inner-connections.ts";

export type WithPeers = ReturnType<typeof addPeers>;

/** @param boundTo - the addresses of the listeners, which are advertised to peers */
export function addPeers(base: Base, boundTo: PeeringParts["boundTo"]) {
  const { loaded, config, logger, registry, state, identity, nodeId, services, ofOperator, shared } = base;
  const { edits } = services;
  const changes = new AuditLog({
    edits,
    file: dataFiles(config.dataDir).changes,
    now: () => new Date(),
    failed: (error) => logger.warn({ err: error }, "could not write to the audit log"),
  });
  const ownIds = () => [nodeId(), ...identity.keys().moves.map((move) => endsOf(move).old)];
  const isManaged = !loaded.embedded;
  const settings = new FederationSettings({ services, documents: identity, isManaged, ownIds, logger });
  const peers = createPeering({
    ...{ edits, loaded, logger, registry, identity, settings, shared, boundTo },
    fence: state.fence,
    hasCrawls: () => services.settings.entries("crawls").some(({ owner }) => owner !== "user"),
    isRelaying: (): boolean => reverse.relay.isEnabled,
  });
  settings.followCertificates(peers.trust);
  const documents = createDocuments(peers);
  const gossip = createGossip({ loaded, logger, registry, identity, settings, state, peers });
  const { inner, tunnels } = createInnerConnections(base, peers);
  const reverse = createReverse({
    ...{ peers, logger, registry },
    gossip: gossip.gossip,
    settings: services.settings,
    serve: (stream, clientAddress) => inner.accept(stream, clientAddress),
  });
  const editors = createEditors({
    ...{ services, nodeId },
    federation: settings,
    names: peers.names,
    seen: () => gossip.reports.seen(),
    forget: gossip.forget,
  });
  const archiveUid = () => ofOperator.delivered?.archiveUid;
  return {
    ...base,
    ...{ changes, ownIds, archiveUid, peers, documents, gossip, inner, tunnels, reverse },
    peerSettings: settings,
    presentId: (id: string) => peers.successions.current(id),
    federation: {
      ...editors,
      identify: async (endpoint: string, signal: AbortSignal) =>
        (await peers.links.identify(endpoint, true, signal)).nodeId,
      checkPeer: new PeerChecks({ ...peers, nodeId }).check,
      address: peers.address,
      tunnelAddress: peers.tunnelAddress,
    },
    invitations: new Invitations({ services, settings, peers, nodeId, changes, logger }),
    peerObjects: new PeerObjects({ services, document: identity.federation, archiveUid, state, logger }),
  };
}
