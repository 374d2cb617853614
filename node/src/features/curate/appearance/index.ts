/** The archive's name, logo, colours and introduction. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const APPEARANCE = defineFeature({
  needs: NEEDS,
  operations: { appearance: async () => (await import("./operations.ts")).APPEARANCE_OPERATIONS },
  pages: async () => [
    (await import("./routes.ts")).appearancePageRoutes,
    (await import("./logo-routes.ts")).logoRoutes,
  ],
});
