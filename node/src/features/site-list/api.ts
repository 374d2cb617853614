/** `/api/v1/collections/{collection}/sites`: lists sites, and stores what curators say about them. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { SITE_HOST, SITE_LIMITS } from "../../contract/settings/sites.ts";
import { SITE_ORDERS } from "../../contract/site-orders.ts";
import { COSTLY } from "../../web/limits/limit-untrusted.ts";
import { PUBLIC } from "../../web/requests/declarations.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";

const PATH = "/api/v1/collections/:collection/sites";

const time = (description: string) => Type.String({ description: `${description}, 14 digits` });
const Page = { url: Type.String({ description: "As it was captured" }), timestamp: time("Time of the capture") };
const Site = {
  host: Type.String({ description: "With the port, if its URLs have one" }),
  title: Type.String({ description: "The curator's, or that of the front page. It can be empty" }),
  description: Type.String({ description: "The curator's. It can be empty" }),
  featured: Type.Boolean({ description: "Whether curators feature it" }),
  front: Type.Object(Page, { description: "The latest full capture of its front page" }),
  first: time("Time of the first capture of a page"),
  last: time("Time of the last one"),
  pages: Type.Integer({ description: "Distinct URLs of HTML pages and PDF files" }),
  captures: Type.Integer({ description: "Successful captures of these pages" }),
};
const Listing = Type.Object({
  sites: Type.Array(Type.Object(Site), { description: "One page of the list" }),
  total: Type.Integer({ description: "Sites that match" }),
  updating: Type.Boolean({ description: "Sites may be missing, or have more captures than listed" }),
});
const captures = Type.Integer({ description: "Successful captures" });
const title = Type.String({ description: "Empty if the page has none, or could not be read in time" });
const Details = Type.Object({
  ...Site,
  years: Type.Array(Type.Object({ year: Type.Integer({ description: "In UTC" }), captures }), {
    description: "The years with captures",
  }),
  versions: Type.Array(Type.Object(Page), { description: "Up to 12 different captures of the front page" }),
  mainPages: Type.Array(Type.Object({ ...Page, title, captures }), {
    description: "Up to 12 pages, from the root down",
  }),
});
const querystring = Type.Object({
  q: Type.Optional(Type.String({ maxLength: 200, description: "Words in the host, title or description" })),
  year: Type.Optional(Type.Integer({ minimum: 1000, maximum: 9999, description: "With a capture in this year" })),
  sort: Type.Optional(Type.Enum(SITE_ORDERS, { description: "Default: `featured` first, then by captures" })),
  offset: Type.Integer({ minimum: 0, maximum: 1e9, default: 0, description: "Sites to skip" }),
  limit: Type.Integer({ minimum: 1, maximum: 1_000, default: 100, description: "Sites to list" }),
});
const Note = Type.Object({
  title: Type.Optional(Type.String({ ...SITE_LIMITS.title, description: "Replaces the title of its front page" })),
  description: Type.Optional(Type.String({ ...SITE_LIMITS.description, description: "Shown on its card and page" })),
  featured: Type.Optional(Type.Boolean({ description: "List it first" })),
  unlisted: Type.Optional(Type.Boolean({ description: "Leave it out of the list. Its captures stay visible" })),
});
const params = Type.Object({
  collection: CollectionName,
  host: Type.String({ ...SITE_HOST, description: "In lower case, with the port if its URLs have one" }),
});

export const siteListRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { access, callerOf, siteList, siteNotes, deadlineMs } = options;
  const security = [{ token: [] }];
  const curating = { role: "contributor", in: "params.collection", runsOn: "primary" } as const;

  app.get(
    PATH,
    {
      config: { ...PUBLIC, ...COSTLY },
      schema: {
        summary: "The sites of a collection",
        params: Type.Object({ collection: CollectionName }),
        querystring,
        response: { 200: Listing, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { name } = access.readable(callerOf(request), request.params.collection);
      const listing = await siteList.list(name, { ...request.query }, deadlineSignal(request, deadlineMs));
      reply.header("cache-control", "private, no-cache");
      return { sites: [...listing.sites], total: listing.total, updating: listing.isUpdating };
    },
  );

  const response = { 200: Details, ...ProblemReplies };
  app.get(
    `${PATH}/:host`,
    { config: PUBLIC, schema: { summary: "A site, with its timeline and main pages", params, response } },
    async (request, reply) => {
      const { name } = access.readable(callerOf(request), request.params.collection);
      const { site } = await siteList.find(name, request.params.host, deadlineSignal(request, deadlineMs));
      if (site === undefined) throw new HttpProblem("not-found", "the collection lists no such site");
      reply.header("cache-control", "private, no-cache");
      return { ...site, years: [...site.years], versions: [...site.versions], mainPages: [...site.mainPages] };
    },
  );

  app.put(
    `${PATH}/:host/note`,
    {
      config: curating,
      schema: {
        summary: "Describe or feature a site",
        description: "Replaces the note. The site is listed once the collection shows a page of it.",
        security,
        params,
        body: Note,
        response: { 200: Type.Object({ ...params.properties, ...Note.properties }), ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = callerOf(request);
      access.writable(caller, request.params.collection);
      return siteNotes.save(
        { ...request.body, ...request.params },
        { author: authorOf(caller), changes: options.changes },
      );
    },
  );

  app.delete(
    `${PATH}/:host/note`,
    {
      config: curating,
      schema: {
        summary: "Remove the note about a site",
        security,
        params,
        response: { 204: Type.Null({ description: "Removed, or there was none" }), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const caller = callerOf(request);
      access.writable(caller, request.params.collection);
      await siteNotes.remove(request.params, { author: authorOf(caller), changes: options.changes });
      return reply.code(204).send(null);
    },
  );
};
