/** `/copies`: all collections by holder, the copy map of one of them, and "Verify now". */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { worstFirst } from "../../../model/collections/read-safety.ts";
import { adminIn } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { copiesPath } from "../../../web/ui/paths.ts";
import { callsOf } from "../../calls.ts";
import { lackingDescriptions } from "../../collect/sites/records/mirror-notice.ts";
import { onPrimary } from "../../member-routes.ts";
import { fetchFile } from "./api.ts";
import { COPY_TEXTS } from "./map-items.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COPY_OPERATIONS } from "./operations.ts";
import { found, OVERSIGHT, overseenSummaries } from "./oversight.ts";
import { overviewPage } from "./overview-page.ts";
import { copiesPage } from "./pages.ts";
import { Cursor } from "./schemas.ts";

const { call } = callsOf(COPY_OPERATIONS);

const FILES_ON_PAGE = 25;
const COLLECTIONS_ON_PAGE = 50;

const Query = Type.Object({
  collection: Type.Optional(CollectionName),
  after: Type.Optional(Cursor),
  /** Holders that "Verify now" could not ask. */
  skipped: Type.Integer({ minimum: 0, maximum: 100_000, default: 0 }),
  page: Type.Integer({ minimum: 1, maximum: 100_000, default: 1 }),
});

export const copyPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { copies } = options;

  const showOverview = async (request: FastifyRequest, reply: FastifyReply, page: number) => {
    const summaries = worstFirst(overseenSummaries(options, options.callerOf(request)));
    const shown = summaries.slice((page - 1) * COLLECTIONS_ON_PAGE, page * COLLECTIONS_ON_PAGE);
    const signal = requestSignal(request);
    const maps = await Promise.all(shown.map(({ collection }) => copies.map(collection, signal)));
    const hasMore = summaries.length > page * COLLECTIONS_ON_PAGE;
    const overview = { summaries, maps: maps.filter((map) => map !== undefined), page, hasMore };
    return sendPage(reply, (language) => overviewPage(overview, language));
  };

  const route = pageRoute(
    { ...OVERSIGHT, card: { texts: COPY_TEXTS, section: "partners", position: 10 } },
    { querystring: Query },
  );
  app.get("/copies", route, async (request, reply) => {
    const { collection, after, skipped, page } = request.query;
    if (collection === undefined) return showOverview(request, reply, page);
    options.access.overseeable(options.callerOf(request), collection);
    const map = found(collection, await copies.map(collection, requestSignal(request)));
    const query = { onlyAtRisk: true, after, limit: FILES_ON_PAGE };
    const atRisk = found(collection, await copies.files(collection, query, requestSignal(request)));
    const shown = { map, atRisk, isFirst: after === undefined, skipped, formToken: request.formToken };
    return sendPage(reply, (language) =>
      copiesPage({ ...shown, descriptions: lackingDescriptions(options, collection, language) }, language),
    );
  });

  const fetchForm = formRoute(adminIn("body.collection"), {
    body: Type.Object({ collection: CollectionName, hash: Hash }),
  });
  app.post("/copies-fetch", fetchForm, async (request, reply) => {
    await fetchFile(options, request, request.body);
    return reply.redirect(`${copiesPath(request.body.collection)}#at-risk`, 303);
  });

  const form = formRoute(
    { ...OVERSIGHT, in: "body.collection" },
    { body: Type.Object({ collection: CollectionName }) },
  );
  app.post("/copies", form, async (request, reply) => {
    const { collection } = request.body;
    const { skipped } = await call(options, request, "copies-verify", { collection });
    return reply.redirect(
      `${copiesPath(collection)}${skipped.length === 0 ? "" : `&skipped=${skipped.length}`}#verification`,
      303,
    );
  });
});
