/** The relay, through which this archive connects peers that cannot reach each other. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const RELAY = defineFeature({
  needs: NEEDS,
  operations: { relay: async () => (await import("./operations.ts")).RELAY_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).relayPageRoutes],
});
