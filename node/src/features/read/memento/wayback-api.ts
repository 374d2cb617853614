/**
 * `GET /wayback/available?url=`: the capture of a URL nearest to a time. Compatible with the Wayback Machine's
 * availability API, which link checkers use (https://archive.org/help/wayback_api.php).
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { ALL_ARCHIVES, archivedPath } from "../../../contract/collections/replay-path.ts";
import { lastWorking } from "../../../replay/lookup/last-working.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { AVAILABILITY_PATH, originOf } from "../../../web/links.ts";
import { withScheme } from "../../../web/requests/archived-url.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView, type ViewOptions } from "../../../web/requests/requested-view.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

/** Unknown parameters and invalid timestamps are ignored, as in the Wayback Machine. */
const Query = Type.Object({
  url: Type.String({ maxLength: 2_048, default: "", description: "The URL to look up" }),
  timestamp: Type.String({
    maxLength: 32,
    default: "",
    description: "1 to 14 digits, such as `2024`. Default: the latest capture",
  }),
});
const Reply = Type.Object({
  url: Type.String(),
  timestamp: Type.Optional(Type.String({ description: "As requested" })),
  archived_snapshots: Type.Object(
    {
      closest: Type.Optional(
        Type.Object({
          status: Type.String({ description: "Recorded HTTP status" }),
          available: Type.Boolean(),
          url: Type.String({ description: "Replay URL of the capture" }),
          timestamp: Type.String({ description: "14 digits" }),
        }),
      ),
    },
    { description: "Empty when there is no capture" },
  ),
});

export const waybackAvailableRoutes: FastifyPluginAsyncTypebox<ViewOptions> = async (app, options) => {
  const { access, deadlineMs } = options;
  app.get(
    AVAILABILITY_PATH,
    {
      config: { role: "anyone", runsOn: "primary-if-reachable", ...COSTLY },
      schema: {
        summary: "The nearest capture of a URL, in the format of the Wayback Machine's availability API",
        querystring: Query,
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { url, timestamp } = request.query;
      const echoed = { url, ...(timestamp === "" ? {} : { timestamp }) };
      if (url === "") return { ...echoed, archived_snapshots: {} };
      const view = requestedView(request, ALL_ARCHIVES, options);
      const wanted = /^\d{1,14}$/.test(timestamp) ? timestamp : LATEST;
      const signal = deadlineSignal(request, deadlineMs);
      const nearest = await view.nearest(wanted, withScheme(url), signal);
      reportArchives(reply, view);
      if (nearest === undefined) return { ...echoed, archived_snapshots: {} };
      await nearest[Symbol.asyncDispose]();
      // Programs replace dead links with the answer, so any working capture is better than an error.
      const earlier = await lastWorking(view, nearest, signal);
      const found =
        earlier ?? (wanted === LATEST ? undefined : await lastWorking(view, nearest, signal, LATEST)) ?? nearest;
      const path = archivedPath(access.waybackName, found.timestamp, found.url);
      return {
        ...echoed,
        archived_snapshots: {
          closest: {
            status: String(found.status),
            available: true,
            url: `${originOf(request)}${path}`,
            timestamp: found.timestamp,
          },
        },
      };
    },
  );
};

const LATEST = "99991231235959";
