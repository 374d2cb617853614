/** The long poll for all signed documents, and the routes by which the members of a group follow its list and statuses. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { DocumentWaits } from "../../../federation/documents/document-tags.ts";
import type { Inquiries } from "../../../federation/groups/adoption/inquiries.ts";
import type { GroupServer } from "../../../federation/groups/exchange/group-server.ts";
import { DOCUMENTS } from "../../../protocol/document-messages.ts";
import {
  AdoptedQuerySchema,
  GROUP_EXCHANGE,
  ListQuerySchema,
  StatusQuerySchema,
} from "../../../protocol/group-messages.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { refusePlainPeer } from "./plain-peers.ts";
import { waitRoute } from "./wait-route.ts";

export interface DocumentRoutesOptions {
  readonly callerOf: CallerOf;
  readonly next: DocumentWaits["next"];
  /** `undefined` while the archive has no group. */
  readonly groups: () => Pick<GroupServer, "list" | "memberships" | "notice" | "status"> | undefined;
  readonly inquiries: () => Pick<Inquiries, "respond"> | undefined;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

const config = { role: "peer", runsOn: "primary" } as const;
/** Serializing by a schema would drop the members of later versions, which the signature covers. */
const response = { 200: Type.Unknown({ description: "See the protocol's page on groups" }), ...ProblemReplies };

export const documentRoutes: FastifyPluginAsyncTypebox<DocumentRoutesOptions> = async (app, options) => {
  const { callerOf, groups } = options;
  await app.register(waitRoute, {
    ...options,
    path: DOCUMENTS.waitPath,
    summary: "Wait until any document that the calling peer may have has changed",
  });

  app.get(
    `${FEDERATION_PATH}${GROUP_EXCHANGE.listPath}`,
    {
      config,
      schema: { summary: "The signed list of a group; for its members", querystring: ListQuerySchema, response },
    },
    async (request) => {
      const caller = asPeer(callerOf(request));
      // Only a member has the id. It keeps getting the list, by which it learns of removals.
      if (request.query.id === undefined) refusePlainPeer(caller);
      return groups()?.list(caller, request.query) ?? unknown();
    },
  );

  app.get(
    `${FEDERATION_PATH}${GROUP_EXCHANGE.membershipsPath}`,
    { config, schema: { summary: "The ids of the groups that this archive shares with the caller", response } },
    async (request) => groups()?.memberships(asPeer(callerOf(request))) ?? unknown(),
  );

  app.get(
    `${FEDERATION_PATH}${GROUP_EXCHANGE.noticePath}`,
    {
      config: { ...config, role: "anyone" },
      schema: {
        summary: "The signed notice by which a former member of a group learns of its removal",
        querystring: StatusQuerySchema,
        response,
      },
    },
    async (request) => groups()?.notice(request.query.id) ?? unknown(),
  );

  app.get(
    `${FEDERATION_PATH}${GROUP_EXCHANGE.adoptedPath}`,
    {
      config: { ...config, role: "anyone" },
      schema: {
        summary: "What this archive has adopted from a former member; for that member",
        querystring: AdoptedQuerySchema,
        response,
      },
    },
    async (request) => options.inquiries()?.respond(request.query) ?? unknown(),
  );

  app.get(
    `${FEDERATION_PATH}${GROUP_EXCHANGE.statusPath}`,
    {
      config,
      schema: { summary: "What this archive offers and keeps in a group", querystring: StatusQuerySchema, response },
    },
    async (request) => groups()?.status(asPeer(callerOf(request)), request.query.id) ?? unknown(),
  );
};

/** A group that does not list the caller gets the same response as one that does not exist. */
function unknown(): never {
  throw new HttpProblem("not-found", "no such group for your archive here");
}
