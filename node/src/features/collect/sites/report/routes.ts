/** `/_site/report`: the printable report about the sites of a collection. */

import { contributorIn } from "../../../../web/requests/declarations.ts";
import { pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import { SITE_REPORT_PATH } from "../../../read/site-list/paths.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_REPORT_OPERATIONS } from "./operations.ts";
import { siteReportPage } from "./pages.ts";
import { ReportQuery } from "./schemas.ts";

const { call } = callsOf(SITE_REPORT_OPERATIONS);

export const siteReportPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const route = pageRoute(contributorIn("query.collection"), { querystring: ReportQuery });
  app.get(SITE_REPORT_PATH, route, async (request, reply) => {
    const { collection, from = "", to = "" } = request.query;
    // If the first day is after the last, the page shows an error message above the report for the default period. Only dates
    // like `2026-01-31` are compared here, because the form sends that format. The operation refuses any other invalid period.
    const isReversed = [from, to].every((day) => /^\d{4}-\d\d-\d\d$/.test(day)) && from > to;
    const report = await call(options, request, "site-report", { collection, ...(!isReversed && { from, to }) });
    return sendPage(reply.code(isReversed ? 400 : 200), (language) => siteReportPage(report, language, isReversed));
  });
});
