/** Sites that curators look after: their records, the table and its import, their care after each crawl, and the report. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const SITES = defineFeature({
  needs: NEEDS,
  operations: {
    "site-care": async () => (await import("./care/operations.ts")).SITE_CARE_OPERATIONS,
    "site-running": async () => (await import("./care/running.ts")).RUNNING_SITE_OPERATIONS,
    "site-report": async () => (await import("./report/operations.ts")).SITE_REPORT_OPERATIONS,
    "site-takeover": async () => (await import("./takeover/operations.ts")).SITE_TAKEOVER_OPERATIONS,
    "site-table": async () => (await import("./table/operations.ts")).SITE_TABLE_OPERATIONS,
    "site-record": async () => (await import("./records/operations.ts")).SITE_RECORD_OPERATIONS,
  },
  apis: {
    "site-report": async () => (await import("./report/api.ts")).siteReportRoutes,
    "site-export": async () => (await import("./table/api.ts")).siteExportRoutes,
  },
  pages: async () => [
    (await import("./report/routes.ts")).siteReportPageRoutes,
    (await import("./table/routes.ts")).siteTableRoutes,
    (await import("./table/record-routes.ts")).siteFormRoutes,
    (await import("./table/change-routes.ts")).siteChangeRoutes,
    (await import("./records/address-routes.ts")).siteAddressRoutes,
    (await import("./takeover/routes.ts")).takeoverRoutes,
    (await import("./table/import-routes.ts")).siteImportRoutes,
  ],
  decisions: {
    "site-takeovers": async () => (await import("./takeover/decisions.ts")).takeoverDecisions,
    sites: async () => (await import("./care/attention.ts")).siteDecisions,
  },
});
