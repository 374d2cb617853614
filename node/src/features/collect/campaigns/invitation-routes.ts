/** `/campaigns/invitation`: administrators review the campaign of a peer, and accept it with their own limits. */

import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import { AcceptanceSchema } from "../../../model/crawls/campaign-requests.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { TypedFields } from "../../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import { campaignPath } from "../../../web/ui/paths.ts";
import { filled } from "../../../web/ui/typed-values.ts";
import { callsOf, openDownload } from "../../calls.ts";
import type { Routes } from "../../member-routes.ts";
import { CampaignError } from "./errors.ts";
import type { FeatureNeeds } from "./needs.ts";
import { invitationPage } from "./new-forms.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { firstSeeds, formOf, reasonOf, sendSeeds } from "./shown.ts";
import { checked, ownTermValues, typedOwnTerms } from "./typed-fields.ts";

const { call } = callsOf(CAMPAIGN_OPERATIONS);

const PATH = "/campaigns/invitation";
const Offered = Type.Object({ peer: NodeIdSchema, campaign: Type.String(NAME) });

export const campaignInvitationRoutes: Routes<FeatureNeeds> = async (app, options) => {
  const { campaigns } = options;

  const show = async (reply: FastifyReply, query: Static<typeof Offered>, values: FormValues, refusal?: string) => {
    const signal = requestSignal(reply.request);
    const { offers, unanswered, names } = await campaigns.offers(signal, query.peer);
    if (unanswered.length > 0) throw new CampaignError("CAMPAIGN_UNAVAILABLE", { reason: "its owner did not respond" });
    const offer = offers.find(({ campaign }) => campaign === query.campaign);
    if (offer === undefined) throw new CampaignError("CAMPAIGN_NOT_OFFERED", { name: query.campaign });
    if (offer.local !== undefined) return reply.redirect(campaignPath(offer.local), 303);
    const seeds = await firstSeeds(campaigns.service.offeredSeeds(offer, signal));
    const self = options.nodeId();
    const page = { ...(await formOf(options, reply.request)), offer, self, names, seeds, values, refusal };
    return sendPage(reply, (language) => invitationPage(page, language));
  };

  app.get(PATH, pageRoute(ADMINISTRATION, { querystring: Offered }), ({ query }, reply) =>
    show(reply, query, ownTermValues({})),
  );

  app.get(`${PATH}.txt`, pageRoute(ADMINISTRATION, { querystring: Offered }), async (request, reply) => {
    const asked = { ...request.query };
    return sendSeeds(reply, await openDownload(options, request, CAMPAIGN_OPERATIONS["campaign-offered-seeds"], asked));
  });

  app.post(PATH, formRoute(ADMINISTRATION, { querystring: Offered, body: TypedFields }), async (request, reply) => {
    const { body, query } = request;
    try {
      const named = { name: filled(body["name"]), collection: filled(body["collection"]), digest: body["digest"] };
      const acceptance = checked(AcceptanceSchema, { ...typedOwnTerms(body), ...named });
      const { peer, campaign } = query;
      const name = await call(options, request, "campaign-accept", { peer, campaign, acceptance });
      return await reply.redirect(campaignPath(name), 303);
    } catch (error) {
      return show(reply.code(400), query, body, reasonOf(error, request));
    }
  });
};
