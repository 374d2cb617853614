/**
 * `GET /{collection}/{timestamp}/{url}` shows an archived page, and its list of captures if `*` follows or replaces the
 * digits. The paths are those of the Wayback Machine and pywb. It is one route, because the router tells patterns apart
 * by their shape only.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type, { type Static } from "typebox";
import { archivedUrl } from "../../../web/requests/archived-url.ts";
import { PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { ChangeMeter } from "../calendar/changes.ts";
import { sendCaptures } from "../calendar/routes.ts";
import { type CaptureRoutesOptions, sendCapture } from "./api.ts";
import { sendFramed } from "./framed.ts";
import { isWaybackClient } from "./wayback-client.ts";

const Params = Type.Object({ collection: CollectionName, time: Type.String(), "*": Type.String() });

export const capturePageRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions & CaptureRoutesOptions> = async (
  app,
  options,
) => {
  const calendarOptions = { ...options, meter: new ChangeMeter() };
  app.get(
    "/:collection/:time(^\\d{1,14}[*]?|[*]$)/*",
    pageRoute(
      { ...PUBLIC_VIEW, isCostly: ({ params }) => isList(params as Static<typeof Params>) },
      { params: Params },
    ),
    async (request, reply) => {
      const view = requestedView(request, request.params.collection, options);
      const { collection, time } = request.params;
      if (!isList(request.params) && isWaybackClient(request, collection)) {
        const wanted = { view, collection: view.name, timestamp: time, purpose: "mp", slashes: 3 } as const;
        // A cache must not give readers the page without its toolbar.
        reply.headers({ "cache-control": "no-store", vary: "User-Agent" });
        return sendCapture(request, reply, { ...wanted, waybackForm: { collection, modifier: "" } }, options);
      }
      const requested = { view, url: archivedUrl(request.originalUrl, 3), asked: time.replace("*", "") };
      const signal = deadlineSignal(request, options.deadlineMs);
      return isList(request.params)
        ? sendCaptures(reply, requested, calendarOptions, signal)
        : sendFramed(reply, { ...requested, inPath: collection }, options, signal);
    },
  );
};

/** Whether a request asks for the list of captures instead of one of them. */
function isList({ time }: Static<typeof Params>): boolean {
  return time.endsWith("*");
}
