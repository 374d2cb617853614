/** Crawls: starting, watching and changing them, and the saved logins (sessions) that they use. */
import { defineFeature } from "../../feature.ts";

export const CRAWLS = defineFeature({
  needs: ["campaigns", "crawls", "owner", "settings", "siteRecords", "siteRuns", "trials", "webUrl"],
  operations: {
    session: async () => (await import("./sessions/operations.ts")).SESSION_OPERATIONS,
    crawl: async () => (await import("./operations.ts")).CRAWL_OPERATIONS,
  },
  apis: { "url-list": async () => (await import("./url-lists-api.ts")).urlListRoutes },
  pages: async () => [
    (await import("./routes.ts")).crawlPageRoutes,
    (await import("./sessions/routes.ts")).sessionPageRoutes,
  ],
  problems: { crawls: async () => (await import("./problems.ts")).crawlProblems },
});
