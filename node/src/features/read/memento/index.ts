/** The Memento protocol, and the availability API of the Wayback Machine. */
import { defineFeature } from "../../feature.ts";

export const MEMENTO = defineFeature({
  needs: ["deadlineMs", "forbidsCaching", "readerFor"],
  apis: {
    memento: async () => (await import("./api.ts")).mementoRoutes,
    "wayback-available": async () => (await import("./wayback-api.ts")).waybackAvailableRoutes,
  },
});
