/** `/_thumbnails`: serves the thumbnails of captures. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { PUBLIC } from "../../requests/declarations.ts";
import { pageRoute } from "../../requests/page-routes.ts";
import { CollectionName } from "../../responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";
import { THUMBNAILS_PATH } from "./pages.ts";

const params = Type.Object({ collection: CollectionName, timestamp: Type.String({ pattern: "^\\d{14}$" }) });
const querystring = Type.Object({ url: Type.String() });

/** One transparent pixel, through which the placeholder shows. */
const NO_THUMBNAIL = Buffer.from("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7", "base64");

export const thumbnailRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, { access, callerOf }) => {
  const path = `${THUMBNAILS_PATH}/:collection/:timestamp`;
  app.get(path, pageRoute(PUBLIC, { params, querystring }), async (request, reply) => {
    access.readable(callerOf(request), request.params.collection);
    return reply.header("cache-control", "no-store").type("image/gif").send(NO_THUMBNAIL);
  });
};
