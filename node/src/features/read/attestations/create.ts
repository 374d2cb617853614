/** Creates the services of attestations on the primary. */

import type { Core, PeerRoutes } from "../../feature.ts";
import { HolderQuestions } from "./ask-holders.ts";
import { type InquiryParts, inquire } from "./capture-inquiry.ts";
import { foreignJournals } from "./foreign-journals.ts";
import { attestationPeerRoutes } from "./peer-api.ts";
import type { AttestationService } from "./service.ts";

type Needs = Pick<
  Core,
  | "config"
  | "logger"
  | "state"
  | "services"
  | "access"
  | "identity"
  | "nodeId"
  | "ownIds"
  | "peers"
  | "gossip"
  | "records"
>;

export function createAttestations({
  config,
  logger,
  state,
  services,
  access,
  identity,
  nodeId,
  ownIds,
  peers,
  gossip,
  records,
}: Needs) {
  const { components, observedSinceMs } = foreignJournals({ ...config, edits: services.edits, ownIds, logger });
  const { presentId } = services.edits;
  const signer = () => identity.keys();
  const directory = gossip.currentDirectory;
  const questions = new HolderQuestions({
    ...{ records, directory, access, nodeId, presentId, logger },
    calls: peers.links,
    lifetime: state.draining,
  });
  const nameForReaders = peers.names.forReaders;
  const parts: InquiryParts = { access, questions, directory, presentId, nameForReaders, observedSinceMs };
  const attestations: AttestationService = { inquire: (...inquiry) => inquire(parts, ...inquiry), signer };
  const { heldCaptures, collectionList } = services;
  const attesting = { collections: collectionList.all, presentId, access, heldCaptures, observedSinceMs, signer };
  const peerRoutes: PeerRoutes = async (app, options) => {
    await app.register(attestationPeerRoutes, { ...options, attesting });
  };
  return { services: { attestations }, components, peerRoutes };
}
