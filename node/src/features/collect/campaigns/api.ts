/** The routes of campaigns and their offers whose requests or responses differ from those of their operations. */

import Type, { type TSchema } from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { CAMPAIGN_LIMITS } from "../../../contract/settings/campaign.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import {
  AcceptanceSchema,
  CommandSchema,
  CreationSchema,
  OptionsSchema,
  OwnTermsSchema,
  SEED_LIST_BYTES,
  SeedChangeSchema,
  SiteQuerySchema,
} from "../../../model/crawls/campaign-requests.ts";
import { CampaignStatusSchema } from "../../../protocol/campaign-status.ts";
import { ADMINISTRATION, type RouteDeclaration } from "../../../web/requests/declarations.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { textReply } from "../../../web/responses/schemas.ts";
import { callsOf, openDownload, tokenRoute } from "../../calls.ts";
import { onPrimary, type Routes } from "../../member-routes.ts";
import { CRAWLING } from "../crawls/options.ts";
import type { SeedChange } from "./campaign-service.ts";
import type { FeatureNeeds } from "./needs.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { visibleCampaign } from "./permissions.ts";
import { sendSeeds, sendSitesCsv } from "./shown.ts";

const { call, describedAs } = callsOf(CAMPAIGN_OPERATIONS);

const PATH = "/api/v1/campaigns";
const ONE = `${PATH}/:name`;
const OFFER = "/api/v1/campaign-offers/:owner/:campaign";
/** The role is checked before the body is read into memory. */
const SENDING_SEEDS = { ...CRAWLING, isCheckedFirst: true };
/** The standard validation would turn `null`, which removes a setting, into 0. */
const STRICT = { validatorCompiler: strictBody };
const WITH_SEEDS = { ...STRICT, bodyLimit: SEED_LIST_BYTES };
const DOWNLOAD = { exposeHeadRoute: false };

const params = Type.Object({
  name: Type.String({ maxLength: 63, description: "Name of the campaign in this archive" }),
});
const OfOffer = Type.Object({ owner: NodeIdSchema, campaign: Type.String(NAME) });
const Approval = Type.Object({
  digest: Type.String({ maxLength: 64, description: "`pending.digest` of the campaign" }),
});
const SEED_LINES = { 200: textReply("One URL in each line", "text/plain") };

const seeds = Type.Array(Type.String(), {
  minItems: 1,
  maxItems: CAMPAIGN_LIMITS.seeds,
  description: "URLs or hosts.",
});
const Seeds = Type.Object({ seeds }, { additionalProperties: false });
const NewCampaign = Type.Object({ seeds, ...CreationSchema.properties }, { additionalProperties: false });
const CsvQuery = Type.Omit(SiteQuerySchema, ["after", "limit"], { additionalProperties: false });
const SeedsQuery = Type.Object({
  pending: Type.Boolean({ default: false, description: "Only those that wait for this archive's approval." }),
});

const asReply = <T extends SeedChange>(change: T) => ({ ...change, skippedExamples: [...change.skippedExamples] });

/** A change that responds with the status of the campaign. */
function changeRoute<Body extends TSchema>(
  config: RouteDeclaration,
  name: keyof typeof CAMPAIGN_OPERATIONS,
  body: Body,
) {
  return {
    ...STRICT,
    ...tokenRoute(config, { ...describedAs(name), params, body, response: { 200: CampaignStatusSchema } }),
  };
}

export const campaignApiRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  await app.register(readingRoutes, options);
  await app.register(ownerRoutes, options);
  await app.register(participationRoutes, options);
});

const readingRoutes: Routes<FeatureNeeds> = async (app, options) => {
  const { campaigns, callerOf } = options;

  const response = { 200: CAMPAIGN_OPERATIONS["campaign-sites"].output };
  const sites = { ...describedAs("campaign-sites"), params, querystring: SiteQuerySchema, response };
  app.get(`${ONE}/sites`, tokenRoute(CRAWLING, sites), (request) =>
    call(options, request, "campaign-sites", { name: request.params.name, query: { ...request.query } }),
  );

  const lines = { 200: textReply("One line for each site", "text/csv") };
  const csv = { summary: "The sites of a campaign as CSV", params, querystring: CsvQuery, response: lines };
  app.get(`${ONE}/sites.csv`, { ...DOWNLOAD, ...tokenRoute(CRAWLING, csv) }, async (request, reply) =>
    sendSitesCsv(reply, campaigns, visibleCampaign(options, request.params.name, callerOf(request)), request.query),
  );

  const text = { summary: "The seeds of a campaign", params, querystring: SeedsQuery, response: SEED_LINES };
  app.get(`${ONE}/seeds`, { ...DOWNLOAD, ...tokenRoute(CRAWLING, text) }, async (request, reply) => {
    const asked = { name: request.params.name, isPending: request.query.pending };
    return sendSeeds(reply, await openDownload(options, request, CAMPAIGN_OPERATIONS["campaign-seeds"], asked));
  });
};

const ownerRoutes: Routes<FeatureNeeds> = async (app, options) => {
  const { campaigns, callerOf } = options;

  const create = tokenRoute(SENDING_SEEDS, {
    ...describedAs("campaign-create"),
    description:
      "The body has at most 32 MiB. `collection` defaults to the first that the caller may write to, and `networks` " +
      "to `public`. Only administrators can invite peers and allow other networks.",
    body: NewCampaign,
    response: { 201: Type.Object({ name: Type.String(), ...SeedChangeSchema.properties }) },
  });
  app.post(PATH, { ...WITH_SEEDS, ...create }, async (request, reply) => {
    const { seeds, ...creation } = request.body;
    const created = await call(options, request, "campaign-create", { creation, seeds });
    return reply.code(201).header("location", `${PATH}/${created.name}`).send(asReply(created));
  });

  app.patch(ONE, changeRoute(CRAWLING, "campaign-set", OptionsSchema), async (request) => {
    await call(options, request, "campaign-set", { name: request.params.name, options: request.body });
    return campaigns.status(request.params.name);
  });

  const remove = tokenRoute(CRAWLING, {
    summary: "Delete a campaign of this archive, or leave that of a peer",
    description: "The captures stay in the archive.",
    params,
    response: { 204: Type.Null({ description: "It is gone" }) },
  });
  app.delete(ONE, remove, async (request, reply) => {
    const { name } = request.params;
    const { role } = visibleCampaign(options, name, callerOf(request));
    await call(options, request, role === "owner" ? "campaign-delete" : "campaign-leave", { name });
    return reply.code(204).send(null);
  });

  for (const [path, operation] of [
    ["seeds", "campaign-add-seeds"],
    ["seeds/removal", "campaign-remove-seeds"],
  ] as const) {
    const schema = { ...describedAs(operation), params, body: Seeds, response: { 200: SeedChangeSchema } };
    app.post(`${ONE}/${path}`, { ...WITH_SEEDS, ...tokenRoute(SENDING_SEEDS, schema) }, async (request) =>
      asReply(await call(options, request, operation, { name: request.params.name, seeds: request.body.seeds })),
    );
  }

  app.post(`${ONE}/commands`, changeRoute(CRAWLING, "campaign-change", CommandSchema), async (request) => {
    await call(options, request, "campaign-change", { name: request.params.name, command: request.body });
    return campaigns.status(request.params.name);
  });
};

/** Administrators see the invitations of peers, and take part in their campaigns. */
const participationRoutes: Routes<FeatureNeeds> = async (app, options) => {
  const { campaigns } = options;

  const text = { summary: "The seeds of an offered campaign", params: OfOffer, response: SEED_LINES };
  app.get(`${OFFER}/seeds`, { ...DOWNLOAD, ...tokenRoute(ADMINISTRATION, text) }, async (request, reply) => {
    const asked = { peer: request.params.owner, campaign: request.params.campaign };
    return sendSeeds(reply, await openDownload(options, request, CAMPAIGN_OPERATIONS["campaign-offered-seeds"], asked));
  });

  const response = { 201: CampaignStatusSchema };
  const accept = { ...describedAs("campaign-accept"), params: OfOffer, body: AcceptanceSchema, response };
  app.post(`${OFFER}/acceptance`, { ...STRICT, ...tokenRoute(ADMINISTRATION, accept) }, async (request, reply) => {
    const { owner: peer, campaign } = request.params;
    const name = await call(options, request, "campaign-accept", { peer, campaign, acceptance: request.body });
    return reply.code(201).send(campaigns.status(name));
  });

  app.post(`${ONE}/approval`, changeRoute(ADMINISTRATION, "campaign-approve", Approval), async (request) => {
    await call(options, request, "campaign-approve", { name: request.params.name, digest: request.body.digest });
    return campaigns.status(request.params.name);
  });

  app.put(`${ONE}/terms`, changeRoute(ADMINISTRATION, "campaign-set-terms", OwnTermsSchema), async (request) => {
    await call(options, request, "campaign-set-terms", { name: request.params.name, terms: request.body });
    return campaigns.status(request.params.name);
  });
};
