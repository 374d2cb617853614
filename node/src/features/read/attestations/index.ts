/**
 * Sets up the feature of attestations. It shows readers what a capture's file claims, what this archive knows and what
 * holders attest, offers that as a signed download, and answers the requests of peers for attestations.
 */

import { type Core, defineFeature, type PeerRoutes } from "../../feature.ts";
import { HolderQuestions } from "./ask-holders.ts";
import { type InquiryParts, inquire } from "./capture-inquiry.ts";
import { foreignJournals } from "./foreign-journals.ts";
import { NEEDS } from "./needs.ts";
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

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly attestations: AttestationService;
  }
}

export const ATTESTATIONS = defineFeature({
  needs: NEEDS,
  operations: { attestation: async () => (await import("./operations.ts")).ATTESTATION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).attestationRoutes],
  create({ config, logger, state, services, access, identity, nodeId, ownIds, peers, gossip, records }: Needs) {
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
  },
});
