/** Charts of what the archive holds. */
import { defineFeature } from "../../feature.ts";

export const STATISTICS = defineFeature({
  needs: ["deadlineMs", "forbidsCaching", "logins", "nodeId", "openId", "peerName", "readerFor", "services"],
  pages: async () => [(await import("./routes.ts")).chartRoutes],
});
