/** `/sources` lists the sources and checks or removes one. `/source` creates or edits one. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { allowanceOf } from "../../../contract/settings/allowances.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { checkNewEntry, knownEntry, refusalOf, TypedFields } from "../../../web/requests/entry-forms.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { SOURCE_TYPES, sourceOf, typeOf, valuesOf } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { SOURCE_OPERATIONS } from "./operations.ts";
import { type SourceForm, sourcePage, sourcesPage, TEXTS } from "./pages.ts";

const { call, previewCall } = callsOf(SOURCE_OPERATIONS);

const Action = Type.Object({ key: Type.String(), do: Type.Enum(["check", "remove"]) });
const querystring = Type.Object({
  name: Type.Optional(Type.String()),
  type: Type.Enum(SOURCE_TYPES, { default: "urls" }),
});

export const sourcePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { settings, sources } = options;
  const allowance = () => allowanceOf(settings.entries("allowInBrowser"));
  const collections = () => options.collectionList.own().map(({ name }) => name);
  const sendForm = (reply: FastifyReply, form: Pick<SourceForm, "type" | "isNew" | "values" | "refusal">) => {
    const page = { ...form, collections: collections(), allowance: allowance(), formToken: reply.request.formToken };
    return sendPage(reply, (language) => sourcePage(page, language));
  };

  app.get(
    "/sources",
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "import", position: 30, related: ["/source"] } }),
    async (request, reply) => {
      const listed = settings.entries("sources").map((entry) => ({
        ...entry,
        owner: shownOwner(entry.owner, options.owner),
        status: sources.statusOf(entry.key),
      }));
      const page = { sources: listed, allowance: allowance(), formToken: request.formToken };
      return sendPage(reply, (language) => sourcesPage(page, language));
    },
  );

  app.post("/sources", formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name, do: action } = request.body;
    await call(options, request, `source-${action}`, { name });
    return reply.redirect("/sources", 303);
  });

  app.post(`/sources${REVIEW}`, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name } = request.body;
    const effects = await previewCall(options, request, "source-remove", { name });
    return sendReview(reply, { effects, question: "remove", subject: name, back: "/sources" });
  });

  app.get("/source", pageRoute(ADMINISTRATION, { querystring }), async (request, reply) => {
    const { name, type } = request.query;
    if (name === undefined) return sendForm(reply, { type, isNew: true, values: {} });
    const { value, owner } = knownEntry(settings, "sources", name);
    if (owner !== "user") return reply.redirect("/sources", 303);
    return sendForm(reply, { type: typeOf(value), isNew: false, values: valuesOf(value, allowance()) });
  });

  app.post("/source", formRoute(ADMINISTRATION, { querystring, body: TypedFields }), async (request, reply) => {
    const { body: values, query } = request;
    const isNew = "new" in values;
    if (!isNew)
      keepOthersChanges(values, valuesOf(knownEntry(settings, "sources", values["name"] ?? "").value, allowance()));
    const refusal = await refusalOf(request, () => {
      const source = sourceOf(query.type, values);
      (isNew ? checkNewEntry : knownEntry)(settings, "sources", source.name);
      return call(options, request, "source-add", source);
    });
    if (refusal === undefined) return reply.redirect("/sources", 303);
    return sendForm(reply.code(400), { type: query.type, isNew, values, refusal });
  });
});
