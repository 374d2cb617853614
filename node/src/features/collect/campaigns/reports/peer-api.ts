/** The routes by which the members of a campaign exchange their signed reports. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../../contract/identity/federation-url.ts";
import { type TagSource, waitFor } from "../../../../federation/documents/document-tags.ts";
import { CAMPAIGN_REPORTS, LogQuerySchema, SummaryQuerySchema } from "../../../../protocol/campaign-report-messages.ts";
import type { CallerOf } from "../../../../web/requests/authenticate.ts";
import { asPeer } from "../../../../web/requests/enforce-roles.ts";
import { ProblemReplies } from "../../../../web/responses/schemas.ts";
import { waitRoute } from "../../../federate/peer-api/wait-route.ts";
import { unknown } from "../definitions/peer-api.ts";
import type { ReportServer } from "./report-server.ts";

export interface CampaignReportRoutesOptions {
  readonly callerOf: CallerOf;
  readonly server: Pick<ReportServer, "summary" | "page" | keyof TagSource>;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

const config = { role: "peer", runsOn: "primary" } as const;
/** Serializing by a schema would drop the members of later versions, which the signatures cover. */
const response = {
  200: Type.Unknown({ description: "See the protocol's page on campaign reports" }),
  ...ProblemReplies,
};

export const campaignReportRoutes: FastifyPluginAsyncTypebox<CampaignReportRoutesOptions> = async (app, options) => {
  const { callerOf, server } = options;
  await app.register(waitRoute, {
    ...options,
    next: waitFor(server),
    path: CAMPAIGN_REPORTS.waitPath,
    summary: "Wait until there are new reports of a campaign that names the calling peer",
  });

  app.get(
    `${FEDERATION_PATH}${CAMPAIGN_REPORTS.summaryPath}`,
    {
      config,
      schema: {
        summary: "The signed statuses of a campaign's participants, and the ends of their logs",
        querystring: SummaryQuerySchema,
        response,
      },
    },
    async (request) => server.summary(asPeer(callerOf(request)), request.query) ?? unknown(),
  );

  app.get(
    `${FEDERATION_PATH}${CAMPAIGN_REPORTS.logPath}`,
    {
      config,
      schema: { summary: "Signed batches of a participant's log of a run", querystring: LogQuerySchema, response },
    },
    async (request) => (await server.page(asPeer(callerOf(request)), request.query)) ?? unknown(),
  );
};
