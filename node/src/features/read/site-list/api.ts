/** `/api/v1/collections/{collection}/sites`: lists sites for readers. */

import Type from "typebox";
import { SITE_PATH } from "../../../contract/collections/site-address.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { originOf } from "../../../web/links.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { whileAllowed } from "../../../web/responses/running-permission.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendStream } from "../../../web/responses/stream-reply.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import { openDublinCore } from "./downloads.ts";
import type { FeatureNeeds } from "./needs.ts";
import { Details, LISTING_FIELDS, SITES_PATH, SiteParams, SiteQuery, Updating } from "./schemas.ts";

const Listing = Type.Object({ ...LISTING_FIELDS, updating: Updating });
const Prefix = Type.Object({
  path: Type.Optional(
    Type.String({ ...SITE_PATH, description: "For a site that is a part of the host, such as `/club/`" }),
  ),
});

export const siteListRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, callerOf, readerFor, deadlineMs } = options;

  app.get(
    SITES_PATH,
    {
      config: { ...PUBLIC, ...COSTLY },
      schema: {
        summary: "The sites of a collection",
        params: Type.Object({ collection: CollectionName }),
        querystring: SiteQuery,
        response: { 200: Listing, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const reader = readerFor(callerOf(request));
      const listing = await reader.sites(
        request.params.collection,
        { ...request.query },
        deadlineSignal(request, deadlineMs),
      );
      reply.header("cache-control", "private, no-cache");
      return { sites: [...listing.sites], total: listing.total, updating: listing.isUpdating };
    },
  );

  app.get(
    `${SITES_PATH}.xml`,
    {
      config: { ...PUBLIC, ...COSTLY },
      exposeHeadRoute: false,
      schema: {
        summary: "The descriptions of the listed sites as Dublin Core",
        params: Type.Object({ collection: CollectionName }),
        // Harvesters add the arguments of OAI-PMH.
        querystring: Type.Object({}, { additionalProperties: true }),
        response: { 200: textReply("An OAI-PMH list of `oai_dc` records", "application/xml"), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const caller = callerOf(request);
      const { name } = access.readable(caller, request.params.collection);
      whileAllowed(request, { access, callerOf, collections: [name] });
      const signal = deadlineSignal(request, deadlineMs);
      const { fileName, parts } = await openDublinCore(readerFor(caller), name, originOf(request), signal);
      reply.headers({
        "content-type": "application/xml; charset=utf-8",
        "content-disposition": `attachment; filename="${fileName}"`,
        "cache-control": "private, no-cache",
      });
      return sendStream(reply, parts);
    },
  );

  const response = { 200: Details, ...ProblemReplies };
  app.get(
    `${SITES_PATH}/:host`,
    {
      config: PUBLIC,
      schema: {
        summary: "A site, with its timeline and main pages",
        params: SiteParams,
        querystring: Prefix,
        response,
      },
    },
    async (request, reply) => {
      const { collection, host } = request.params;
      const address = host + (request.query.path ?? "");
      const { site } = await readerFor(callerOf(request)).site(
        collection,
        address,
        deadlineSignal(request, deadlineMs),
      );
      if (site === undefined) throw new HttpProblem("not-found", "the collection lists no such site");
      reply.header("cache-control", "private, no-cache");
      return { ...site, years: [...site.years], versions: [...site.versions], mainPages: [...site.mainPages] };
    },
  );
};
