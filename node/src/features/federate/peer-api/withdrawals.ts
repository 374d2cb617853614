/** `POST /api/v1/federation/withdrawals`: receives withdrawal requests from peers. An administrator decides on each. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import {
  type SignedWithdrawalRequest,
  SignedWithdrawalRequestSchema,
  WITHDRAWAL_REQUESTS,
  type WithdrawalResponse,
  WithdrawalResponseSchema,
} from "../../../protocol/withdrawal-request.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

export interface WithdrawalRequestRoutesOptions {
  readonly callerOf: CallerOf;
  readonly receive: (
    peer: string,
    signed: SignedWithdrawalRequest,
    signal: AbortSignal,
  ) => Promise<WithdrawalResponse | "not-for-us" | "bad-signature" | "too-many">;
  /** Monotonic clock. */
  readonly monotonicMs: () => number;
}

/** Rate limit per peer. Each new request is looked up in the index and written to the journal. */
const REQUESTS = { perSecond: 1, burst: 100 };

export const withdrawalRequestRoutes: FastifyPluginAsyncTypebox<WithdrawalRequestRoutesOptions> = async (
  app,
  { callerOf, receive, monotonicMs },
) => {
  const rates = new TokenBuckets(REQUESTS, monotonicMs);
  app.post(
    `${FEDERATION_PATH}${WITHDRAWAL_REQUESTS.path}`,
    {
      config: { role: "trusted-peer", runsOn: "primary" },
      bodyLimit: WITHDRAWAL_REQUESTS.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Ask this archive to withdraw a file or a page; for trusted peers",
        description: "An administrator decides on it. Repeat the request later to get the decision.",
        body: SignedWithdrawalRequestSchema,
        response: { 200: WithdrawalResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = asPeer(callerOf(request));
      const retryAfterMs = rates.take(caller.nodeId);
      if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
      const response = await receive(caller.nodeId, request.body, requestSignal(request));
      if (response === "bad-signature")
        throw new HttpProblem("bad-signature", "sign the request with your service key");
      if (response === "too-many") {
        throw new HttpProblem("rate-limited", "too many of your requests are waiting for a decision", {
          retryAfterMs: WITHDRAWAL_REQUESTS.repeatMs,
        });
      }
      if (response !== "not-for-us") return response;
      throw new HttpProblem(
        "bad-request",
        "the request must name your node, this node, and either a file or an address",
      );
    },
  );
};
