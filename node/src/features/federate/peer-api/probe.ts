/**
 * `POST /api/v1/federation/probe`: a peer that cannot reach another node asks whether this one can. A peer that asks
 * about itself learns why others cannot connect to it.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { PROBE, ProbeRequestSchema, ProbeResponseSchema } from "../../../protocol/probe.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { type PeersRoutesOptions, rateLimitedPeer } from "./peers.ts";

/** Each probe causes a small request to a peer that this node has reached before. */
const PROBE_RATE = { perSecond: 1, burst: 10 };

export const probeRoutes: FastifyPluginAsyncTypebox<PeersRoutesOptions> = async (app, options) => {
  const rates = new TokenBuckets(PROBE_RATE, options.monotonicMs);
  app.post(
    `${FEDERATION_PATH}${PROBE.path}`,
    {
      config: { role: "peer", runsOn: "primary", isFenced: false },
      bodyLimit: PROBE.responseBytes,
      schema: {
        summary: "Whether this node can currently reach another node",
        description:
          "A caller that asks about itself, and was not found at the address in its record, gets 422 with the " +
          "code `endpoint-unreachable` or `endpoint-forbidden`.",
        body: ProbeRequestSchema,
        response: { 200: ProbeResponseSchema, ...ProblemReplies },
      },
      validatorCompiler: strictBody,
    },
    async (request) => {
      const caller = rateLimitedPeer(rates, request, options);
      const { node_id } = request.body;
      const reached = await options.reaches(node_id);
      const finding = node_id === caller.nodeId && reached !== true ? options.findingOf(caller) : undefined;
      if (finding !== undefined) {
        throw new HttpProblem(finding.code, finding.detail, { members: { reason: finding.reason } });
      }
      if (reached === undefined) throw new HttpProblem("not-found", "this node has never reached that node");
      return { node_id, reached };
    },
  );
};
