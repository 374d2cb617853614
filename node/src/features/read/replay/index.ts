/** Replay: archived pages and their resources, and the frame around them. */
import { defineFeature } from "../../feature.ts";

export const REPLAY = defineFeature({
  needs: [
    "deadlineMs",
    "forbidsCaching",
    "logins",
    "nodeId",
    "openId",
    "pages",
    "peerName",
    "readerFor",
    "services",
    "untrusted",
  ],
  apis: {
    capture: async () => (await import("./api.ts")).captureRoutes,
    "flash-player": async () => (await import("./flash-routes.ts")).flashPlayerRoutes,
  },
  pages: async () => [(await import("./routes.ts")).capturePageRoutes],
});
