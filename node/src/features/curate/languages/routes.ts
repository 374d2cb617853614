/** `/_languages`: downloads, uploads and removes the catalogs of added languages. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { SettingsError } from "../../../archive/errors.ts";
import { LANGUAGE_TAG } from "../../../contract/settings/appearance.ts";
import { CATALOG_LIMITS } from "../../../contract/settings/translations.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { sendReview } from "../change-previews/send-review.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TRANSLATION_OPERATIONS } from "./operations.ts";
import { PATHS, TEXTS, type TranslationsPage, translationsPage } from "./pages.ts";

const { call, previewCall } = callsOf(TRANSLATION_OPERATIONS);

const Tag = Type.String(LANGUAGE_TAG);
const Query = Type.Object({ saved: Type.Optional(Type.String()) });
const Download = Type.Object({ tag: Tag, readers: Type.Optional(Type.String()) });
const Upload = Type.Object({ language: Tag, catalog: Type.Unknown() });
const Removal = Type.Object({ key: Tag });

export const translationRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const show = async (reply: FastifyReply, result: Pick<TranslationsPage, "isSaved" | "refused">) => {
    const listed = await call(options, reply.request, "translation-list", {});
    const translations = listed.map((one) => ({ ...one, owner: shownOwner(one.owner, options.owner) }));
    const page = { ...result, translations, formToken: reply.request.formToken };
    return sendPage(reply, (language) => translationsPage(page, language));
  };

  addMultipartForms(app);

  const page = pageRoute(
    { ...ADMINISTRATION, card: { texts: TEXTS, section: "settings", position: 20 } },
    { querystring: Query },
  );
  app.get(PATHS.list, page, ({ query }, reply) => show(reply, { isSaved: query.saved !== undefined }));

  app.get(PATHS.catalog, pageRoute(ADMINISTRATION, { querystring: Download }), async (request, reply) => {
    const { tag, readers } = request.query;
    const { catalog } = await call(options, request, "translation-export", {
      language: tag,
      readers: readers !== undefined,
    });
    reply.header("content-disposition", `attachment; filename="${tag}.arb"`);
    return reply.type("application/octet-stream").send(Buffer.from(catalog));
  });

  const upload = formRoute({ ...ADMINISTRATION, isCheckedFirst: true }, { body: Upload });
  app.post(PATHS.list, { ...upload, bodyLimit: 4 * CATALOG_LIMITS.bytes }, async (request, reply) => {
    const { language, catalog: file } = request.body;
    const refuse = (reason: string) => show(reply.code(400), { refused: { language, reason } });
    const catalog = file instanceof Blob ? await file.text() : "";
    if (catalog === "") return refuse("the file is empty");
    try {
      await call(options, request, "translation-set", { language, catalog });
    } catch (error) {
      if (request.formToken === "" || !(error instanceof SettingsError)) throw error;
      return refuse(reasonOf(error));
    }
    return reply.redirect(`${PATHS.list}?saved`, 303);
  });

  app.post(PATHS.remove + REVIEW, formRoute(ADMINISTRATION, { body: Removal }), async (request, reply) => {
    const { key: language } = request.body;
    const effects = await previewCall(options, request, "translation-remove", { language });
    return sendReview(reply, { effects, question: "remove", subject: language, back: PATHS.list });
  });

  app.post(PATHS.remove, formRoute(ADMINISTRATION, { body: Removal }), async (request, reply) => {
    await call(options, request, "translation-remove", { language: request.body.key });
    return reply.redirect(PATHS.list, 303);
  });
});

function reasonOf(error: SettingsError): string {
  return error.code === "INVALID" ? error.details.problem : error.message;
}
