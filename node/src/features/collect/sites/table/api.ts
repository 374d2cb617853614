/** `/api/v1/collections/{collection}/site-records.csv`: downloads a collection's list of sites as CSV, one row for each site. */

import Type from "typebox";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { csvStart } from "../../../../web/responses/csv.ts";
import { CollectionName, textReply } from "../../../../web/responses/schemas.ts";
import { sendStream } from "../../../../web/responses/stream-reply.ts";
import { openDownload, tokenRoute } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_TABLE_OPERATIONS } from "./operations.ts";

export const siteExportRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const route = tokenRoute(contributorIn("params.collection"), {
    summary: "The sites of a collection as CSV, with their private fields",
    params: Type.Object({ collection: CollectionName }),
    response: { 200: textReply("One row for each site", "text/csv") },
  });
  app.get(
    "/api/v1/collections/:collection/site-records.csv",
    { ...route, exposeHeadRoute: false },
    async (request, reply) => {
      const [list, start] = [SITE_TABLE_OPERATIONS["site-export"], csvStart(request.headers)];
      const { fileName, parts } = await openDownload(options, request, list, { ...request.params }, start);
      reply.headers({
        "content-type": "text/csv; charset=utf-8",
        "content-disposition": `attachment; filename="${fileName}"`,
        "cache-control": "private, no-store",
      });
      return sendStream(reply, parts);
    },
  );
});
