/** `/coverage` takes a list of sites, and `/coverage/results` shows which archives hold them. */

import Type from "typebox";
import { parseDate } from "../../../contract/input/date-input.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { CHECKING, FilterFields, sendSites, siteQueryOf } from "./downloads.ts";
import { CoverageError } from "./errors.ts";
import { CHECK_SCOPES, LIST_LIMITS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COVERAGE_OPERATIONS } from "./operations.ts";
import { archiveField, COVERAGE_PATHS, COVERAGE_TEXTS, type ListForm, listPage, resultsPath } from "./pages.ts";
import { resultsPage, SITES_PER_PAGE } from "./results-page.ts";
import { CheckId } from "./schemas.ts";

const { call } = callsOf(COVERAGE_OPERATIONS);

/** Room for the other fields, so that a list that is just too long is rejected in the form. */
const FORM_BYTES = LIST_LIMITS.bytes + 1024 ** 2;

const List = Type.Object({
  sites: Type.String({ default: "" }),
  file: Type.Optional(Type.Unknown()),
  encoding: Type.String({ default: "" }),
  scope: Type.Enum([...CHECK_SCOPES], { default: "trusted" }),
});
const OfCheck = Type.Object({ id: CheckId });
const Filtered = Type.Object({ id: CheckId, ...FilterFields });
const Paged = Type.Object({
  ...Filtered.properties,
  offset: Type.Integer({ minimum: 0, maximum: LIST_LIMITS.sites, default: 0 }),
});

export const coveragePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { coverage, callerOf } = options;
  const offered = () => options.otherArchives.all().map(({ address }) => address);
  addMultipartForms(app);

  app.get(
    COVERAGE_PATHS.form,
    pageRoute({ ...CHECKING, card: { texts: COVERAGE_TEXTS, section: "crawl", position: 30 } }),
    async (request, reply) =>
      sendPage(reply, (language) =>
        listPage(
          { formToken: request.formToken, sites: "", scope: "trusted", offered: offered(), archives: [] },
          language,
        ),
      ),
  );

  const listRoute = {
    ...formRoute({ ...CHECKING, isCheckedFirst: true, isFenced: false }, { body: List }),
    bodyLimit: FORM_BYTES,
  };
  app.post(COVERAGE_PATHS.form, listRoute, async (request, reply) => {
    const { sites, file, encoding, scope } = request.body;
    const archives = offered().flatMap(({ id }) => (archiveField(id) in request.body ? id : []));
    const refuse = (refusal: ListForm["refusal"]) =>
      sendPage(reply.code(400), (language) =>
        listPage({ formToken: request.formToken, sites, scope, offered: offered(), archives, refusal }, language),
      );
    const hasFile = file instanceof Blob && file.size > 0;
    if (hasFile && sites.trim() !== "") return refuse("both");
    const list = hasFile ? { file: Buffer.from(await file.arrayBuffer()).toString("base64"), encoding } : sites;
    try {
      const id = await call(options, request, "coverage-start", { list, scope, archives });
      return await reply.redirect(resultsPath("results", id), 303);
    } catch (error) {
      if (!(error instanceof CoverageError) || request.formToken === "") throw error;
      return refuse(error);
    }
  });

  app.get(COVERAGE_PATHS.results, pageRoute(CHECKING, { querystring: Paged }), async (request, reply) => {
    const { id, offset, ...filter } = request.query;
    const results = coverage.results(id, callerOf(request));
    const date = filter.since?.trim() ? parseDate(filter.since) : undefined;
    const dateProblem = date !== undefined && "cause" in date ? date : undefined;
    const query = siteQueryOf(dateProblem === undefined ? filter : { ...filter, since: "" });
    const page = {
      ...{ filter, offset, dateProblem, since: query.since, formToken: request.formToken },
      status: results.status(query.since),
      found: results.page(query, offset, SITES_PER_PAGE),
    };
    return sendPage(reply.code(dateProblem === undefined ? 200 : 400), (language) => resultsPage(page, language));
  });

  for (const format of ["csv", "text"] as const) {
    const route = pageRoute({ ...CHECKING, needsSession: false }, { querystring: Filtered });
    app.get(COVERAGE_PATHS[format], route, (request, reply) =>
      sendSites(reply, coverage.results(request.query.id, callerOf(request)), siteQueryOf(request.query), format),
    );
  }

  app.post(COVERAGE_PATHS.stop, formRoute(CHECKING, { body: OfCheck }), async (request, reply) => {
    await call(options, request, "coverage-stop", { id: request.body.id });
    return reply.redirect(resultsPath("results", request.body.id), 303);
  });

  app.post(COVERAGE_PATHS.repeat, formRoute(CHECKING, { body: OfCheck }), async (request, reply) => {
    const id = await call(options, request, "coverage-repeat", { id: request.body.id });
    return reply.redirect(resultsPath("results", id), 303);
  });
});
