/**
 * `GET /api/v1/collections/{collection}/missing` and `…/check`: what an archived page needs and the archive lacks. Only
 * the primary knows what its scripts request.
 */

import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { MissingResourceService, PageResources } from "../../../archive/services/missing-resources.ts";
import { REPLAY_MODES } from "../../../contract/config/replay-mode.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { withScheme } from "../../../web/requests/archived-url.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView, type ViewOptions } from "../../../web/requests/requested-view.ts";
import { periodIn, typedDate } from "../../../web/requests/typed-date.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";
import { type OnAnyMember, onPrimary, type Routes } from "../../member-routes.ts";
import type { Comparisons } from "./comparisons.ts";

export interface MissingResourcesOptions extends ViewOptions {
  readonly comparisons: Comparisons;
}

const Query = Type.Object({
  url: Type.String({ minLength: 1, description: "Address of the page" }),
  timestamp: Type.Optional(typedDate("Use the capture nearest to this time instead of the newest")),
});

const Reply = Type.Object({
  url: Type.String({ description: "Address of the page" }),
  timestamp: Type.String({ description: "When it was captured, 14 digits" }),
  resources: Type.Integer({ minimum: 0, description: "Resources that the page, its styles and its frames reference" }),
  missing: Type.Array(
    Type.Object({
      url: Type.String({ description: "Address of the resource" }),
      named_by: Type.String({ description: "The page, style or frame that references it" }),
      requested: Type.Optional(Type.Boolean({ description: "It was requested when the page ran in a browser" })),
      method: Type.Optional(Type.String({ description: "Of that request, unless it is `GET` or `HEAD`" })),
      status: Type.Optional(Type.Integer({ description: "The recorded status, if its capture is an error or empty" })),
    }),
    { description: "Those that are not in the collection, or only as errors" },
  ),
  substituted: Type.Array(
    Type.Object({
      url: Type.String({ description: "Address of the resource" }),
      status: Type.Optional(Type.Integer({ description: "The recorded error; absent: this address was not captured" })),
      shown: Type.Object(
        { url: Type.String({ description: "Its address" }), timestamp: Type.String({ description: "14 digits" }) },
        { description: "The capture that the page gets" },
      ),
    }),
    { description: "Those that are shown from another capture than the nearest one of their address" },
  ),
  complete: Type.Boolean({ description: "`false`: the page references more resources than were looked up" }),
});

export const ReplayModeSchema = Type.Enum([...REPLAY_MODES], {
  description:
    "The mode in which the page was opened in a browser, which is the one that readers get. Absent: it was not opened",
});
const CheckReply = Type.Object({ ...Reply.properties, replay_mode: Type.Optional(ReplayModeSchema) });

const NEWEST = "99991231235959";

async function find(
  options: ViewOptions,
  request: FastifyRequest,
  collection: string,
  query: Static<typeof Query>,
  finder?: MissingResourceService,
): Promise<Static<typeof Reply>> {
  const view = requestedView(request, collection, options);
  const page = { url: withScheme(query.url), timestamp: periodIn("timestamp", query.timestamp)?.from ?? NEWEST };
  const found = await view.missing(page, deadlineSignal(request, options.deadlineMs), finder);
  if (found === undefined) throw new HttpProblem("not-found", "the page is not in this collection");
  return resourcesMessage(found);
}

export const missingResourcesRoutes: Routes<OnAnyMember<MissingResourcesOptions>> = async (app, options) => {
  app.get(
    "/api/v1/collections/:collection/missing",
    {
      config: { ...PUBLIC, ...COSTLY },
      schema: {
        summary: "Resources of an archived page that the archive lacks",
        description: "Determined from the stored page, without running its scripts. Nothing is fetched.",
        params: Type.Object({ collection: CollectionName }),
        querystring: Query,
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    (request) => find(options, request, request.params.collection, request.query),
  );
  await app.register(checkedResourcesRoute, options);
};

const checkedResourcesRoute = onPrimary<MissingResourcesOptions>(async (app, options) => {
  app.get(
    "/api/v1/collections/:collection/check",
    {
      config: { role: "reader", in: "params.collection", runsOn: "primary", ...COSTLY },
      schema: {
        summary: "Missing resources of an archived page, including those that its scripts request",
        description: "As `…/missing`, with the requests that failed when the page was last checked in a browser.",
        security: [{ token: [] }],
        params: Type.Object({ collection: CollectionName }),
        querystring: Query,
        response: { 200: CheckReply, ...ProblemReplies },
      },
    },
    async (request) => {
      const { collection } = request.params;
      const found = await find(options, request, collection, request.query, options.comparisons.missingResources);
      const mode = (await options.comparisons.of({ ...found, collection }))?.mode;
      return { ...found, ...(mode && { replay_mode: mode }) };
    },
  );
});

function resourcesMessage({
  url,
  timestamp,
  resources,
  missing,
  substituted,
  isCut,
}: PageResources): Static<typeof Reply> {
  const listed = missing.map(({ namedBy, isRequested, ...resource }) => ({
    ...resource,
    named_by: namedBy,
    ...(isRequested && { requested: true }),
  }));
  return { url, timestamp, resources, missing: listed, substituted: [...substituted], complete: !isCut };
}
