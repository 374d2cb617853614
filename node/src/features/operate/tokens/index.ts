/** Personal access tokens. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const TOKENS = defineFeature({
  needs: NEEDS,
  operations: { token: async () => (await import("./operations.ts")).TOKEN_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).tokenPageRoutes],
  problems: { tokens: async () => (await import("./problems.ts")).tokenProblems },
});
