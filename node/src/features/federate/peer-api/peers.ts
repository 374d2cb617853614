/**
 * `GET|HEAD /api/v1/federation/peers`: lists this node and the live peers that it has reached. The ETag covers the
 * whole list, so an up-to-date caller gets a 304. Peers use `HEAD` as a liveness check. `POST` returns the same list,
 * and also accepts what the caller has learned.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { isKnown, type PeerCaller } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { EndpointFinding } from "../../../federation/peers/endpoint-finding.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { PEERS_PUSH, type PeersPush, PeersPushSchema } from "../../../protocol/peers-page.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

const MAX_RECORDS = 500;
/** Verifying a record costs three signature checks. A gossip round sends one push. */
const PUSHES = { perSecond: 1, burst: 10 };

/** One page. `cursor` is where the next page, or the next change, starts. */
export interface PeersPageReply {
  readonly peers: readonly object[];
  readonly cursor: string;
  readonly more: boolean;
  readonly count: number;
  readonly suspicions?: readonly object[];
  readonly revocations?: readonly object[];
}

export interface PeersRoutesOptions {
  readonly callerOf: CallerOf;
  readonly isPrivate: () => boolean;
  /**
   * @param unread - selects records after a cursor, those changed within a period, or all unless `digest` is current
   */
  readonly page: (
    unread: {
      readonly since?: string | undefined;
      readonly withinMs?: number | undefined;
      readonly digest?: string | undefined;
    },
    limit: number,
  ) => PeersPageReply;
  /** Digest of the whole list, regardless of the requested page. */
  readonly digest: () => string;
  /** Handles what a peer reports about other peers. */
  readonly hear: (source: string, push: PeersPush) => void;
  /** Whether a peer responds to this node; `undefined` if this node has never reached it. */
  readonly reaches: (nodeId: string) => Promise<boolean | undefined>;
  /** Any known problem with the address that a peer advertises. */
  readonly findingOf: (peer: PeerCaller) => EndpointFinding | undefined;
  /** Monotonic clock. */
  readonly monotonicMs: () => number;
}

const Query = Type.Object({
  since: Type.Optional(Type.String({ maxLength: 64, description: "The `cursor` of the previous page" })),
  limit: Type.Integer({ minimum: 1, maximum: MAX_RECORDS, default: MAX_RECORDS }),
});
const Reply = Type.Object({
  peers: Type.Array(
    Type.Object({
      node_id: Type.String(),
      endpoint: Type.String(),
      capabilities: Type.Array(Type.String()),
      version: Type.String(),
      last_seen_ms_ago: Type.Integer(),
      state: Type.String(),
      record: Type.Unsafe<unknown>({ description: "Signed by the peer; forwarded unchanged" }),
      sig: Type.String(),
    }),
  ),
  cursor: Type.String(),
  more: Type.Boolean(),
  digest: Type.String(),
  count: Type.Integer(),
  suspicions: Type.Optional(Type.Array(Type.Unsafe<unknown>({ description: "Signed reports of unreachable peers" }))),
  revocations: Type.Optional(Type.Array(Type.Unsafe<unknown>({ description: "Identities that their owners revoked" }))),
});

export const gossipRoutes: FastifyPluginAsyncTypebox<PeersRoutesOptions> = async (app, options) => {
  const response = { 200: Reply, ...ProblemReplies };
  // The page is text already: records pass through unchanged.
  const serializerCompiler = () => JSON.stringify;
  const summary = "Peers that this node has reached and that are alive";
  app.get(
    `${FEDERATION_PATH}/peers`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: { summary, querystring: Query, response: { ...response, 304: Type.Null() } },
      serializerCompiler,
    },
    async (request, reply) => {
      const caller = options.callerOf(request);
      // The liveness check of a member that may not read the list.
      if (caller.kind === "peer" && caller.shares !== undefined && request.method === "HEAD")
        return reply.type("application/json").send(null as never);
      allowReading(request, options);
      const digest = options.digest();
      const etag = `"${digest}"`;
      reply.header("etag", etag).header("cache-control", "no-cache");
      if (request.headers["if-none-match"] === etag) return reply.code(304).send(null);
      if (request.method === "HEAD") return reply.type("application/json").send(null as never);
      return { ...options.page({ since: request.query.since }, request.query.limit), digest } as never;
    },
  );
  const pushes = new TokenBuckets(PUSHES, options.monotonicMs);
  app.post(
    `${FEDERATION_PATH}/peers`,
    {
      config: { role: "peer", runsOn: "primary", isFenced: false },
      bodyLimit: PEERS_PUSH.bytes,
      schema: {
        summary: "Push peer records to this node, and read its list in the same exchange",
        body: PeersPushSchema,
        response,
      },
      // Records are signed, so their values must not be coerced.
      validatorCompiler: strictBody,
      serializerCompiler,
    },
    async (request, reply) => {
      options.hear(rateLimitedPeer(pushes, request, options).nodeId, request.body);
      reply.header("cache-control", "no-store");
      const { since, changed_within_ms: withinMs, digest } = request.body;
      return { ...options.page({ since, withinMs, digest }, MAX_RECORDS), digest: options.digest() } as never;
    },
  );
};

/** Returns the calling peer if it is within its rate limit. @throws {HttpProblem} */
export function rateLimitedPeer(
  rates: TokenBuckets,
  request: FastifyRequest,
  options: Pick<PeersRoutesOptions, "callerOf" | "isPrivate">,
): PeerCaller {
  allowReading(request, options);
  const caller = asPeer(options.callerOf(request));
  const retryAfterMs = rates.take(caller.nodeId);
  if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests from this peer", { retryAfterMs });
  return caller;
}

/** @throws {HttpProblem} */
function allowReading(
  request: FastifyRequest,
  { callerOf, isPrivate }: Pick<PeersRoutesOptions, "callerOf" | "isPrivate">,
): void {
  if (isPrivate() && !isKnown(callerOf(request))) {
    throw new HttpProblem("auth-required", "this node lists its peers to trusted peers only: handshake first");
  }
}
