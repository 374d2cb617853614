/** `GET /api/v1/collections`: what this caller may read. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { NEXT, OPTIONAL_PAGING, pageOf } from "../../../web/responses/paging.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";

export interface CollectionRoutesOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
}

const Reply = Type.Object({
  collections: Type.Array(
    Type.Object({
      name: CollectionName,
      access: Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")], {
        description: "Who may read it: everyone; trusted peers and users with a role in it; or only those users",
      }),
    }),
    { description: "The collections" },
  ),
  next: NEXT,
});

export const collectionRoutes: FastifyPluginAsyncTypebox<CollectionRoutesOptions> = async (app, options) => {
  app.get(
    "/api/v1/collections",
    {
      config: PUBLIC,
      schema: {
        summary: "Collections the caller may read",
        description: "Anonymous callers do not get the unlisted ones that this archive keeps for a group.",
        querystring: Type.Object(OPTIONAL_PAGING),
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    (request) => {
      options.access.requireOpen(options.callerOf(request));
      const all = options.access.allListed(options.callerOf(request)).map(({ name, access }) => ({ name, access }));
      const { items, ...next } = pageOf(all, ({ name }) => name, request.query, true);
      return { collections: [...items], ...next };
    },
  );
};
