/**
 * The routes by which other archives find out which files are here, and copy them: `GET /collections`, `GET
 * /sync/changes`, `POST /sync`, `POST /sync/reconcile` and `GET|HEAD /blob/{hash}`, all below `/api/v1/federation`.
 * Files are never pushed: an archive that wants one fetches it.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import { type Caller, isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import {
  bareHash,
  type Change,
  CURSOR,
  formatCursor,
  parseCursor,
  STOP_NOTICE,
  StopNoticeSchema,
  SYNC_LIMITS,
  type SyncRequest,
  type WithdrawnChange,
} from "../../../protocol/sync-messages.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { downloadHeaders } from "../../../web/responses/download-headers.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, Hash, ProblemReplies } from "../../../web/responses/schemas.ts";
import { blobRoute } from "./blob.ts";
import { fileIndexRoute } from "./file-index.ts";
import { fileSelectionRoutes } from "./file-selection.ts";
import { reconcileRoute } from "./reconcile.ts";
import { sourceRoutes } from "./sources.ts";
import { requireStore, type SyncRoutesOptions } from "./sync-options.ts";

const AccessReply = Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")]);
const CollectionsReply = Type.Object({
  collections: Type.Array(Type.Object({ name: CollectionName, access: AccessReply })),
  restricted: Type.Optional(
    Type.Array(CollectionName, {
      description: "Collections that restrictions keep the caller's policies from copying",
    }),
  ),
  names_sources: Type.Optional(Type.Boolean({ description: "It answers `/sync/sources` and `/sync/withheld`" })),
});
const ChangesQuery = Type.Object(
  {
    collection: CollectionName,
    since: Type.Optional(Type.String({ pattern: CURSOR.source, description: "The `next` of the previous page" })),
    limit: Type.Integer({ minimum: 1, maximum: SYNC_LIMITS.items, default: SYNC_LIMITS.items }),
  },
  { additionalProperties: false },
);
const HaveReply = Type.Object({
  seq: Type.Integer(),
  op: Type.Literal("have"),
  hash: Hash,
  size: Type.Integer(),
  t: Type.Integer({ description: "When the content was created, in epoch seconds; 0 if unknown" }),
  media: Type.String(),
  filename: Type.Optional(Type.String()),
});
const WithdrawnReply = Type.Object({ seq: Type.Integer(), op: Type.Literal("withdrawn"), hash: Hash });
const ChangesReply = Type.Object({
  epoch: Type.String(),
  items: Type.Array(Type.Union([HaveReply, WithdrawnReply])),
  next: Type.String(),
  more: Type.Boolean(),
  detects_rollback: Type.Boolean({ description: "Cursors from before a rollback of this node are rejected" }),
  partial: Type.Optional(Type.Boolean({ description: "A mirror that does not copy the files assigned to it" })),
});
const OfferBody = Type.Object({
  collection: Type.Optional(CollectionName),
  have: Type.Array(Type.String({ pattern: "^(sha256:)?[0-9a-f]{64}$" })),
  cursor: Type.Optional(Type.Union([Type.String({ maxLength: 256 }), Type.Null()])),
  withheld: Type.Optional(Type.Boolean({ description: "What the caller allows for copies has changed" })),
});
const OfferReply = Type.Object({ want: Type.Array(Hash), cursor: Type.String() });

export const syncRoutes: FastifyPluginAsyncTypebox<SyncRoutesOptions> = async (app, options) => {
  const { access, callerOf } = options;
  requireStore(app, options);
  await app.register(blobRoute, options);
  const copyable = (request: FastifyRequest, name: string) => collectionFor(listReader(request, options), name, access);
  await app.register(reconcileRoute, { ...options, collectionFor: copyable });
  await app.register(fileSelectionRoutes, { ...options, collectionFor: copyable });
  await app.register(fileIndexRoute, { ...options, collectionFor: copyable });
  await app.register(stopNoticeRoute, options);
  const { sources } = options;
  const reader = (request: FastifyRequest) => listReader(request, options);
  if (sources) await app.register(sourceRoutes, { ...options, sources, collectionFor: copyable, listReader: reader });

  app.get(
    `${FEDERATION_PATH}/collections`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "Collections whose files the caller may copy",
        response: { 200: CollectionsReply, ...ProblemReplies },
      },
    },
    // Policies copy what is listed here, and enforce none of its rules. So custody does not add to this list.
    (request) => {
      const caller = listReader(request, options);
      access.requireOpen(caller);
      const listed = access.allOffered(caller).filter(({ name }) => !access.isUnlisted(caller, name));
      const collections = listed.map(({ name, access: who }) => ({ name, access: who }));
      const restricted = caller.kind === "peer" ? [...(options.stopped?.withheldFrom(caller) ?? [])] : [];
      return { collections, ...(restricted.length > 0 && { restricted }), ...(sources && { names_sources: true }) };
    },
  );

  app.get(
    `${FEDERATION_PATH}/sync/changes`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "Files of a collection in the order in which they were added or withdrawn",
        querystring: ChangesQuery,
        response: { 200: ChangesReply, ...ProblemReplies },
      },
    },
    (request) => {
      const collection = copyable(request, request.query.collection);
      options.stopped?.listed(callerOf(request), collection.name);
      return changes(request.query, collection, { options, caller: callerOf(request), signal: requestSignal(request) });
    },
  );

  app.post(
    `${FEDERATION_PATH}/sync`,
    {
      config: { role: "anyone", runsOn: "primary" },
      bodyLimit: SYNC_LIMITS.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Offer files; the response lists those that this node will fetch",
        body: OfferBody,
        response: { 200: OfferReply, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = listReader(request, options);
      const { body } = request;
      if (body.withheld && caller.kind === "peer") sources?.follower.peerChanged(caller.nodeId, body.collection);
      const want = await wanted(caller, body, options, requestSignal(request));
      return { want: [...want], cursor: body.cursor ?? "" };
    },
  );
};

/** The response is the same whether or not the collections exist. */
const stopNoticeRoute: FastifyPluginAsyncTypebox<SyncRoutesOptions> = async (app, options) => {
  app.post(
    `${FEDERATION_PATH}${STOP_NOTICE.path}`,
    {
      config: { role: "peer", runsOn: "primary" },
      bodyLimit: SYNC_LIMITS.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Name the collections that the caller's policies want and may not copy",
        body: StopNoticeSchema,
        response: { 200: Type.Object({}), ...ProblemReplies },
      },
    },
    (request) => {
      options.stopped?.notified(listReader(request, options), request.body.collections);
      return {};
    },
  );
};

/** Checks that the caller may read lists: everyone in public mode, trusted peers, members and token holders otherwise. */
function listReader(request: FastifyRequest, { callerOf, isPrivate }: SyncRoutesOptions): Caller {
  const caller = callerOf(request);
  if (isPrivate() && !isKnownOrMember(caller)) {
    throw new HttpProblem("auth-required", "this node is private: handshake with a key that its trust document names");
  }
  return caller;
}

/** A collection that the caller may not copy gets the same response as one that does not exist. */
function collectionFor(caller: Caller, name: string, access: AccessPolicy): CollectionConfig {
  const found = access.allCopyable(caller).find((collection) => collection.name === name);
  if (found !== undefined) return found;
  access.requireOpen(caller, name);
  throw new HttpProblem("collection-unknown", `no collection "${name}" to copy here`);
}

async function changes(
  query: { readonly since?: string; readonly limit: number },
  { name }: CollectionConfig,
  {
    options,
    caller,
    signal,
  }: { readonly options: SyncRoutesOptions; readonly caller: Caller; readonly signal: AbortSignal },
) {
  const since = query.since === undefined ? undefined : parseCursor(query.since);
  const requested = { after: since?.seq ?? 0, epoch: since?.epoch, limit: query.limit };
  const page = await options.holdings.changes(name, requested, signal);
  const { epoch } = page;
  if (page.blobs === undefined) {
    throw new HttpProblem("cursor-expired", "the list has changed before this position: read it without since", {
      members: { epoch },
    });
  }
  const withdrawn = page.withdrawn.map(
    ({ sequence, hash }): WithdrawnChange => ({ seq: sequence, op: "withdrawn", hash }),
  );
  const hashes = page.blobs.map(({ hash }) => hash);
  const nameless = await options.policyCopies.withheldFrom(caller, name, hashes, signal);
  const have = page.blobs.map(
    ({ sequence, hash, size, filename, format, compression, createdSeconds = 0 }): Change => ({
      seq: sequence,
      op: "have",
      hash,
      size,
      t: createdSeconds,
      media: downloadHeaders({ hash, format, compression })["content-type"],
      ...(filename === undefined || nameless.has(hash) ? {} : { filename }),
    }),
  );
  const items = [...have, ...withdrawn].sort((one, other) => one.seq - other.seq);
  const next = formatCursor({ epoch, seq: page.next });
  const partial = options.isPartial?.(name) === true ? { partial: true } : {};
  return { epoch, items, next, more: page.more, detects_rollback: true, ...partial };
}

async function wanted(
  caller: Caller,
  { collection, have }: SyncRequest,
  { access, offers }: SyncRoutesOptions,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (have.length > SYNC_LIMITS.items) {
    const detail = `send at most ${SYNC_LIMITS.items} hashes at once`;
    throw new HttpProblem("too-many-items", detail, { members: { limit: SYNC_LIMITS.items } });
  }
  const name = collection ?? access.allOffered(caller)[0]?.name;
  if (caller.kind !== "peer" || name === undefined) return [];
  return offers.offered(caller.nodeId, { collection: name, hashes: [...new Set(have.map(bareHash))] }, signal);
}
