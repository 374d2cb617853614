/**
 * The routes of the copy map between archives: `POST /copies` lists which files of some collections are here and
 * verified, and `POST /copies/verify` has them verified. Both are below `/api/v1/federation`.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import { isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { ListCaller, ListResponder } from "../../../federation/copy-map/list-responder.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import {
  COPY_LISTS,
  CollectionRefSchema,
  CopyListsRequestSchema,
  CopyListsResponseSchema,
  VerificationSchema,
} from "../../../protocol/copy-lists.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { requireStore, type SyncRoutesOptions } from "./sync-options.ts";

export interface CopyListRoutesOptions
  extends Pick<SyncRoutesOptions, "access" | "callerOf" | "hasStore" | "isPrivate"> {
  readonly responder: Pick<ListResponder, "lists" | "verify">;
  readonly monotonicMs: () => number;
}

const TRUSTED_RATE = { perSecond: 20, burst: 200 };
/** Untrusted peers share one limit, so that creating many keys gains nothing. */
const UNTRUSTED_RATE = { perSecond: 5, burst: 50 };

export const copyListRoutes: FastifyPluginAsyncTypebox<CopyListRoutesOptions> = async (app, options) => {
  const { access, responder, monotonicMs } = options;
  requireStore(app, options);
  const trusted = new TokenBuckets(TRUSTED_RATE, monotonicMs);
  const untrusted = new TokenBuckets(UNTRUSTED_RATE, monotonicMs);
  const admit = (request: FastifyRequest): ListCaller => {
    const caller = asPeer(options.callerOf(request));
    const { nodeId, isTrusted } = caller;
    const retryAfterMs = isKnownOrMember(caller) ? trusted.take(nodeId) : untrusted.take("");
    if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
    const mayList = isKnownOrMember(caller) || !options.isPrivate();
    return { nodeId, isTrusted, mayCopy: (name) => mayList && access.isPossibleHolder(caller, name) };
  };
  app.post(
    `${FEDERATION_PATH}${COPY_LISTS.path}`,
    {
      config: { role: "peer", runsOn: "primary", isFenced: false },
      bodyLimit: COPY_LISTS.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Changes of which files this node holds and has verified, for several collections",
        body: CopyListsRequestSchema,
        response: { 200: CopyListsResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => ({
      collections: await responder.lists(admit(request), request.body.collections, requestSignal(request)),
    }),
  );
  app.post(
    `${FEDERATION_PATH}${COPY_LISTS.verifyPath}`,
    {
      config: { role: "trusted-peer", admitsMembers: true, runsOn: "primary" },
      bodyLimit: COPY_LISTS.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary:
          "Have this node check its copies of a collection against their hashes; for trusted peers, and group members in its placement",
        body: CollectionRefSchema,
        response: { 202: VerificationSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const run = await responder.verify(admit(request), request.body, requestSignal(request));
      if (run === "absent") throw new HttpProblem("collection-unknown", "no such collection to copy here");
      if (run === "pending") throw new HttpProblem("storage-unavailable", "the copy map of this node is not available");
      return reply.code(202).send(run);
    },
  );
};
