/** `/api/v1/campaigns`: programs create, follow and change campaigns. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import type { SeedChange } from "../../collect/campaigns/campaign-service.ts";
import {
  CommandSchema,
  CreationSchema,
  OptionsSchema,
  SEED_LIST_BYTES,
  SiteQuerySchema,
} from "../../contract/campaign-requests.ts";
import { CampaignSiteSchema } from "../../contract/campaign-view.ts";
import { CAMPAIGN_LIMITS } from "../../contract/settings/campaign.ts";
import { CampaignStatusSchema } from "../../protocol/campaign-status.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { CRAWLING } from "../crawls/options.ts";
import type { FeatureOptions } from "../options.ts";
import { CAMPAIGNS_API, OF_CAMPAIGN, STATUS_REPLIES, security, withBody } from "./api-schemas.ts";
import { visibleCampaigns } from "./listed.ts";
import { participationRoutes } from "./participation-api.ts";
import { authorizeChange, authorizedCreation, authorizeOptions, visibleCampaign } from "./permissions.ts";
import { sendSeeds, sendSitesCsv } from "./shown.ts";

const ONE = `${CAMPAIGNS_API}/:name`;
const config = CRAWLING;
/** The role is checked before the body is read into memory. */
const WITH_SEEDS = { ...withBody, config: { ...CRAWLING, isCheckedFirst: true }, bodyLimit: SEED_LIST_BYTES };

const Count = Type.Integer({ minimum: 0 });
const seeds = Type.Array(Type.String(), {
  minItems: 1,
  maxItems: CAMPAIGN_LIMITS.seeds,
  description: "URLs or hosts.",
});
const Seeds = Type.Object({ seeds }, { additionalProperties: false });
const NewCampaign = Type.Object({ seeds, ...CreationSchema.properties }, { additionalProperties: false });
const Changed = Type.Object({
  added: Count,
  removed: Count,
  skipped: Type.Integer({ minimum: 0, description: "Entries that are not web URLs." }),
  skippedExamples: Type.Array(Type.String()),
});
const Sites = Type.Object({
  total: Type.Integer({ minimum: 0, description: "Sites that match the filters." }),
  sites: Type.Array(CampaignSiteSchema),
  next: Type.Optional(Type.String({ description: "`after` for the next page." })),
});
const CsvQuery = Type.Omit(SiteQuerySchema, ["after", "limit"], { additionalProperties: false });
const SeedsQuery = Type.Object({
  pending: Type.Boolean({ default: false, description: "Only those that wait for this archive's approval." }),
});

const asReply = <T extends SeedChange>(change: T) => ({ ...change, skippedExamples: [...change.skippedExamples] });

export const campaignApiRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  await app.register(readingRoutes, options);
  await app.register(ownerRoutes, options);
  await app.register(participationRoutes, options);
};

const readingRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { campaigns, callerOf } = options;

  const list = {
    security,
    summary: "The campaigns that this archive owns or takes part in",
    response: { 200: Type.Object({ campaigns: Type.Array(CampaignStatusSchema) }), ...ProblemReplies },
  };
  app.get(CAMPAIGNS_API, { config, schema: list }, (request) => ({
    campaigns: visibleCampaigns(campaigns, callerOf(request)),
  }));

  const show = { ...OF_CAMPAIGN, summary: "The terms, progress and participants of a campaign", ...STATUS_REPLIES };
  app.get(ONE, { config, schema: show }, (request) => visibleCampaign(options, request.params.name, callerOf(request)));

  const sites = {
    ...OF_CAMPAIGN,
    summary: "The sites of a campaign, sorted by name",
    querystring: SiteQuerySchema,
    response: { 200: Sites, ...ProblemReplies },
  };
  app.get(`${ONE}/sites`, { config, schema: sites }, async (request) => {
    const { name } = visibleCampaign(options, request.params.name, callerOf(request));
    const { limit } = request.query;
    const page = await campaigns.sites(name, { ...request.query, limit: limit + 1 });
    const last = page.sites.length > limit ? page.sites[limit - 1] : undefined;
    return { total: page.total, sites: page.sites.slice(0, limit), ...(last && { next: last.site }) };
  });

  const csv = {
    ...OF_CAMPAIGN,
    summary: "The sites of a campaign as CSV",
    querystring: CsvQuery,
    response: { 200: textReply("One line for each site", "text/csv"), ...ProblemReplies },
  };
  app.get(`${ONE}/sites.csv`, { config, schema: csv, exposeHeadRoute: false }, async (request, reply) =>
    sendSitesCsv(reply, campaigns, visibleCampaign(options, request.params.name, callerOf(request)), request.query),
  );

  const text = {
    ...OF_CAMPAIGN,
    summary: "The seeds of a campaign",
    querystring: SeedsQuery,
    response: { 200: textReply("One URL in each line", "text/plain"), ...ProblemReplies },
  };
  app.get(`${ONE}/seeds`, { config, schema: text, exposeHeadRoute: false }, async (request, reply) => {
    const { name } = visibleCampaign(options, request.params.name, callerOf(request));
    const only = request.query.pending ? "pending" : undefined;
    return sendSeeds(reply, name, campaigns.service.seeds(name, requestSignal(request), only));
  });
};

const ownerRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { campaigns, callerOf } = options;

  const create = {
    security,
    summary: "Create a campaign",
    description:
      "The body has at most 32 MiB. `collection` defaults to the first that the caller may write to, and `networks` " +
      "to `public`. Only administrators can invite peers and allow other networks.",
    body: NewCampaign,
    response: { 201: Type.Object({ name: Type.String(), ...Changed.properties }), ...ProblemReplies },
  };
  app.post(CAMPAIGNS_API, { ...WITH_SEEDS, schema: create }, async (request, reply) => {
    const caller = callerOf(request);
    const { seeds: urls, ...wanted } = request.body;
    const created = await campaigns.create(authorizedCreation(options, wanted, caller), urls, authorOf(caller));
    return reply.code(201).header("location", `${CAMPAIGNS_API}/${created.name}`).send(asReply(created));
  });

  const edit = { ...OF_CAMPAIGN, summary: "Change settings of a campaign", body: OptionsSchema, ...STATUS_REPLIES };
  app.patch(ONE, { ...withBody, config, schema: edit }, async (request) => {
    const { name } = request.params;
    const author = authorizeChange(options, name, "edit", callerOf(request));
    authorizeOptions(request.body, callerOf(request));
    await campaigns.edit(name, request.body, author);
    return campaigns.status(name);
  });

  const remove = {
    ...OF_CAMPAIGN,
    summary: "Delete a campaign of this archive, or leave that of a peer",
    description: "The captures stay in the archive.",
    response: { 204: Type.Null({ description: "It is gone" }), ...ProblemReplies },
  };
  app.delete(ONE, { config, schema: remove }, async (request, reply) => {
    const { name } = request.params;
    const author = authorizeChange(options, name, "delete", callerOf(request));
    if (campaigns.status(name).role === "owner") await campaigns.service.change(name, { action: "delete" }, author);
    else await campaigns.service.leave(name, author);
    return reply.code(204).send(null);
  });

  for (const [path, operation, summary] of [
    ["seeds", "addSeeds", "Add seeds to a campaign"],
    ["seeds/removal", "removeSeeds", "Remove seeds, or whole sites, from a campaign"],
  ] as const) {
    const schema = { ...OF_CAMPAIGN, summary, body: Seeds, response: { 200: Changed, ...ProblemReplies } };
    app.post(`${ONE}/${path}`, { ...WITH_SEEDS, schema }, async (request) => {
      const author = authorizeChange(options, request.params.name, "edit", callerOf(request));
      return asReply(await campaigns.service[operation](request.params.name, request.body.seeds, author));
    });
  }

  const command = {
    ...OF_CAMPAIGN,
    summary: "Pause, stop, start or retry a campaign, invite peers, or assign sites",
    body: CommandSchema,
    ...STATUS_REPLIES,
  };
  app.post(`${ONE}/commands`, { ...withBody, config, schema: command }, async (request) => {
    const { name } = request.params;
    const author = authorizeChange(options, name, request.body.action, callerOf(request));
    await campaigns.command(name, request.body, author);
    return campaigns.status(name);
  });
};
