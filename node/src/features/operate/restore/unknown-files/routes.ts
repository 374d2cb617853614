/** `/unknown-files`: imports the files that a restore has found in the bucket, but not in the journal. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { CodedError } from "../../../../contract/coded-error.ts";
import { ADMINISTRATION } from "../../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { DEFAULT_TARGET, UNKNOWN_FILE_OPERATIONS } from "./operations.ts";
import { DISMISS_PATH, UNKNOWN_FILES_PATH, type UnknownFilesPage, unknownFilesPage } from "./pages.ts";

const { call } = callsOf(UNKNOWN_FILE_OPERATIONS);

const Form = Type.Object({ collection: Type.String({ maxLength: 200 }) });

export const unknownFileRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const show = async (reply: FastifyReply, view: Partial<UnknownFilesPage>) => {
    const files = await call(options, reply.request, "unknown-files", {});
    const page = { files, formToken: reply.request.formToken, collection: DEFAULT_TARGET, ...view };
    return sendPage(reply, (language) => unknownFilesPage(page, language));
  };

  app.get(UNKNOWN_FILES_PATH, pageRoute(ADMINISTRATION), (_request, reply) => show(reply, {}));

  app.post(UNKNOWN_FILES_PATH, formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    const collection = request.body.collection.trim();
    try {
      return await show(reply, await call(options, request, "unknown-files-import", { collection }));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      return show(reply.code(400), { collection, refusal: error.message });
    }
  });

  app.post(DISMISS_PATH, formRoute(ADMINISTRATION, { body: Type.Object({}) }), async (request, reply) => {
    await call(options, request, "unknown-files-dismiss", {});
    return reply.redirect(UNKNOWN_FILES_PATH, 303);
  });
});
