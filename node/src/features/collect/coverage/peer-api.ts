/** `POST /api/v1/federation/coverage`: how many pages this node has of each of many sites. It is never forwarded. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import type { SiteReader } from "../../../archive/catalog/sites/site-reader.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { COVERAGE, CoverageRequestSchema, CoverageResponseSchema } from "../../../protocol/coverage-messages.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { admitBeforeParsing } from "../../../web/requests/strict-json.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { admitSearch, type LeafSearchRoutesOptions, readableFor } from "../../federate/peer-api/search.ts";

export interface SiteSummaryRoutesOptions extends LeafSearchRoutesOptions {
  readonly siteSummaries: Pick<SiteReader, "of">;
}

/** Untrusted peers share their limits, so that creating many keys gains nothing. */
const LIMITS = {
  trusted: { perSecond: 20, burst: 200, atOnce: 2 },
  untrusted: { perSecond: 2, burst: 40, atOnce: 1 },
} as const;

export const siteSummaryRoutes: FastifyPluginAsyncTypebox<SiteSummaryRoutesOptions> = async (app, options) => {
  const { access, callerOf, monotonicMs, siteSummaries } = options;
  const rates = {
    trusted: new TokenBuckets(LIMITS.trusted, monotonicMs),
    untrusted: new TokenBuckets(LIMITS.untrusted, monotonicMs),
  };
  const running = new Semaphore();
  const limitsOf = (request: FastifyRequest) => {
    const { nodeId, isTrusted } = asPeer(callerOf(request));
    return isTrusted ? (["trusted", nodeId] as const) : (["untrusted", ""] as const);
  };
  admitBeforeParsing(app, (request) => {
    admitSearch(request, options);
    const [kind, key] = limitsOf(request);
    const retryAfterMs = rates[kind].take(key);
    if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
  });
  // Taken after the body has arrived, so that a slow sender does not block other peers.
  const permitFor = (request: FastifyRequest) => {
    const [kind, key] = limitsOf(request);
    const permit = running.tryAcquire([{ key, limit: LIMITS[kind].atOnce }]);
    if (permit !== undefined) return permit;
    throw new HttpProblem("overloaded", "earlier requests of this kind are still running", { retryAfterMs: 1_000 });
  };
  app.post(
    `${FEDERATION_PATH}${COVERAGE.path}`,
    {
      config: { role: "peer", runsOn: "primary", isFenced: false },
      bodyLimit: COVERAGE.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "How many pages this node has of each site in a list, for another node",
        body: CoverageRequestSchema,
        response: { 200: CoverageResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      using _permit = permitFor(request);
      const { sites: keys, audience, captures: withCaptures = false } = request.body;
      const collections = readableFor(audience, callerOf(request), access);
      const found = await siteSummaries.of({ collections, keys, withCaptures }, requestSignal(request));
      return {
        sites: found.map(({ captures, ...site }) => ({ ...site, ...(captures && { captures: [...captures] }) })),
      };
    },
  );
};
