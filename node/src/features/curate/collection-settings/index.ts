/** Creating, changing and deleting collections: their access, descriptions, images, public names and custodians. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const COLLECTION_SETTINGS = defineFeature({
  needs: NEEDS,
  operations: { collection: async () => (await import("./operations.ts")).COLLECTION_OPERATIONS },
  pages: async () => [
    (await import("./list-routes.ts")).collectionListRoutes,
    (await import("./routes.ts")).collectionSettingsRoutes,
    (await import("./custody-routes.ts")).custodyRoutes,
    (await import("./public-name-routes.ts")).publicNameRoutes,
    (await import("./delete-routes.ts")).collectionDeletionRoutes,
    (await import("./image-routes.ts")).collectionImageRoutes,
    (await import("./image-routes.ts")).collectionImageFormRoutes,
  ],
  decisions: { collections: async () => (await import("./decisions.ts")).inheritedRuleDecisions },
});
