/** Logs the searches of peers under the ids that they send, so that one search can be followed through all archives. */
import type { FastifyReply, FastifyRequest } from "fastify";
import { type Caller, isKnownOrMember } from "../../../archive/caller.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { isRequestId, REQUEST_ID_HEADER } from "../../../protocol/request-id.ts";
import { SEARCH_LIMITS } from "../../../protocol/search-messages.ts";

/** Call it for a request that has passed the caller's rate limit. The line is written when the request ends. */
export type SearchLog = (request: FastifyRequest, reply: FastifyReply, caller: Caller) => void;

export function createSearchLog(logger: Pick<Logger, "info">, monotonicMs: () => number): SearchLog {
  // Anyone can make new keys, so all untrusted peers share one limit.
  const forUntrusted = new TokenBuckets(SEARCH_LIMITS, monotonicMs);
  return (request, { raw: response }, caller) => {
    if (caller.kind !== "peer") return;
    if (!isKnownOrMember(caller) && forUntrusted.take("all") > 0) return;
    const startedMs = monotonicMs();
    // A field of its own, so that a peer cannot make its request look like one that began here.
    const field = isRequestId(request.headers[REQUEST_ID_HEADER]) ? "peerRequestId" : "requestId";
    response.once("close", () => {
      const status = response.writableEnded ? response.statusCode : "abandoned";
      const tookMs = Math.round(monotonicMs() - startedMs);
      logger.info({ [field]: request.id, peer: caller.nodeId, status, tookMs }, "search received from a peer");
    });
  };
}
