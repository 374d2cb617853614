/** `/connected`: the first steps with a new peer, which are a joint search and mirrors of its collections. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { FeatureOptions } from "../../options.ts";
import { offersOf, offersView } from "../mirrors/offer-routes.ts";
import { connectedPage } from "./connected-page.ts";

const Id = Type.Object({ id: Type.String({ maxLength: 1_000 }) });

export const connectedRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { federation, invitations } = options;

  app.get("/connected", pageRoute(ADMINISTRATION, { querystring: Id }), async (request, reply) => {
    const { id } = request.query;
    const isTrusted = federation.peers.list().some((row) => row.node_id === id && row.admission === "approved");
    if (!isTrusted) return reply.redirect("/peers", 303);
    const offers = await offersOf(options, id);
    const page = { ...offersView(request, options), ...offers, isAlive: invitations.isConnected(id) };
    return sendPage(reply, (language) => connectedPage(page, language));
  });
};
