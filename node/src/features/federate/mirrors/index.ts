/** Mirrors: the collections of other archives that this one keeps, and the offers of them. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const MIRRORS = defineFeature({
  needs: NEEDS,
  operations: { mirror: async () => (await import("./operations.ts")).MIRROR_OPERATIONS },
  pages: async () => [
    (await import("./routes.ts")).mirrorPageRoutes,
    (await import("./offer-routes.ts")).mirrorOfferRoutes,
  ],
  problems: { mirrors: async () => (await import("./status-items.ts")).mirrorProblems },
  decisions: { mirrors: async () => (await import("./decisions.ts")).mirrorDecisions },
});
