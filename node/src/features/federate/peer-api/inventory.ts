/** `GET /api/v1/federation/inventory`: what a search of each collection sees, so that peers can skip equal copies. */
import { hash } from "node:crypto";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { INVENTORY, InventorySchema, withinPartLimit } from "../../../protocol/inventory.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { AudienceQuery, SUMMARY_RATE } from "./profile.ts";
import { admitSearch, type LeafSearchRoutesOptions, readableFor, searcherOf } from "./search.ts";

export interface InventoryRoutesOptions extends LeafSearchRoutesOptions {
  /** Node ids of the archives whose copies of a collection count in the copy map. */
  readonly holdersOf: (collection: string) => readonly string[];
}

/** Holders that are named for all collections together, so that the response stays within its limit. */
const MAX_HOLDERS = 4_096;

export const inventoryRoutes: FastifyPluginAsyncTypebox<InventoryRoutesOptions> = async (app, options) => {
  const rates = new TokenBuckets(SUMMARY_RATE, options.monotonicMs);
  app.get(
    `${FEDERATION_PATH}${INVENTORY.path}`,
    {
      config: { role: "trusted-peer", runsOn: "primary" },
      schema: {
        summary: "What a search of each collection sees, and who else may answer for it; for trusted peers",
        querystring: AudienceQuery,
        response: { 200: InventorySchema, 304: Type.Null(), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const caller = options.callerOf(request);
      const retryAfterMs = rates.take(searcherOf(caller, request));
      if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests from this peer", { retryAfterMs });
      const names = readableFor(request.query.audience, caller, options.access);
      if (names.length > INVENTORY.collections)
        throw new HttpProblem("feature-unsupported", `an inventory has at most ${INVENTORY.collections} collections`);
      const own = withinPartLimit(await options.leaf.inventory(names, requestSignal(request)));
      const limit = Math.min(INVENTORY.holders, Math.floor(MAX_HOLDERS / own.length));
      const collections = own.map((one) => ({ ...one, holders: options.holdersOf(one.name).slice(0, limit) }));
      const tag = `"${hash("sha256", JSON.stringify(collections))}"`;
      reply.header("etag", tag).header("cache-control", "no-cache");
      if (request.headers["if-none-match"] === tag) return reply.code(304).send(null);
      return { collections };
    },
  );
};
