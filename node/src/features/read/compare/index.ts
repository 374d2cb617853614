/** Comparisons of two captures of a page, and the periods in which a page had a phrase. */
import { defineFeature } from "../../feature.ts";

export const COMPARE = defineFeature({
  needs: ["deadlineMs", "forbidsCaching", "logins", "nodeId", "openId", "peerName", "readerFor", "services"],
  apis: { compare: async () => (await import("./api.ts")).compareRoutes },
  pages: async () => [(await import("./routes.ts")).comparePageRoutes],
});
