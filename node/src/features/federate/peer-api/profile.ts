/** `GET /api/v1/federation/profile`: a summary of what this node holds, which peers use to choose whom to query. */
import { hash } from "node:crypto";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { LacksFiles } from "../../../archive/collections/partial-mirrors.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { originsOf } from "../../../federation/names/collection-names.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { INVENTORY } from "../../../protocol/inventory.ts";
import { PROFILE, ProfileSchema, withOrigins } from "../../../protocol/profile.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { admitSearch, type LeafSearchRoutesOptions, readableFor, searcherOf } from "./search.ts";
import { createWholeMirrors } from "./whole-mirrors.ts";

/** A peer requests a summary a few times a minute for each audience. */
export const SUMMARY_RATE = { perSecond: 1, burst: 10 };

export const AudienceQuery = Type.Object({
  audience: Type.Optional(
    Type.String({ maxLength: 32, description: "As in `POST /search`: `member` or, if absent or unknown, `public`" }),
  ),
});

export interface ProfileRoutesOptions extends LeafSearchRoutesOptions {
  readonly lacksFiles: LacksFiles;
}

export const profileRoutes: FastifyPluginAsyncTypebox<ProfileRoutesOptions> = async (app, options) => {
  const rates = new TokenBuckets(SUMMARY_RATE, options.monotonicMs);
  const wholeMirrors = createWholeMirrors(options.lacksFiles, options.monotonicMs);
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
      const self = options.nodeId();
      const names = new Set(await options.leaf.unindexed(collections, signal));
      const origins = originsOf(options, self, collections);
      const unindexed = origins.filter(({ name }) => names.has(name));
      const copies = await wholeMirrors(origins.filter(({ name, owner }) => owner !== self && !names.has(name)));
      const { text, etag } = await options.leaf.profile(collections, signal);
      const hasLists = unindexed.length + copies.length > 0;
      const tag = `"${hasLists ? hash("sha256", JSON.stringify([etag, unindexed, copies])) : etag}"`;
      reply.header("etag", tag).header("cache-control", "no-cache").header(INVENTORY.header, "1");
      if (request.headers["if-none-match"] === tag) return reply.code(304).send(null);
      // The text is JSON already.
      return reply
        .type("application/json")
        .send(withOrigins(withOrigins(text, "unindexed", unindexed), "copies", copies) as never);
    },
  );
};
