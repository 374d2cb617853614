/** `/collection/delete`: deletes a collection of users, after a confirmation. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { sendOutcome } from "../change-previews/send-review.ts";
import { TRASH_PATH } from "../trash/pages.ts";
import { deletedPage, deletionPage } from "./delete-page.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COLLECTION_OPERATIONS, deletionObstacle } from "./operations.ts";
import { DELETION_PATH } from "./pages.ts";

const { call, previewCall } = callsOf(COLLECTION_OPERATIONS);

const Query = Type.Object({ name: CollectionName });
const Form = Type.Object({
  name: CollectionName,
  confirm: Type.String({ default: "", maxLength: 200 }),
  trash: Type.Optional(Type.String()),
});

export const collectionDeletionRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf, services } = options;
  const { collectionList } = services;

  const send = async (reply: FastifyReply, name: string, typed?: string, isTrash = true): Promise<FastifyReply> => {
    const { formToken } = reply.request;
    const obstacle = deletionObstacle(collectionList, name);
    const effects =
      obstacle === undefined
        ? await previewCall(options, reply.request, "collection-remove", { name, erase: !isTrash })
        : undefined;
    const page = { name, effects, obstacle, typed, isTrash, formToken };
    return sendPage(reply, (language) => deletionPage(page, language));
  };

  app.get(DELETION_PATH, pageRoute(ADMINISTRATION, { querystring: Query }), async (request, reply) => {
    const { name } = request.query;
    const { is } = collectionList.lifecycleOf(name);
    if (is === "trashed") return reply.redirect(TRASH_PATH, 303);
    if (is === "erased") return sendPage(reply, (language) => deletedPage(name, language));
    return send(reply, access.manageable(callerOf(request), name).name);
  });

  app.post(DELETION_PATH, formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    const { name, confirm } = request.body;
    const trash = request.body.trash !== "false";
    if (!collectionList.isTrashedOrErased(name)) {
      access.manageable(callerOf(request), name);
      if (deletionObstacle(collectionList, name) !== undefined || confirm.trim() !== name)
        return send(reply.code(400), name, confirm, trash);
      await call(options, request, "collection-remove", { name, erase: !trash });
    }
    return sendOutcome(reply, `${DELETION_PATH}?name=${name}`);
  });
});
