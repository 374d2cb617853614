/** The trash, from which deleted files and collections can be restored. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const TRASH = defineFeature({
  needs: NEEDS,
  operations: { trash: async () => (await import("./operations.ts")).TRASH_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).trashRoutes],
  decisions: { trash: async () => (await import("./decisions.ts")).trashDecisions },
});
