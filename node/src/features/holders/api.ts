/** `/api/v1/collections/{name}/holders`: which rules the holders have confirmed, and admitting another one. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { ADMISSION_PROBLEMS, CollectionHoldersSchema } from "../../contract/collection-holders.ts";
import { NodeIdSchema } from "../../contract/documents.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";

const PATH = "/api/v1/collections/:name/holders";
const config = { role: "administrator", in: "params.name", runsOn: "primary" } as const;
const security = [{ token: [] }];
const response = { 200: CollectionHoldersSchema, ...ProblemReplies };

export const holderApiRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { access, callerOf, collectionHolders } = options;
  app.get(
    PATH,
    {
      config,
      schema: {
        summary: "Which rules each holder has confirmed, and the files that only custodians can copy",
        security,
        params: Type.Object({ name: CollectionName }),
        response,
      },
    },
    (request) =>
      collectionHolders.report(access.manageable(callerOf(request), request.params.name), requestSignal(request)),
  );

  app.put(
    `${PATH}/:nodeId`,
    {
      config,
      schema: {
        summary: "Let a trusted peer mirror a restricted collection, without the files that have hidden captures",
        security,
        params: Type.Object({ name: CollectionName, nodeId: NodeIdSchema }),
        response,
      },
    },
    async (request) => {
      const caller = callerOf(request);
      const collection = access.manageable(caller, request.params.name);
      const problem = await collectionHolders.admit(collection, request.params.nodeId, authorOf(caller));
      if (problem !== undefined) throw new HttpProblem("holder-not-admitted", ADMISSION_PROBLEMS[problem]);
      return collectionHolders.report(collection, requestSignal(request));
    },
  );
};
