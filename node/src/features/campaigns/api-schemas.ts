/** What the routes of the HTTP API about campaigns have in common. */
import Type from "typebox";
import { CampaignStatusSchema } from "../../protocol/campaign-status.ts";
import { strictBody } from "../../web/requests/strict-body.ts";
import { ProblemReplies } from "../../web/responses/schemas.ts";

export const CAMPAIGNS_API = "/api/v1/campaigns";
export const security = [{ token: [] }];

export const OF_CAMPAIGN = {
  security,
  params: Type.Object({ name: Type.String({ maxLength: 63, description: "Name of the campaign in this archive" }) }),
};
export const STATUS_REPLIES = { response: { 200: CampaignStatusSchema, ...ProblemReplies } };

/** The standard validation would turn `null`, which removes a setting, into 0. */
export const withBody = { validatorCompiler: strictBody };
