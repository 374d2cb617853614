/** `/_watches` lists the watches and checks or removes one. `/_watches/edit` creates or edits one. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { checkNewEntry, knownEntry, refusalOf, TypedFields } from "../../../web/requests/entry-forms.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { withoutUndefined } from "../../../web/ui/typed-values.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { valuesOf, watchOf } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { WATCH_OPERATIONS } from "./operations.ts";
import { type WatchForm, watchesPage, watchFormPage } from "./pages.ts";
import { WATCH_FORM_PATH, WATCHES_PATH } from "./paths.ts";
import { TEXTS } from "./watch-items.ts";

const { call, previewCall } = callsOf(WATCH_OPERATIONS);

const Action = Type.Object({ key: Type.String(), do: Type.Enum(["check", "remove"]) });
/** The name of a watch, or what a new one begins with. */
const querystring = Type.Object({
  name: Type.Optional(Type.String()),
  kind: Type.Optional(Type.Enum(["page", "search"])),
  url: Type.Optional(Type.String()),
  q: Type.Optional(Type.String()),
  collection: Type.Optional(Type.Array(Type.String(), { maxItems: 64 })),
});

export const watchPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { settings, staffWatches, access, callerOf } = options;
  const sendForm = (reply: FastifyReply, form: Omit<WatchForm, "choices" | "formToken">) => {
    const choices = {
      collections: access.allReadable(callerOf(reply.request)).map(({ name }) => name),
      destinations: settings.entries("notifications").map(({ key }) => key),
    };
    const { formToken } = reply.request;
    return sendPage(reply, (language) => watchFormPage({ ...form, choices, formToken }, language));
  };

  app.get(
    WATCHES_PATH,
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: TEXTS, section: "monitoring", position: 40, related: [WATCH_FORM_PATH] },
    }),
    async ({ formToken }, reply) => {
      const watches = settings.entries("watches").map((entry) => ({
        ...entry,
        owner: shownOwner(entry.owner, options.owner),
        ...staffWatches.statusOf(entry.value),
      }));
      const hasDestinations = settings.list("notifications").length > 0;
      return sendPage(reply, (language) => watchesPage({ watches, hasDestinations, formToken }, language));
    },
  );

  app.post(`${WATCHES_PATH}${REVIEW}`, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name } = request.body;
    const effects = await previewCall(options, request, "watch-remove", { name });
    return sendReview(reply, { effects, question: "remove", subject: name, back: WATCHES_PATH });
  });

  app.post(WATCHES_PATH, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name, do: action } = request.body;
    await call(options, request, `watch-${action}`, { name });
    return reply.redirect(WATCHES_PATH, 303);
  });

  app.get(WATCH_FORM_PATH, pageRoute(ADMINISTRATION, { querystring }), async (request, reply) => {
    const { name, url, q: query, collection: collections } = request.query;
    const entry = name === undefined ? undefined : knownEntry(settings, "watches", name);
    if (entry !== undefined && entry.owner !== "user") return reply.redirect(WATCHES_PATH, 303);
    const watch = entry?.value ?? withoutUndefined({ url, query, collections });
    const kind = request.query.kind ?? (watch.query === undefined ? "page" : "search");
    return sendForm(reply, { kind, isNew: entry === undefined, values: valuesOf(watch) });
  });

  app.post(WATCH_FORM_PATH, formRoute(ADMINISTRATION, { body: TypedFields }), async (request, reply) => {
    const { body: values } = request;
    const isNew = "new" in values;
    if (!isNew) keepOthersChanges(values, valuesOf(knownEntry(settings, "watches", values["name"] ?? "").value));
    const refusal = await refusalOf(request, () => {
      const watch = watchOf(values);
      (isNew ? checkNewEntry : knownEntry)(settings, "watches", watch.name);
      return call(options, request, "watch-save", watch);
    });
    if (refusal === undefined) return reply.redirect(WATCHES_PATH, 303);
    return sendForm(reply.code(400), { kind: "query" in values ? "search" : "page", isNew, values, refusal });
  });
});
