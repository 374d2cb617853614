/** `/other-archives`: administrators add, test, suspend and remove archives that speak Memento or CDX. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { refusalOf } from "../peers/refusals.ts";
import type { FeatureNeeds } from "./needs.ts";
import { OTHER_ARCHIVE_OPERATIONS } from "./operations.ts";
import { type OtherArchivesPage, otherArchivesPage, PATHS, TEXTS } from "./pages.ts";

const { call, previewCall } = callsOf(OTHER_ARCHIVE_OPERATIONS);

const Text = Type.String({ maxLength: 4096 });
const Optional = Type.Optional(Text);
const Added = Type.Object({
  url: Text,
  protocol: Optional,
  name: Optional,
  replayUrl: Optional,
  requestsPerMinute: Optional,
});
const Action = Type.Object({ key: Text, do: Type.Enum(["add", "check", "suspend", "resume", "remove"]) });

export const otherArchivePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { federation, otherArchives } = options;

  const show = (reply: FastifyReply, view: Pick<OtherArchivesPage, "typed" | "refusal" | "checked"> = {}) => {
    const rows = federation.otherArchives.list(otherArchives);
    const page = {
      rows: rows.map((row) => ({ ...row, owner: shownOwner(row.owner, options.owner) })),
      mayAdd: federation.settings.allowsUserEntries,
      formToken: reply.request.formToken,
      ...view,
    };
    return sendPage(reply, (language) => otherArchivesPage(page, language));
  };

  const apply = async (reply: FastifyReply, change: () => Promise<unknown>, typed?: OtherArchivesPage["typed"]) => {
    const refusal = await refusalOf(change);
    return refusal === undefined ? reply.redirect(PATHS.list, 303) : show(reply.code(400), { typed, refusal });
  };

  app.get(
    PATHS.list,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "partners", position: 40, rank: "advanced" } }),
    (_request, reply) => show(reply),
  );

  app.post(PATHS.list, formRoute(ADMINISTRATION, { body: Added }), (request, reply) => {
    const { url, ...fields } = request.body;
    return apply(reply, () => call(options, request, "other-archive-add", { url, fields }), request.body);
  });

  app.post(`${PATHS.action}${REVIEW}`, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: id } = request.body;
    const effects = await previewCall(options, request, "other-archive-remove", { id });
    return sendReview(reply, { effects, question: "remove", subject: id, back: PATHS.list });
  });

  app.post(PATHS.action, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key: id, do: action } = request.body;
    if (action === "add")
      return apply(reply, () => call(options, request, "other-archive-add", { url: id, fields: {} }));
    if (action === "remove") return apply(reply, () => call(options, request, "other-archive-remove", { id }));
    if (action !== "check") {
      const fields = { suspend: action === "suspend" ? "true" : "" };
      return apply(reply, () => call(options, request, "other-archive-set", { id, fields }));
    }
    let checked: OtherArchivesPage["checked"];
    const refusal = await refusalOf(async () => {
      checked = await call(options, request, "other-archive-check", { id });
    });
    return show(reply.code(refusal === undefined ? 200 : 400), { checked, refusal });
  });
});
