/** Takedowns: withdrawing files and pages, erasing them, asking peers to follow, and the record of what was done. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const TAKEDOWNS = defineFeature({
  needs: NEEDS,
  operations: {
    erasure: async () => (await import("./erasures/operations.ts")).ERASURE_OPERATIONS,
    "withdrawal-request": async () => (await import("./requests/operations.ts")).WITHDRAWAL_REQUEST_OPERATIONS,
    "withdrawn-page": async () => (await import("./pages/operations.ts")).WITHDRAWN_PAGE_OPERATIONS,
    "takedown-record": async () => (await import("./records/operations.ts")).TAKEDOWN_RECORD_OPERATIONS,
  },
  apis: {
    "withdrawal-preview": async () => (await import("./pages/api.ts")).withdrawalPreviewApiRoutes,
    "page-withdrawal": async () => (await import("./pages/api.ts")).pageWithdrawalApiRoutes,
  },
  pages: async () => [
    (await import("./files/routes.ts")).fileWithdrawalFormRoutes,
    (await import("./pages/routes.ts")).pageWithdrawalFormRoutes,
    (await import("./records/routes.ts")).takedownRecordRoutes,
    (await import("./requests/routes.ts")).withdrawalRequestPageRoutes,
  ],
  problems: { erasures: async () => (await import("./erasures/attention.ts")).erasureProblems },
  decisions: {
    "withdrawal-requests": async () => (await import("./requests/decisions.ts")).withdrawalDecisions,
    erasures: async () => (await import("./erasures/attention.ts")).erasureDecisions,
  },
});
