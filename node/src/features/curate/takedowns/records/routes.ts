/** `/_takedown`: the record of one takedown, for staff. */

import Type from "typebox";
import { TakedownId } from "../../../../model/takedowns/takedown-record.ts";
import { adminIn } from "../../../../web/requests/declarations.ts";
import { pageRoute } from "../../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { withdrawnPagesPath } from "../pages/pages.ts";
import { TAKEDOWN_RECORD_OPERATIONS } from "./operations.ts";
import { RECORD_PATH, recordPage } from "./pages.ts";

const { call } = callsOf(TAKEDOWN_RECORD_OPERATIONS);

const Query = Type.Object({ collection: CollectionName, id: TakedownId });

export const takedownRecordRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(RECORD_PATH, pageRoute(adminIn("query.collection"), { querystring: Query }), async (request, reply) => {
    const { collection, id } = request.query;
    const record = await call(options, request, "takedown-record", { collection, id });
    const page = { record, nodeId: options.nodeId(), back: withdrawnPagesPath(collection) };
    return sendPage(reply, (language) => recordPage(page, language));
  });
});
