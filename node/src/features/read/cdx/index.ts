/** The CDX API, which lists the captures of an address for programs. */
import { defineFeature } from "../../feature.ts";

export const CDX = defineFeature({
  needs: ["deadlineMs", "forbidsCaching", "readerFor"],
  apis: { cdx: async () => (await import("./api.ts")).cdxRoutes },
});
