/** `/connected`: the first steps with a new peer, which are a joint search and mirrors of its collections. */

import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { onPrimary } from "../../member-routes.ts";
import { offersOf, offersView } from "../mirrors/offer-routes.ts";
import { connectedPage } from "./connected-page.ts";
import type { FeatureNeeds } from "./needs.ts";

const Id = Type.Object({ id: Type.String({ maxLength: 1_000 }) });

export const connectedRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { federation, invitations } = options;

  app.get("/connected", pageRoute(ADMINISTRATION, { querystring: Id }), async (request, reply) => {
    const { id } = request.query;
    const isTrusted = federation.peers.list().some((row) => row.node_id === id && row.admission === "approved");
    if (!isTrusted) return reply.redirect("/peers", 303);
    const offers = await offersOf(options, id);
    const page = { ...offersView(request, options), ...offers, isAlive: invitations.isConnected(id) };
    return sendPage(reply, (language) => connectedPage(page, language));
  });
});
