/** `/_thumbnails`: serves the thumbnails of captures. */

import { hash } from "node:crypto";
import Type from "typebox";
import { releaseShare } from "../../../web/limits/limit-untrusted.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { THUMBNAILS_PATH } from "./pages.ts";

const params = Type.Object({ collection: CollectionName, timestamp: Type.String({ pattern: "^\\d{14}$" }) });
const querystring = Type.Object({ url: Type.String() });

/** One transparent pixel, through which the placeholder shows. */
const NO_THUMBNAIL = Buffer.from("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7", "base64");

export const thumbnailRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, callerOf, primary, deadlineMs } = options;
  // Only the primary keeps thumbnails. Without it, the pages of a read replica have placeholders.
  const route = pageRoute({ role: "anyone", runsOn: "primary-if-reachable" }, { params, querystring });

  app.get(`${THUMBNAILS_PATH}/:collection/:timestamp`, route, async (request, reply) => {
    const page = { ...request.params, url: request.query.url };
    access.viewable(callerOf(request), page.collection);
    const signal = deadlineSignal(request, deadlineMs);
    const image = await primary?.thumbnails.of(page, signal, () => releaseShare(reply.raw));
    // Access may have changed during the wait.
    access.viewable(callerOf(request), page.collection);
    if (image === undefined) return reply.header("cache-control", "no-store").type("image/gif").send(NO_THUMBNAIL);
    const etag = `"${hash("sha256", image, "base64url")}"`;
    reply.headers({ etag, "cache-control": "private, no-cache", "x-robots-tag": "noindex" });
    return request.headers["if-none-match"] === etag ? reply.code(304).send() : reply.type("image/jpeg").send(image);
  });
};
