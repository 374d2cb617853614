/**
 * `GET /cdx/search/cdx` and `/cdx/search/xd`: looks captures up as the Wayback Machine's CDX server does, in all collections that the caller
 * may read. The parameters are read in `node/src/replay/cdx/wayback/`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import type { ViewOptions } from "../../web/requests/requested-view.ts";
import { requestedView } from "../../web/requests/requested-view.ts";
import { ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { cdxParams, sendCdx } from "../../web/responses/send-cdx.ts";

export const waybackCdxRoutes: FastifyPluginAsyncTypebox<ViewOptions> = async (app, options) => {
  // The Wayback Machine's own pages use the second path.
  for (const path of ["/cdx/search/cdx", "/cdx/search/xd"])
    app.get(
      path,
      {
        config: { role: "anyone", runsOn: "primary-if-divided", ...COSTLY },
        schema: {
          summary: "Captures of a URL, in the format of the Wayback Machine's CDX server",
          description: "`collection`, which may be repeated, limits the result to these collections.",
          response: {
            200: textReply("Columns, or with output=json a list of lists", "text/plain", "application/json"),
            ...ProblemReplies,
          },
        },
      },
      async (request, reply) => {
        const params = cdxParams(request);
        const view = requestedView(request, params.getAll("collection"), options);
        return sendCdx(reply, view, await view.waybackCdx(params, deadlineSignal(request, options.deadlineMs)));
      },
    );
};
