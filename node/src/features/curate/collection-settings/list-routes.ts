/** `/_collections`: the collections that a member of staff can read, with links to what they may do there. */
import type { FastifyPluginAsync } from "fastify";
import { hasRole } from "../../../archive/caller.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownCollections } from "../../read/collection-pages/home-routes.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { collectionListPage } from "./list-page.ts";
import { COLLECTION_SETTINGS_PATH, TEXTS } from "./pages.ts";

export const collectionListRoutes: FastifyPluginAsync<ConsoleRoutesOptions> = async (app, options) => {
  const { access, callerOf } = options;
  const related = [COLLECTION_SETTINGS_PATH, "/withdraw", "/withdraw-page"];
  const card = { texts: TEXTS, section: "collections", position: 10, related } as const;
  const route = pageRoute({ role: "contributor", in: "any-collection", runsOn: "any", card });
  app.get("/_collections", route, async (request, reply) => {
    const caller = callerOf(request);
    const collections = (await shownCollections(options, caller)).map((collection) => ({
      ...collection,
      isWritable: access.isWritable(caller, collection.name),
      isOverseeable: access.isOverseeable(caller, collection.name),
    }));
    const canCreate = hasRole(caller, "administrator");
    return sendPage(reply, (language) => collectionListPage({ collections, canCreate }, language));
  });
};
