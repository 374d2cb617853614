/** `/relay`: switches relaying on and off, and limits its bandwidth. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { refusalOf } from "../peers/refusals.ts";
import type { FeatureNeeds } from "./needs.ts";
import { RELAY_OPERATIONS } from "./operations.ts";
import { type RelayPage, relayPage, relayValues, TEXTS } from "./pages.ts";

const { call } = callsOf(RELAY_OPERATIONS);

const Form = Type.Object({
  enabled: Type.Optional(Type.String()),
  bandwidth: Type.Optional(Type.String({ maxLength: 64 })),
});

export const relayPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const show = (reply: FastifyReply, refused?: RelayPage["refused"]) => {
    const state = options.federation.relay.state();
    const page = {
      state: { ...state, owner: shownOwner(state.owner, options.owner) },
      peers: options.relayedPeers(),
      formToken: reply.request.formToken,
      refused,
    };
    return sendPage(reply, (language) => relayPage(page, language));
  };

  app.get(
    "/relay",
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "partners", position: 80, rank: "advanced" } }),
    async (_request, reply) => show(reply),
  );

  app.post("/relay", formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    keepOthersChanges(request.body, relayValues(options.federation.relay.state()));
    const typed = { enabled: request.body.enabled !== undefined, bandwidth: request.body.bandwidth };
    const operation = typed.enabled ? "relay-on" : "relay-off";
    const refusal = await refusalOf(() => call(options, request, operation, { bandwidth: typed.bandwidth }));
    if (refusal !== undefined) {
      return show(reply.code(400), { typed, reason: refusal.kind === "invalid" ? "badBandwidth" : "otherOwner" });
    }
    return reply.redirect("/relay", 303);
  });
});
