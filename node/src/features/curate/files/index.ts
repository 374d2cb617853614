/** The stored files of collections: listing, downloading, withdrawing and verifying them, and revisits without an original. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const FILES = defineFeature({
  needs: NEEDS,
  operations: {
    file: async () => (await import("./operations.ts")).FILE_OPERATIONS,
    wacz: async () => (await import("./package-operations.ts")).PACKAGE_OPERATIONS,
    "hollow-revisit": async () => (await import("./hollow-revisits/operations.ts")).HOLLOW_REVISIT_OPERATIONS,
  },
  apis: {
    "damaged-file": async () => (await import("./damaged-api.ts")).damagedFileRoutes,
    warc: async () => (await import("./api.ts")).warcRoutes,
    wasapi: async () => (await import("./wasapi-api.ts")).wasapiRoutes,
  },
  problems: { revisits: async () => (await import("./hollow-revisits/hollow-items.ts")).hollowRevisitProblems },
});
