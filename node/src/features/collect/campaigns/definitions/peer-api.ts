/** The routes by which archives learn of campaigns, and follow their definitions and seeds. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../../contract/identity/federation-url.ts";
import { waitFor } from "../../../../federation/documents/document-tags.ts";
import {
  CAMPAIGN_DEFINITIONS,
  CampaignOffersSchema,
  DefinitionQuerySchema,
  SeedsQuerySchema,
  SeedsResponseSchema,
} from "../../../../protocol/campaign-messages.ts";
import type { CallerOf } from "../../../../web/requests/authenticate.ts";
import { asPeer } from "../../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../../web/responses/schemas.ts";
import { refusePlainPeer } from "../../../federate/peer-api/plain-peers.ts";
import { waitRoute } from "../../../federate/peer-api/wait-route.ts";
import type { DefinitionServer } from "./definition-server.ts";

export interface CampaignDefinitionRoutesOptions {
  readonly callerOf: CallerOf;
  readonly server: Pick<DefinitionServer, "offers" | "definition" | "tags" | "block">;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

const config = { role: "peer", runsOn: "primary" } as const;

export const campaignDefinitionRoutes: FastifyPluginAsyncTypebox<CampaignDefinitionRoutesOptions> = async (
  app,
  options,
) => {
  const { callerOf, server } = options;
  await app.register(waitRoute, {
    ...options,
    next: waitFor(server.tags),
    path: CAMPAIGN_DEFINITIONS.waitPath,
    summary: "Wait until a campaign that names the calling peer has changed",
  });

  app.get(
    `${FEDERATION_PATH}${CAMPAIGN_DEFINITIONS.offersPath}`,
    {
      config,
      schema: {
        summary: "Campaigns of this archive to which the calling peer is invited",
        response: { 200: CampaignOffersSchema, ...ProblemReplies },
      },
    },
    async (request) => server.offers(asPeer(callerOf(request))),
  );

  app.get(
    `${FEDERATION_PATH}${CAMPAIGN_DEFINITIONS.definitionPath}`,
    {
      config,
      schema: {
        summary: "The owner's signed definition of a campaign; for the archives that it names",
        querystring: DefinitionQuerySchema,
        // Serializing by a schema would drop the members of later versions, which the signature covers.
        response: {
          200: Type.Unknown({ description: "See the protocol's page on campaign definitions" }),
          ...ProblemReplies,
        },
      },
    },
    async (request) => {
      const caller = asPeer(callerOf(request));
      const response = await server.definition(caller, request.query);
      if (response === undefined && request.query.owner !== caller.nodeId) refusePlainPeer(caller);
      return response ?? unknown();
    },
  );

  app.get(
    `${FEDERATION_PATH}${CAMPAIGN_DEFINITIONS.seedsPath}`,
    {
      config,
      schema: {
        summary: "A block of the seeds of a campaign",
        querystring: SeedsQuerySchema,
        response: { 200: SeedsResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => ({
      block: (await server.block(asPeer(callerOf(request)), request.query, requestSignal(request))) ?? unknown(),
    }),
  );
};

/** A campaign that does not name the caller gets the same response as one that does not exist. */
export function unknown(): never {
  throw new HttpProblem("not-found", "no such campaign for your archive here");
}
