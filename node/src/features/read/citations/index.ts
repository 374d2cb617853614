/** Citations: references to captures, and links that find a cited capture again. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const CITATIONS = defineFeature({
  needs: NEEDS,
  operations: { citation: async () => (await import("./operations.ts")).CITATION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).citationRoutes],
});
