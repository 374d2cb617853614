/** The start page for staff. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const STAFF_HOME = defineFeature({
  needs: NEEDS,
  pages: async () => [(await import("./routes.ts")).managePageRoutes],
});
