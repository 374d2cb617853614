/** `/_watches` lists the watches and checks or removes one. `/_watches/edit` creates or edits one. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { authorOf } from "../../../archive/caller.ts";
import { ADMINISTRATION } from "../../requests/declarations.ts";
import { checkNewEntry, knownEntry, refusalOf, TypedFields } from "../../requests/entry-forms.ts";
import { withoutIdleLimit } from "../../requests/idle-limit.ts";
import { formRoute, pageRoute } from "../../requests/page-routes.ts";
import { requestSignal } from "../../requests/request-signal.ts";
import { sendPage } from "../../responses/send-page.ts";
import { shownOwner } from "../../ui/entries.ts";
import { withoutUndefined } from "../../ui/typed-values.ts";
import type { FeatureOptions } from "../options.ts";
import { valuesOf, watchOf } from "./forms.ts";
import { type WatchForm, watchesPage, watchFormPage } from "./pages.ts";
import { WATCH_FORM_PATH, WATCHES_PATH } from "./paths.ts";
import { TEXTS } from "./watch-items.ts";

const Action = Type.Object({ key: Type.String(), do: Type.Enum(["check", "remove"]) });
/** The name of a watch, or what a new one begins with. */
const querystring = Type.Object({
  name: Type.Optional(Type.String()),
  kind: Type.Optional(Type.Enum(["page", "search"])),
  url: Type.Optional(Type.String()),
  q: Type.Optional(Type.String()),
  collection: Type.Optional(Type.Array(Type.String(), { maxItems: 64 })),
});

export const watchPageRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { settings, staffWatches, changes, access, callerOf } = options;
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
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "monitoring", related: [WATCH_FORM_PATH] } }),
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

  app.post(WATCHES_PATH, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: name } = knownEntry(settings, "watches", request.body.key);
    const author = authorOf(callerOf(request));
    if (request.body.do === "check")
      await withoutIdleLimit(request, () => staffWatches.check(name, requestSignal(request)));
    else {
      await settings.remove("watches", name, author);
      await changes.record(author, { action: "remove-watch", subject: name });
    }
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
    const author = authorOf(callerOf(request));
    const refusal = await refusalOf(request, async () => {
      const watch = watchOf(values);
      if (isNew) checkNewEntry(settings, "watches", watch.name);
      else knownEntry(settings, "watches", watch.name);
      await staffWatches.save(watch, author);
      await changes.record(author, { action: "save-watch", subject: `${watch.name}: ${watch.url ?? watch.query}` });
    });
    if (refusal === undefined) return reply.redirect(WATCHES_PATH, 303);
    return sendForm(reply.code(400), { kind: "query" in values ? "search" : "page", isNew, values, refusal });
  });
};
