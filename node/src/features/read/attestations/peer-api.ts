/** `POST /api/v1/federation/attestations`: signed statements about a capture in one of this archive's mirrors. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { ATTEST, AttestationRequestSchema, AttestationResponseSchema } from "../../../protocol/attestation.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { LeafSearchRoutesOptions } from "../../federate/peer-api/search.ts";
import { type AttestParts, attest } from "./attest.ts";
import { REQUEST_MS, REQUESTS_AT_ONCE } from "./limits.ts";

interface Options extends Pick<LeafSearchRoutesOptions, "callerOf" | "monotonicMs"> {
  readonly attesting: AttestParts;
}

const RATE = { perSecond: 20, burst: 200 } as const;

export const attestationPeerRoutes: FastifyPluginAsyncTypebox<Options> = async (app, options) => {
  const rates = new TokenBuckets(RATE, options.monotonicMs);
  // Each peer may have twice as many requests running here as it sends at once, because a request that the peer has given up
  // may still be running.
  const running = new Semaphore(2 * REQUESTS_AT_ONCE);
  app.post(
    `${FEDERATION_PATH}${ATTEST.path}`,
    {
      config: { role: "trusted-peer", admitsMembers: true, runsOn: "primary", isFenced: false },
      bodyLimit: ATTEST.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Signed statements about a capture in a mirror; for trusted peers and group members",
        body: AttestationRequestSchema,
        response: { 200: AttestationResponseSchema, ...ProblemReplies },
      },
      // Each attestation includes a delegation, the signed document that authorises the signing key. The default serializer
      // would drop any of its fields that this release's schema does not know, and so break its signature.
      serializerCompiler: () => JSON.stringify,
    },
    async (request) => {
      const caller = asPeer(options.callerOf(request));
      const retryAfterMs = rates.take(caller.nodeId);
      if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
      using permit = running.tryAcquire(caller.nodeId);
      if (permit === undefined)
        throw new HttpProblem("overloaded", "earlier requests of this kind are still running", { retryAfterMs: 1_000 });
      return await attest(options.attesting, caller, request.body, deadlineSignal(request, REQUEST_MS));
    },
  );
};
