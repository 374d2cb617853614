/** Peers: adding, trusting, checking and removing them. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const PEERS = defineFeature({
  needs: NEEDS,
  operations: { peer: async () => (await import("./operations.ts")).PEER_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).peerPageRoutes],
  decisions: { peers: async () => (await import("./decisions.ts")).peerDecisions },
});
