/** `GET /api/v1/federation/crawls/{campaign}`: this node's progress in a crawl that it shares with the caller. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { SHARED_CRAWL, type SharedCrawl, SharedCrawlSchema } from "../../../protocol/shared-crawl.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash, ProblemReplies } from "../../../web/responses/schemas.ts";

export interface CrawlRoutesOptions {
  readonly callerOf: CallerOf;
  /** @returns `undefined` when this node does not take part */
  readonly progress: (campaign: string, peer: string | undefined) => SharedCrawl | undefined;
}

const Params = Type.Object({ campaign: Hash });

export const sharedCrawlRoutes: FastifyPluginAsyncTypebox<CrawlRoutesOptions> = async (app, { callerOf, progress }) => {
  app.get(
    `${FEDERATION_PATH}${SHARED_CRAWL.path}/:campaign`,
    {
      config: { role: "trusted", runsOn: "primary" },
      schema: {
        summary: "This node's progress in a shared crawl; for trusted peers",
        description: "`campaign` is the digest that identifies the crawl on all participating nodes.",
        params: Params,
        response: { 200: SharedCrawlSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = callerOf(request);
      const found = progress(request.params.campaign, caller.kind === "peer" ? caller.nodeId : undefined);
      if (found === undefined) throw new HttpProblem("not-found", "this node does not take part in this crawl");
      return found;
    },
  );
};
