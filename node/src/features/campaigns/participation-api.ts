/** The HTTP API with which administrators see the invitations of peers, and take part in their campaigns. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { AcceptanceSchema, OwnTermsSchema } from "../../contract/campaign-requests.ts";
import { NodeIdSchema } from "../../contract/documents.ts";
import { NAME } from "../../contract/settings/fields.ts";
import { CampaignStatusSchema } from "../../protocol/campaign-status.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { perform } from "../../web/requests/perform.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";
import { CAMPAIGNS_API, OF_CAMPAIGN, STATUS_REPLIES, security, withBody } from "./api-schemas.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { sendSeeds } from "./shown.ts";

const OFFER = "/api/v1/campaign-offers/:owner/:campaign";
const config = ADMINISTRATION;
const OF_OFFER = { security, params: Type.Object({ owner: NodeIdSchema, campaign: Type.String(NAME) }) };
const Approval = Type.Object({
  digest: Type.String({ maxLength: 64, description: "`pending.digest` of the campaign" }),
});

export const participationRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { campaigns } = options;

  const seeds = {
    ...OF_OFFER,
    summary: "The seeds of an offered campaign",
    response: { 200: textReply("One URL in each line", "text/plain"), ...ProblemReplies },
  };
  app.get(`${OFFER}/seeds`, { config, schema: seeds, exposeHeadRoute: false }, async (request, reply) =>
    sendSeeds(reply, request.params.campaign, campaigns.service.offeredSeeds(request.params, requestSignal(request))),
  );

  const accept = {
    ...OF_OFFER,
    summary: "Take part in an offered campaign",
    body: AcceptanceSchema,
    response: { 201: CampaignStatusSchema, ...ProblemReplies },
  };
  app.post(`${OFFER}/acceptance`, { ...withBody, config, schema: accept }, async (request, reply) => {
    const { owner: peer, campaign } = request.params;
    const name = await perform(options, request, CAMPAIGN_OPERATIONS["campaign-accept"], {
      peer,
      campaign,
      acceptance: request.body,
    });
    return reply.code(201).send(campaigns.status(name));
  });

  const approve = { ...OF_CAMPAIGN, summary: "Approve new seeds and wider terms", body: Approval, ...STATUS_REPLIES };
  app.post(`${CAMPAIGNS_API}/:name/approval`, { ...withBody, config, schema: approve }, async (request) => {
    const { name } = request.params;
    await perform(options, request, CAMPAIGN_OPERATIONS["campaign-approve"], { name, digest: request.body.digest });
    return campaigns.status(name);
  });

  const terms = {
    ...OF_CAMPAIGN,
    summary: "Replace the limits of this archive in the campaign of a peer",
    body: OwnTermsSchema,
    ...STATUS_REPLIES,
  };
  app.put(`${CAMPAIGNS_API}/:name/terms`, { ...withBody, config, schema: terms }, async (request) => {
    const { name } = request.params;
    await perform(options, request, CAMPAIGN_OPERATIONS["campaign-set-terms"], { name, terms: request.body });
    return campaigns.status(name);
  });
};
