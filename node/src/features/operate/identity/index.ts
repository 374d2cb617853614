/** The archive's identity, and the export of its keys. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const IDENTITY = defineFeature({
  needs: NEEDS,
  operations: { identity: async () => (await import("./operations.ts")).IDENTITY_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).identityPageRoutes],
});
