/** `GET /api/v1/federation/profile`: a summary of what this node holds, which peers use to choose whom to query. */
import { hash } from "node:crypto";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../contract/federation-url.ts";
import { originsOf } from "../../federation/names/collection-names.ts";
import { TokenBuckets } from "../../platform/limits/token-buckets.ts";
import { INVENTORY } from "../../protocol/inventory.ts";
import { PROFILE, ProfileSchema, withUnindexed } from "../../protocol/profile.ts";
import { MAX_ORIGINS } from "../../protocol/search-messages.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { ProblemReplies } from "../../web/responses/schemas.ts";
import { admitSearch, type LeafSearchRoutesOptions, readableFor, searcherOf } from "./search.ts";

/** A peer requests a summary a few times a minute for each audience. */
export const SUMMARY_RATE = { perSecond: 1, burst: 10 };

export const AudienceQuery = Type.Object({
  audience: Type.Optional(
    Type.String({ maxLength: 32, description: "As in `POST /search`: `member` or, if absent or unknown, `public`" }),
  ),
});

export const profileRoutes: FastifyPluginAsyncTypebox<LeafSearchRoutesOptions> = async (app, options) => {
  const rates = new TokenBuckets(SUMMARY_RATE, options.monotonicMs);
  app.get(
    `${FEDERATION_PATH}${PROFILE.path}`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "Summary of this node's own index, for other nodes",
        querystring: AudienceQuery,
        response: { 200: ProfileSchema, 304: Type.Null(), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const caller = options.callerOf(request);
      const retryAfterMs = rates.take(searcherOf(caller, request));
      if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests from this peer", { retryAfterMs });
      const collections = readableFor(request.query.audience, caller, options.access);
      const signal = requestSignal(request);
      const names = await options.leaf.unindexed(collections, signal);
      const unindexed = names.length === 0 ? [] : originsOf(options, options.nodeId(), names).slice(0, MAX_ORIGINS);
      const { text, etag } = await options.leaf.profile(collections, signal);
      const tag = `"${unindexed.length === 0 ? etag : hash("sha256", etag + JSON.stringify(unindexed))}"`;
      reply.header("etag", tag).header("cache-control", "no-cache").header(INVENTORY.header, "1");
      if (request.headers["if-none-match"] === tag) return reply.code(304).send(null);
      // The text is JSON already.
      return reply.type("application/json").send(withUnindexed(text, unindexed) as never);
    },
  );
};
