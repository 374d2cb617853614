/** The routes below `/api/v1/campaigns` whose requests or responses differ from those of their operations. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import {
  CommandSchema,
  CreationSchema,
  OptionsSchema,
  SEED_LIST_BYTES,
  SeedChangeSchema,
  SiteQuerySchema,
} from "../../contract/campaign-requests.ts";
import { CAMPAIGN_LIMITS } from "../../contract/settings/campaign.ts";
import { perform } from "../../web/requests/perform.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { ProblemReplies, textReply } from "../../web/responses/schemas.ts";
import { CRAWLING } from "../crawls/options.ts";
import type { FeatureOptions } from "../options.ts";
import { CAMPAIGNS_API, OF_CAMPAIGN, STATUS_REPLIES, security, withBody } from "./api-schemas.ts";
import type { SeedChange } from "./campaign-service.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { participationRoutes } from "./participation-api.ts";
import { visibleCampaign } from "./permissions.ts";
import { sendSeeds, sendSitesCsv } from "./shown.ts";

const ONE = `${CAMPAIGNS_API}/:name`;
const config = CRAWLING;
/** The role is checked before the body is read into memory. */
const WITH_SEEDS = { ...withBody, config: { ...CRAWLING, isCheckedFirst: true }, bodyLimit: SEED_LIST_BYTES };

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

export const campaignApiRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  await app.register(readingRoutes, options);
  await app.register(ownerRoutes, options);
  await app.register(participationRoutes, options);
};

const readingRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { campaigns, callerOf } = options;

  const sites = {
    ...OF_CAMPAIGN,
    summary: "The sites of a campaign, sorted by name",
    querystring: SiteQuerySchema,
    response: { 200: CAMPAIGN_OPERATIONS["campaign-sites"].output, ...ProblemReplies },
  };
  app.get(`${ONE}/sites`, { config, schema: sites }, (request) =>
    perform(options, request, CAMPAIGN_OPERATIONS["campaign-sites"], {
      name: request.params.name,
      query: { ...request.query },
    }),
  );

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
    response: { 201: Type.Object({ name: Type.String(), ...SeedChangeSchema.properties }), ...ProblemReplies },
  };
  app.post(CAMPAIGNS_API, { ...WITH_SEEDS, schema: create }, async (request, reply) => {
    const { seeds, ...creation } = request.body;
    const created = await perform(options, request, CAMPAIGN_OPERATIONS["campaign-create"], { creation, seeds });
    return reply.code(201).header("location", `${CAMPAIGNS_API}/${created.name}`).send(asReply(created));
  });

  const edit = { ...OF_CAMPAIGN, summary: "Change settings of a campaign", body: OptionsSchema, ...STATUS_REPLIES };
  app.patch(ONE, { ...withBody, config, schema: edit }, async (request) => {
    const { name } = request.params;
    await perform(options, request, CAMPAIGN_OPERATIONS["campaign-set"], { name, options: request.body });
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
    const { role } = visibleCampaign(options, name, callerOf(request));
    await perform(options, request, CAMPAIGN_OPERATIONS[role === "owner" ? "campaign-delete" : "campaign-leave"], {
      name,
    });
    return reply.code(204).send(null);
  });

  for (const [path, operation] of [
    ["seeds", CAMPAIGN_OPERATIONS["campaign-add-seeds"]],
    ["seeds/removal", CAMPAIGN_OPERATIONS["campaign-remove-seeds"]],
  ] as const) {
    const { summary } = operation;
    const schema = { ...OF_CAMPAIGN, summary, body: Seeds, response: { 200: SeedChangeSchema, ...ProblemReplies } };
    app.post(`${ONE}/${path}`, { ...WITH_SEEDS, schema }, async (request) =>
      asReply(await perform(options, request, operation, { name: request.params.name, seeds: request.body.seeds })),
    );
  }

  const command = {
    ...OF_CAMPAIGN,
    summary: "Pause, stop, start or retry a campaign, invite peers, or assign sites",
    body: CommandSchema,
    ...STATUS_REPLIES,
  };
  app.post(`${ONE}/commands`, { ...withBody, config, schema: command }, async (request) => {
    const { name } = request.params;
    await perform(options, request, CAMPAIGN_OPERATIONS["campaign-change"], { name, command: request.body });
    return campaigns.status(name);
  });
};
