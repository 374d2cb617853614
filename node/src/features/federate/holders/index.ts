/** Holders: the archives that mirror a collection of this one. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const HOLDERS = defineFeature({
  needs: NEEDS,
  operations: { holder: async () => (await import("./operations.ts")).HOLDER_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).holderPageRoutes],
  problems: { holders: async () => (await import("./problems.ts")).holderProblems },
});
