/** Exports of captures, texts and links as rows. Read replicas serve them too, so `start/archive/` creates their service. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const EXPORTS = defineFeature({
  needs: NEEDS,
  operations: { export: async () => (await import("./operations.ts")).EXPORT_OPERATIONS },
  apis: { export: async () => (await import("./api.ts")).exportRoutes },
});
