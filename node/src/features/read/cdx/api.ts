/**
 * Looks captures up as the CDX servers of pywb (`/{collection}/cdx`) and of the Wayback Machine (`/cdx/search/cdx`) do.
 * The parameters are read in `node/src/replay/cdx-queries/`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { ViewReader } from "../../../archive/reader.ts";
import type { CdxResponse } from "../../../archive/services/cdx-service.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { ownNameFor } from "../../../web/requests/public-names.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView, type ViewOptions } from "../../../web/requests/requested-view.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendHeadOnly, sendText } from "../../../web/responses/stream-reply.ts";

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
      return sendCdx(reply, view, await view.pywbCdx(cdxParams(request), signal, request.pathPrefix));
    },
  );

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
        const names = params.getAll("collection").map((name) => ownNameFor(request, name, options));
        const view = requestedView(request, names, options);
        return sendCdx(reply, view, await view.waybackCdx(params, deadlineSignal(request, options.deadlineMs)));
      },
    );
};

function cdxParams({ url }: FastifyRequest): URLSearchParams {
  const queryStart = url.indexOf("?");
  return new URLSearchParams(queryStart < 0 ? "" : url.slice(queryStart + 1));
}

async function sendCdx(reply: FastifyReply, view: ViewReader, result: CdxResponse): Promise<FastifyReply> {
  reply.header("content-type", result.contentType);
  // The formats have no place for a note, and the header is sent before the number of rows is known.
  if (result.maxRows !== undefined) reply.header("results-limit", result.maxRows);
  if (reply.request.method === "HEAD") return sendHeadOnly(reply);
  return sendText(reply, result.lines, () => void reportArchives(reply, view));
}
