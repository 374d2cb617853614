/** The routes below `/api/v1/federation/mirrors`, by which peers learn of collections and follow their records. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { waitFor } from "../../../federation/documents/document-tags.ts";
import type { RecordServer } from "../../../federation/mirrors/records/record-server.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import {
  COLLECTION_RECORDS,
  CollectionQuerySchema,
  type NoticeQuery,
  NoticeQuerySchema,
  OffersSchema,
  RecordQuerySchema,
} from "../../../protocol/collection-messages.ts";
import type { SignedNotice } from "../../../protocol/collection-record.ts";
import { PLAIN_PEER_REFUSAL } from "../../../protocol/peer-floor.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash, ProblemReplies } from "../../../web/responses/schemas.ts";
import { refusePlainPeer } from "./plain-peers.ts";
import { requireStore } from "./sync-options.ts";
import { waitRoute } from "./wait-route.ts";

export interface MirrorRecordRoutesOptions {
  readonly callerOf: CallerOf;
  readonly server: Pick<RecordServer, "offers" | "record" | "tags" | "blocks" | "image">;
  readonly noticeFor: (query: NoticeQuery, signal: AbortSignal) => Promise<SignedNotice | undefined>;
  readonly hasStore: boolean;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

const config = { role: "peer", runsOn: "primary" } as const;
const ChangesQuery = Type.Object({ ...CollectionQuerySchema.properties, block: Hash, until: Type.Optional(Hash) });

export const mirrorRecordRoutes: FastifyPluginAsyncTypebox<MirrorRecordRoutesOptions> = async (app, options) => {
  const { callerOf, server } = options;
  requireStore(app, options);
  await app.register(noticeRoute, options);
  await app.register(waitRoute, {
    ...options,
    next: waitFor(server.tags),
    path: COLLECTION_RECORDS.waitPath,
    summary: "Wait until a record that the calling peer may have has changed",
  });

  app.get(
    `${FEDERATION_PATH}${COLLECTION_RECORDS.offersPath}`,
    {
      config,
      schema: {
        summary: "Collections that the calling peer may mirror",
        response: { 200: OffersSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = asPeer(callerOf(request));
      const offers = [...(await server.offers(caller))];
      // Owners ask every peer for offers before they sign a first record, and only this status means "none, ever" to them.
      if (caller.isPlain && offers.length === 0) throw new HttpProblem("feature-unsupported", PLAIN_PEER_REFUSAL);
      return { offers };
    },
  );

  app.get(
    `${FEDERATION_PATH}${COLLECTION_RECORDS.recordPath}`,
    {
      config,
      schema: {
        summary: "The owner's signed record of a collection; for peers that may hold it",
        querystring: RecordQuerySchema,
        // Serializing by a schema would drop the members of later versions, which the signature covers.
        response: {
          200: Type.Unknown({ description: "See the protocol's page on collection records" }),
          ...ProblemReplies,
        },
      },
    },
    async (request) => {
      const caller = asPeer(callerOf(request));
      const response = await server.record(caller, request.query).catch((error: unknown) => {
        const isNotReady = error instanceof Error && "code" in error && error.code === "RECORD_NOT_READY";
        throw isNotReady ? new HttpProblem("overloaded", error.message) : error;
      });
      if (response === undefined && request.query.owner !== caller.nodeId) refusePlainPeer(caller);
      return response ?? unknown();
    },
  );

  app.get(
    `${FEDERATION_PATH}${COLLECTION_RECORDS.changesPath}`,
    {
      config,
      schema: {
        summary: "Blocks of the feed of a collection, newest first: its files, tags and withdrawals",
        querystring: ChangesQuery,
        response: { 200: Type.Unknown({ description: "`blocks`" }), ...ProblemReplies },
      },
    },
    async (request) => {
      const blocks = await server.blocks(asPeer(callerOf(request)), request.query, requestSignal(request));
      return blocks.length > 0 ? { blocks } : unknown();
    },
  );

  app.get(
    `${FEDERATION_PATH}${COLLECTION_RECORDS.imagePath}`,
    {
      config,
      schema: {
        summary: "The image that the record of a collection names",
        querystring: CollectionQuerySchema,
        response: { 200: Type.Unknown({ description: "Its bytes" }), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const bytes = await server.image(asPeer(callerOf(request)), request.query, requestSignal(request));
      return bytes === undefined ? unknown() : reply.type("application/octet-stream").send(bytes);
    },
  );
};

/** For each address. A request can cost a signature. */
const NOTICE_RATE = { perSecond: 10, burst: 300 };

const noticeRoute: FastifyPluginAsyncTypebox<MirrorRecordRoutesOptions> = async (app, { noticeFor }) => {
  const rates = new TokenBuckets(NOTICE_RATE, () => performance.now());
  app.get(
    `${FEDERATION_PATH}${COLLECTION_RECORDS.noticePath}`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "The signed notice that closes the copy of a holder whose handshake is refused",
        querystring: NoticeQuerySchema,
        response: { 200: Type.Unknown({ description: "`notice` and `sig`" }), ...ProblemReplies },
      },
    },
    async (request) => {
      const retryAfterMs = rates.take(request.ip);
      if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
      return (await noticeFor(request.query, requestSignal(request))) ?? unknown();
    },
  );
};

/** A collection that the caller may not hold gets the same response as one that does not exist. */
function unknown(): never {
  throw new HttpProblem("collection-unknown", "no such collection to mirror here");
}
