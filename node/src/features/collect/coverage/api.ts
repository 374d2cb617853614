/** `/api/v1/coverage`: which archives hold the sites of a list. */

import Type from "typebox";
import { ENCODING } from "../../../contract/settings/fields.ts";
import { MAX_OTHER_ARCHIVES } from "../../../contract/settings/other-archives.ts";
import { linkTo } from "../../../web/links.ts";
import { textReply } from "../../../web/responses/schemas.ts";
import { callsOf, tokenRoute } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { CHECKING, FilterFields, requireResults, sendSites, siteQueryOf } from "./downloads.ts";
import { checkMessage, siteMessage } from "./exports.ts";
import { CHECK_SCOPES, LIST_LIMITS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COVERAGE_OPERATIONS } from "./operations.ts";
import { CheckId, CheckSchema, SiteSchema } from "./schemas.ts";

const { call, describedAs } = callsOf(COVERAGE_OPERATIONS);

const PATH = "/api/v1/coverage";
const config = { ...CHECKING, isCheckedFirst: true };
const params = Type.Object({ id: CheckId });

const Start = Type.Object({
  encoding: Type.Optional(Type.String(ENCODING)),
  scope: Type.Enum([...CHECK_SCOPES], {
    default: "trusted",
    description: "Who gets the list: `trusted` peers, `all` known peers, or no peer (`local`)",
  }),
  archive: Type.Optional(
    Type.Array(Type.String({ maxLength: 63 }), {
      maxItems: MAX_OTHER_ARCHIVES,
      description: "Ids of Memento and CDX archives that also get the list, at their own pace",
    }),
  ),
});
const Since = Type.Object({ since: FilterFields.since });
const Paging = Type.Object({
  ...FilterFields,
  offset: Type.Integer({ minimum: 0, maximum: LIST_LIMITS.sites, default: 0 }),
  limit: Type.Integer({ minimum: 1, maximum: 1_000, default: 100 }),
});
const Sites = Type.Object({
  sites: Type.Array(SiteSchema, { description: "In the order of the list" }),
  matching: Type.Integer({ minimum: 0, description: "All sites that match the filter" }),
});
const FILES = [
  { name: "sites.csv", format: "csv", type: "text/csv", summary: "The results of a coverage check as CSV" },
  { name: "sites.txt", format: "text", type: "text/plain", summary: "Sites of a coverage check as a list of seeds" },
] as const;

export const coverageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { coverage, callerOf } = options;
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  const start = tokenRoute(
    { ...config, isFenced: false },
    {
      ...describedAs("coverage-start"),
      description:
        "The body is text, CSV, XLSX or a bookmark export with up to 100,000 sites and 16 MiB. The sites are sent to " +
        "the peers in the scope. Only the caller can read the check, until an hour after its last use.",
      consumes: ["application/octet-stream"],
      querystring: Start,
      response: { 202: CheckSchema },
    },
  );
  app.post(PATH, { ...start, bodyLimit: LIST_LIMITS.bytes }, async (request, reply) => {
    const { scope, archive: archives, encoding } = request.query;
    const list = { file: Buffer.isBuffer(request.body) ? request.body.toString("base64") : "", encoding };
    const id = await call(options, request, "coverage-start", { list, scope, archives });
    reply.code(202).header("location", linkTo(request, `${PATH}/${id}`));
    return checkMessage(await call(options, request, "coverage-status", { id }));
  });

  const status = { ...describedAs("coverage-status"), params, querystring: Since, response: { 200: CheckSchema } };
  app.get(`${PATH}/:id`, tokenRoute(config, status), async (request) => {
    const asked = { id: request.params.id, since: siteQueryOf(request.query).since };
    return checkMessage(await call(options, request, "coverage-status", asked));
  });

  const { summary } = describedAs("coverage-sites");
  const paged = tokenRoute(config, { summary, params, querystring: Paging, response: { 200: Sites } });
  app.get(`${PATH}/:id/sites`, paged, async (request) => {
    const { params, query } = request;
    requireResults(coverage.results(params.id, callerOf(request)));
    const asked = { id: params.id, ...siteQueryOf(query), offset: query.offset, limit: query.limit };
    const { sites, matching } = await call(options, request, "coverage-sites", asked);
    return { sites: sites.map(siteMessage), matching };
  });

  for (const { name, format, type, summary } of FILES) {
    const response = { 200: textReply("One line for each site", type) };
    const file = tokenRoute(config, { summary, params, querystring: Type.Object(FilterFields), response });
    app.get(`${PATH}/:id/${name}`, file, async (request, reply) => {
      const results = coverage.results(request.params.id, callerOf(request));
      await sendSites(reply, results, siteQueryOf(request.query), format);
      return reply;
    });
  }

  const response = { 204: Type.Null({ description: "It is deleted" }) };
  const remove = tokenRoute(config, { ...describedAs("coverage-remove"), params, response });
  app.delete(`${PATH}/:id`, remove, async (request, reply) => {
    await call(options, request, "coverage-remove", { id: request.params.id });
    return reply.code(204).send(null);
  });
});
