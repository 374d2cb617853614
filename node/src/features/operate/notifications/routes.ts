/** `/notifications` lists the destinations and tests or removes one. `/notification` creates or edits one. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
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
import { DESTINATION_TYPES, destinationOf, valuesOf } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { NOTIFICATION_OPERATIONS } from "./operations.ts";
import { destinationPage, type NotificationsPage, notificationsPage, TEXTS } from "./pages.ts";

const { call, previewCall } = callsOf(NOTIFICATION_OPERATIONS);

const Action = Type.Object({ key: Type.String(), do: Type.Enum(["test", "remove"]) });
const querystring = Type.Object({
  name: Type.Optional(Type.String()),
  type: Type.Enum(DESTINATION_TYPES, { default: "webhook" }),
});

export const notificationPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { settings, notifications } = options;
  const sendList = (reply: FastifyReply, test?: NotificationsPage["test"]) => {
    const destinations = settings.entries("notifications").map((entry) => ({
      ...entry,
      owner: shownOwner(entry.owner, options.owner),
      ...notifications.statusOf(entry.key),
    }));
    const page = { destinations, formToken: reply.request.formToken, test };
    return sendPage(reply, (language) => notificationsPage(page, language));
  };

  app.get(
    "/notifications",
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: TEXTS, section: "monitoring", position: 30, related: ["/notification"] },
    }),
    async (_request, reply) => sendList(reply),
  );

  app.post(`/notifications${REVIEW}`, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name } = request.body;
    const effects = await previewCall(options, request, "notification-remove", { name });
    return sendReview(reply, { effects, question: "remove", subject: name, back: "/notifications" });
  });

  app.post("/notifications", formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name, do: action } = request.body;
    if (action === "test") return sendList(reply, await call(options, request, "notification-test", { name }));
    await call(options, request, "notification-remove", { name });
    return reply.redirect("/notifications", 303);
  });

  app.get("/notification", pageRoute(ADMINISTRATION, { querystring }), async (request, reply) => {
    const { query, formToken } = request;
    const entry = query.name === undefined ? undefined : knownEntry(settings, "notifications", query.name);
    if (entry === undefined)
      return sendPage(reply, (language) =>
        destinationPage({ type: query.type, isNew: true, values: {}, formToken }, language),
      );
    if (entry.owner !== "user") return reply.redirect("/notifications", 303);
    const type = entry.value.email === undefined ? "webhook" : "email";
    const values = valuesOf(entry.value);
    return sendPage(reply, (language) => destinationPage({ type, isNew: false, values, formToken }, language));
  });

  app.post("/notification", formRoute(ADMINISTRATION, { querystring, body: TypedFields }), async (request, reply) => {
    const { body: values, query, formToken } = request;
    const isNew = "new" in values;
    if (!isNew) keepOthersChanges(values, valuesOf(knownEntry(settings, "notifications", values["name"] ?? "").value));
    const refusal = await refusalOf(request, () => {
      const destination = destinationOf(query.type, values);
      (isNew ? checkNewEntry : knownEntry)(settings, "notifications", destination.name);
      return call(options, request, "notification-save", destination);
    });
    if (refusal === undefined) return reply.redirect("/notifications", 303);
    const form = { type: query.type, isNew, values, formToken, refusal };
    return sendPage(reply.code(400), (language) => destinationPage(form, language));
  });
});
