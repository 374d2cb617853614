/** `/api/v1/collections/{collection}/site-report.csv`: downloads the report about a collection's sites for a period, as CSV. */

import Type from "typebox";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { csvStart } from "../../../../web/responses/csv.ts";
import { CollectionName, textReply } from "../../../../web/responses/schemas.ts";
import { sendStream } from "../../../../web/responses/stream-reply.ts";
import { openDownload, tokenRoute } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_REPORT_OPERATIONS } from "./operations.ts";
import { PERIOD } from "./schemas.ts";

export const siteReportRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const route = tokenRoute(contributorIn("params.collection"), {
    summary: "The report about the sites of a collection as CSV",
    params: Type.Object({ collection: CollectionName }),
    querystring: Type.Object(PERIOD, { additionalProperties: false }),
    response: { 200: textReply("The report", "text/csv") },
  });
  app.get(
    "/api/v1/collections/:collection/site-report.csv",
    { ...route, exposeHeadRoute: false },
    async (request, reply) => {
      const [report, asked] = [SITE_REPORT_OPERATIONS["site-report-csv"], { ...request.query, ...request.params }];
      const { fileName, parts } = await openDownload(options, request, report, asked, csvStart(request.headers));
      reply.headers({
        "content-type": "text/csv; charset=utf-8",
        "content-disposition": `attachment; filename="${fileName}"`,
        "cache-control": "private, no-store",
      });
      return sendStream(reply, parts);
    },
  );
});
