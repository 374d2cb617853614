/** `POST /collection/public-name`: gives a collection another name for readers. */

import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { hasFilesIn } from "./change-collection.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COLLECTION_OPERATIONS } from "./operations.ts";
import { PUBLIC_NAME_PATH } from "./pages.ts";
import { savedPath, sendSettings } from "./routes.ts";

const { call } = callsOf(COLLECTION_OPERATIONS);

const Form = Type.Object({ name: CollectionName, publicName: Type.String({ maxLength: 200 }) });

export const publicNameRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf, collectionList } = options;
  app.post(PUBLIC_NAME_PATH, formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    const { name } = access.manageable(callerOf(request), request.body.name);
    const publicName = request.body.publicName.trim();
    const hasFiles = hasFilesIn(options, requestSignal(request));
    const kind = collectionList.isDeclared(name)
      ? "declared"
      : await collectionList.publicNames.refusalOf(name, publicName || name, hasFiles);
    if (kind !== undefined) return sendSettings(reply.code(400), options, { name, error: { kind, value: publicName } });
    await call(options, request, "collection-set", { name, publicName });
    return reply.redirect(savedPath(name, "settings"), 303);
  });
});
