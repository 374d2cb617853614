/**
 * `GET /{collection}/cdx`: looks captures up as pywb's CDX server does. The parameters are read in
 * `node/src/replay/cdx/pywb/`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import { PUBLIC_VIEW } from "../../web/requests/declarations.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import type { ViewOptions } from "../../web/requests/requested-view.ts";
import { requestedView } from "../../web/requests/requested-view.ts";
import { CollectionName, ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { cdxParams, sendCdx } from "../../web/responses/send-cdx.ts";

export const cdxRoutes: FastifyPluginAsyncTypebox<ViewOptions> = async (app, options) => {
  app.get(
    "/:collection/cdx",
    {
      config: { ...PUBLIC_VIEW, ...COSTLY },
      schema: {
        summary: "Captures of a URL, in the format of pywb's CDX server",
        params: Type.Object({ collection: CollectionName }),
        response: {
          200: textReply(
            "Lines in the chosen output format",
            "text/x-cdxj",
            "text/x-ndjson",
            "text/plain",
            "application/json",
            "application/link-format",
          ),
          ...ProblemReplies,
        },
      },
    },
    async (request, reply) => {
      // Peers are not asked for the view of all collections.
      const view = requestedView(request, request.params.collection, options).narrowed({ audience: undefined });
      const signal = deadlineSignal(request, options.deadlineMs);
      return sendCdx(reply, view, await view.cdx(cdxParams(request), signal, request.pathPrefix));
    },
  );
};
