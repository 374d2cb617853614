/** `/upload`: the page that uploads files with `tus-api.ts`. */

import Type from "typebox";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TEXTS, uploadPage } from "./pages.ts";

const RETRY_MS = [1, 2, 3, 4, 5, 6].map((failures) => backoffMs({ firstMs: 1_000, maxMs: 30_000 }, failures));
const Chosen = Type.Object({ collection: Type.Optional(CollectionName) });

export const uploadPageRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, { access, callerOf }) => {
  app.get(
    "/upload",
    pageRoute(
      {
        role: "contributor",
        in: "any-collection",
        runsOn: "any",
        card: { texts: TEXTS, section: "import", position: 10 },
      },
      { querystring: Chosen },
    ),
    async (request, reply) => {
      const collections = access.allWritable(callerOf(request)).map(({ name }) => name);
      const page = { collections, chosen: request.query.collection, formToken: request.formToken, retryMs: RETRY_MS };
      return sendPage(reply, (language) => uploadPage(page, language));
    },
  );
};
