/** Tags, with which curators mark the files of a collection. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const TAGS = defineFeature({
  needs: NEEDS,
  operations: { tag: async () => (await import("./operations.ts")).TAG_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).tagPageRoutes, (await import("./routes.ts")).tagFormRoutes],
});
