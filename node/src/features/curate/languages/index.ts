/** The languages of pages: the reader's choice, and the archive's own translations. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const LANGUAGES = defineFeature({
  needs: NEEDS,
  operations: { translation: async () => (await import("./operations.ts")).TRANSLATION_OPERATIONS },
  pages: async () => [
    (await import("./routes.ts")).translationRoutes,
    (await import("./switch-routes.ts")).languageSwitchRoutes,
  ],
  problems: { translations: async () => (await import("./problems.ts")).translationProblems },
});
