/** Uploads of archive files from a browser or a program, in one request or in parts. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const UPLOADS = defineFeature({
  needs: NEEDS,
  apis: {
    upload: async () => (await import("./api.ts")).uploadRoutes,
    "partial-upload": async () => (await import("./tus-api.ts")).partialUploadRoutes,
  },
  pages: async () => [(await import("./routes.ts")).uploadPageRoutes],
});
